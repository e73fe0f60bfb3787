namespace Synod.Cli.Tests;

/// <summary>A mirror that version 2.0 wrote gains the column of the ledger and the new views, and its queries keep working.</summary>
public sealed class MirrorOfVersion2Tests : IDisposable
{
    /// <summary>Gives a mirror the tables and views of version 2.0.</summary>
    internal const string AsItWas = $"""
        drop view credit_months;
        drop view credit_changes;
        drop view credit_accounts;
        drop view grants;
        drop view balances;
        drop view open_parts;
        drop view entries;
        alter table mirror drop column ledger;
        alter table accounts drop column ledger;
        alter table transactions drop column ledger;
        alter table transfers drop column ledger;
        alter table grant_changes drop column ledger;
        alter table grant_expiries drop column ledger;
        create view entries as -- {EntriesComment}
        select a.debit_account as account, t.effective_at, t.id as transaction_id, t.reference, a.credit_account as other_account,
               a.posted as debit, cast(0 as numeric) as credit, t.recorded_at, a.shard, a.position, a.number, t.effective_day
        from transfers a join transactions t on t.shard = a.shard and t.position = a.position
        where a.posted > 0
        union all
        select a.credit_account, t.effective_at, t.id, t.reference, a.debit_account,
               cast(0 as numeric), a.posted, t.recorded_at, a.shard, a.position, a.number, t.effective_day
        from transfers a join transactions t on t.shard = a.shard and t.position = a.position
        where a.posted > 0;
        create view open_parts as -- {OpenPartsComment}
        select a.*
        from transactions t join transactions r on r.shard = t.shard and r.id = t.part_of and r.status = 'pending'
             join transfers a on a.shard = t.shard and a.position = t.position
        where t.part_of is not null;
        create view balances as -- {BalancesComment}
        select account, max(asset) as asset, sum(credit) - sum(debit) as balance, sum(debit) as debits_posted,
               sum(credit) as credits_posted, sum(reserved_debit) as debits_pending, sum(reserved_credit) as credits_pending,
               (sum(credit) - sum(debit)) * max(sign) as normal_balance
        from (
            select id as account, asset, cast(0 as numeric) as debit, cast(0 as numeric) as credit,
                   cast(0 as numeric) as reserved_debit, cast(0 as numeric) as reserved_credit,
                   case normal_side when 'debit' then -1 else 1 end as sign
            from accounts
            union all
            select debit_account, cast(null as text), coalesce(posted, 0), cast(0 as numeric),
                   case when posted is null then amount else 0 end, cast(0 as numeric), null
            from transfers
            union all
            select credit_account, cast(null as text), cast(0 as numeric), coalesce(posted, 0),
                   cast(0 as numeric), case when posted is null then amount else 0 end, null
            from transfers
            union all
            select part.debit_account, cast(null as text), cast(0 as numeric), cast(0 as numeric), -part.amount, cast(0 as numeric),
                   null
            from open_parts as part
            union all
            select part.credit_account, cast(null as text), cast(0 as numeric), cast(0 as numeric), cast(0 as numeric), -part.amount,
                   null
            from open_parts as part
        ) as lines
        group by account;
        create view grants as -- {GrantsComment}
        select g.account, a.asset, g.transaction_id, g.giver, g.original_expires_at,
               coalesce((select e.expires_at from grant_expiries e
                         where e.account = g.account and e.transaction_id = g.transaction_id and e.giver = g.giver
                             and e.original_expires_at = g.original_expires_at
                         order by e.position desc limit 1), g.original_expires_at) as expires_at,
               g.given, g.lapsed, g.reserved,
               case when g.unspent > g.reserved then g.unspent - g.reserved else 0 end as remaining,
               case when g.unspent < g.reserved then g.reserved - g.unspent else 0 end as charged
        from (
            select c.account, c.transaction_id, c.giver, c.original_expires_at,
                   sum(case when c.kind = 'given' then c.amount else 0 end) as given,
                   sum(case when c.kind = 'lapsed' then c.amount else 0 end) as lapsed,
                   sum(case when r.id is null then 0 when c.pending = 1 then c.amount else -c.amount end) as reserved,
                   sum(case when c.pending = 1 then 0 when c.kind in ('given', 'returned') then c.amount else -c.amount end) as unspent
            from grant_changes c left join transactions r on r.id = c.reservation and +r.shard = c.shard and r.status = 'pending'
            group by c.account, c.transaction_id, c.giver, c.original_expires_at
        ) as g join accounts a on a.id = g.account;

        """;

    private const string EntriesComment = "A posted line of an account: one for each side of each transfer.";
    private const string GrantsComment = "A grant, with its present expiry and its totals in minor units.";

    private const string OpenPartsComment =
        "A transfer of a transaction that has posted a part of a reservation, the rest of which is still reserved.";

    private const string BalancesComment =
        "The totals of an account, in minor units. The balance is credits less debits: all of an asset come to zero. "
        + "The normal balance is that of the API: it grows on the normal side of the account.";

    // The queries of the guides of version 2.0, with the accounts and days of this test.
    private static readonly (string Query, string[] Rows)[] Documented =
    [
        ("select asset, sum(balance) from balances where account like 'sellers:%' group by asset", ["EUR/2|30"]),
        ("""
            select reference, other_account, credit - debit as amount from entries
            where account = 'ada' and effective_day >= '2026-11-01' and effective_day < '2026-12-01' order by effective_at
            """, ["november|plans|100"]),
        ("""
            select t.id, t.expires_at, a.amount - coalesce((
                select sum(p.amount) from open_parts p join transactions c using (shard, position)
                where c.part_of = t.id and p.number = a.number), 0) as remaining
            from transactions t join transfers a using (shard, position) where t.status = 'pending'
            """, ["job||20"]),
        ("select asset, giver, sum(remaining + reserved) as outstanding from grants group by asset, giver order by asset, giver",
            ["EUR/2|plans|70"]),
        ("select giver, kind, sum(amount) from grant_changes where pending = 0 group by giver, kind order by giver, kind",
            ["plans|drawn|30", "plans|given|100"]),
    ];

    private readonly Scratch _directory = new();

    private string File => _directory["bank.db"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task In_SQLite_it_is_upgraded()
    {
        await using var server = await StartAsync(File);
        await ReadAsync(AsItWas);

        await AssertUpgradeAsync(server, File, ReadAsync);
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Thorough")]
    public async Task In_PostgreSQL_it_is_upgraded_and_its_views_keep_their_options()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await using var server = await StartAsync(postgres.Connection);
        await ReadInSchemaAsync(AsItWas + $"""
            comment on view entries is '{EntriesComment}';
            comment on view open_parts is '{OpenPartsComment}';
            comment on view balances is '{BalancesComment}';
            comment on view grants is '{GrantsComment}';
            alter view entries set (security_barrier = true)
            """);

        await AssertUpgradeAsync(server, postgres.Connection, ReadInSchemaAsync);

        Assert.Equal(
            ["security_barrier=true"], await ReadInSchemaAsync("select unnest(reloptions) from pg_class where relname = 'entries'"));

        Task<IReadOnlyList<string>> ReadInSchemaAsync(string sql) => postgres.ReadAsync("set search_path to bank; " + sql);
    }

    [Fact]
    public async Task It_does_not_get_the_name_of_a_longer_ledger()
    {
        await using var server = await StartAsync(File);
        await ReadAsync(AsItWas);
        await server.MustRunAsync("ledger create shop");
        await server.MustRunAsync([.. Enumerable.Range(0, 20).Select(number => $"account open a{number} --asset EUR/2 --ledger shop")]);

        var run = await server.RunAsync($"mirror --once --to {File} --ledger shop");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("another ledger", run.Error, StringComparison.Ordinal);
        await AssertUpgradeAsync(server, File, ReadAsync);
    }

    [Fact]
    public async Task Views_and_tables_of_the_users_stay_although_they_have_the_names_of_ours()
    {
        await using var server = await StartAsync(File);
        await ReadAsync(AsItWas + "drop view grants; create view grants as select 'mine'; create table credit_accounts as select 'too'");

        await server.MustRunAsync($"mirror --once --to {File}");

        Assert.Equal(["mine|too"], await ReadAsync("select * from grants, credit_accounts"));
        Assert.Empty(await ReadAsync("select name from sqlite_master where name = 'credit_months'"));
    }

    [Fact]
    public async Task The_balances_keep_working_if_they_read_a_view_of_the_users()
    {
        await using var server = await StartAsync(File);
        await ReadAsync(AsItWas + """
            drop view open_parts;
            create view open_parts as select debit_account, credit_account, amount from transfers where amount = 10
            """);

        await server.MirrorAsync("bank", File);

        Assert.Equal(["90|40"], await ReadAsync("select balance, debits_pending from balances where account = 'ada'"));
    }

    private static async Task AssertUpgradeAsync(RunningServer server, string to, Func<string, Task<IReadOnlyList<string>>> read)
    {
        await read("create view mine as select account, balance from balances");
        await server.MustRunAsync("transaction post job --id second --amounts 20 --minor-units");

        await server.MirrorAsync("bank", to);

        foreach (var (query, rows) in Documented)
        {
            Assert.Equal(rows, await read(query));
        }

        Assert.Equal(["ada|70"], await read("select * from mine where account = 'ada'"));
        foreach (var name in "mirror accounts transactions transfers grant_changes entries open_parts balances grants".Split(' '))
        {
            Assert.Equal(["bank"], await read($"select distinct ledger from {name}"));
        }

        Assert.Equal(["bank|plans|100|30"], await read("select ledger, giver, sum(given), sum(used) from credit_months group by 1, 2"));
    }

    // A job has reserved 50 of a grant of 100, and captured 10.
    private async Task<RunningServer> StartAsync(string to)
    {
        var server = await RunningServer.StartAsync(_directory.Data);
        await server.MustRunAsync(
            "ledger create bank", "account open plans --asset EUR/2 --overdraft unlimited", "account open ada --asset EUR/2",
            "account open sellers:1 --asset EUR/2",
            "transfer --id plan --debit plans --credit ada --amount 1.00 --expires-at 2099-01-01 --effective 2026-11-02 "
            + "--reference november",
            "transfer --id job --debit ada --credit sellers:1 --amount 0.50 --pending never",
            "transaction post job --id first --amounts 10 --minor-units");
        await server.MirrorAsync("bank", to);
        return server;
    }

    private Task<IReadOnlyList<string>> ReadAsync(string sql) => MirroredTables.ReadAsync(File, sql);
}
