namespace Synod.Cli.Tests;

/// <summary>A mirror that version fc46dc2 made keeps working, and gains all that a new mirror has.</summary>
[Trait("Tier", "Thorough")]
public sealed class OlderMirrorTests : IDisposable
{
    // It has no grants, its tables lack some columns, and two of its views are these.
    private const string AsItWas = MirroredGrantTests.WithoutGrants + """
        drop view entries;
        drop view balances;
        drop index transactions_effective_day;
        alter table transactions drop column effective_day;
        alter table transactions drop column author;
        alter table transactions drop column replaced_by;
        alter table accounts drop column day_limit;
        alter table accounts drop column month_limit;
        alter table accounts drop column week_limit;
        alter table mirror drop column authors_height;
        create view entries as
        select a.debit_account as account, t.effective_at, t.id as transaction_id, t.reference, a.credit_account as other_account,
               a.posted as debit, cast(0 as numeric) as credit, t.recorded_at, a.shard, a.position, a.number
        from transfers a join transactions t on t.shard = a.shard and t.position = a.position
        where a.posted > 0
        union all
        select a.credit_account, t.effective_at, t.id, t.reference, a.debit_account,
               cast(0 as numeric), a.posted, t.recorded_at, a.shard, a.position, a.number
        from transfers a join transactions t on t.shard = a.shard and t.position = a.position
        where a.posted > 0;
        create view balances as
        select account, max(asset) as asset, sum(credit) - sum(debit) as balance, sum(debit) as debits_posted,
               sum(credit) as credits_posted, sum(reserved_debit) as debits_pending, sum(reserved_credit) as credits_pending
        from (
            select id as account, asset, cast(0 as numeric) as debit, cast(0 as numeric) as credit,
                   cast(0 as numeric) as reserved_debit, cast(0 as numeric) as reserved_credit
            from accounts
            union all
            select debit_account, cast(null as text), coalesce(posted, 0), cast(0 as numeric),
                   case when posted is null then amount else 0 end, cast(0 as numeric)
            from transfers
            union all
            select credit_account, cast(null as text), cast(0 as numeric), coalesce(posted, 0),
                   cast(0 as numeric), case when posted is null then amount else 0 end
            from transfers
            union all
            select part.debit_account, cast(null as text), cast(0 as numeric), cast(0 as numeric), -part.amount, cast(0 as numeric)
            from open_parts as part
            union all
            select part.credit_account, cast(null as text), cast(0 as numeric), cast(0 as numeric), cast(0 as numeric), -part.amount
            from open_parts as part
        ) as lines
        group by account;
        create view mine as select account, balance from balances;
        """;

    private const string Days = "select id, cast(effective_day as text) from transactions order by id";
    private const string Mine = "select mine.account, mine.balance, normal_balance from mine join balances using (account) order by 1";

    private static readonly string[] ExpectedDays = ["january|2026-01-31", "february|2026-02-01", "march|2026-03-01", "open|"];

    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task In_SQLite_it_gets_the_days_of_old_rows_and_the_balances_of_the_API()
    {
        await using var server = await StartAsync();
        var file = _directory["bank.db"];
        await RunAsync(server, "mirror", "--once", "--to", file);
        await MirroredTables.ReadAsync(file, AsItWas);

        await PayAsync(server, "march", "2026-03-01");
        await RunAsync(server, "mirror", "--once", "--to", file);
        await RunAsync(server, "mirror", "--once", "--to", file);

        Assert.Equal(ExpectedDays.Order(), (await MirroredTables.ReadAsync(file, Days)).Order());
        Assert.Equal(["cash|-300|300", "rent|300|300"], await MirroredTables.ReadAsync(file, Mine));
        var tables = await MirroredTables.ReadAsync(file, "select sql from sqlite_master where name = 'transactions'");
        Assert.Contains("/* The day of effective_at", Assert.Single(tables), StringComparison.Ordinal);
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task In_PostgreSQL_it_does_too_and_keeps_the_views_that_others_built_on_it()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await using var server = await StartAsync();
        await RunAsync(server, "mirror", "--once", "--to", postgres.Connection);
        await postgres.ReadAsync("set search_path to bank; " + AsItWas);

        await PayAsync(server, "march", "2026-03-01");
        await RunAsync(server, "mirror", "--once", "--to", postgres.Connection);
        await RunAsync(server, "mirror", "--once", "--to", postgres.Connection);

        Assert.Equal(ExpectedDays.Order(), (await postgres.ReadAsync("set search_path to bank; " + Days)).Order());
        Assert.Equal(["cash|-300|300", "rent|300|300"], await postgres.ReadAsync("set search_path to bank; " + Mine));
        Assert.Equal(
            ["The day of effective_at in the time zone of the ledger."],
            await postgres.ReadAsync("""
                select col_description(attrelid, attnum) from pg_attribute
                where attrelid = 'bank.transactions'::regclass and attname = 'effective_day'
                """));
    }

    [Fact]
    public Task In_SQLite_old_rows_get_their_authors_and_newest_metadata() =>
        AssertOldRowsAsync(_directory["bank.db"], sql => MirroredTables.ReadAsync(_directory["bank.db"], sql));

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task In_PostgreSQL_they_do_too()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await AssertOldRowsAsync(postgres.Connection, sql => postgres.ReadAsync("set search_path to bank; " + sql));
    }

    private async Task AssertOldRowsAsync(string to, Func<string, Task<IReadOnlyList<string>>> read)
    {
        await (await StartAsync()).DisposeAsync();
        var key = await CliRun.Of(["key", "create", "ops", "--may", "administer", "--json", "--data", _directory.Data]);
        await using var server = await RunningServer.StartAsync(_directory.Data);
        server.Key = key.Json.GetProperty("secret").GetString()!;
        await PayAsync(server, "march", "2026-03-01");
        await RunAsync(server, "mirror", "--once", "--to", to);
        await read(AsItWas);

        await PayAsync(server, "april", "2026-04-01");
        await RunAsync(server, "transaction", "mark", "january", "--metadata", "reconciled=yes");
        await RunAsync(server, "mirror", "--once", "--to", to);

        var author = (await server.RunAsync("transaction author march --json")).Json.GetProperty("author").GetString();
        Assert.Equal(
            [$"april|{author}|", "february||", "january||yes", $"march|{author}|", "open||"],
            await read("select id, author, metadata ->> 'reconciled' from transactions order by id"));
        Assert.Equal(["0"], await read("select height - authors_height from mirror"));
    }

    private async Task<RunningServer> StartAsync()
    {
        var server = await RunningServer.StartAsync(_directory.Data);
        foreach (var line in new[]
        {
            "ledger create bank --time-zone Europe/Prague",
            "account open cash --asset EUR/2 --normal-side debit --overdraft unlimited", "account open rent --asset EUR/2",
            "transfer --debit cash --credit rent --amount 100 --minor-units --id open --pending never",
        })
        {
            await RunAsync(server, line.Split(' '));
        }

        await PayAsync(server, "january", "2026-01-31");
        await PayAsync(server, "february", "2026-02-01");
        return server;
    }

    private static Task PayAsync(RunningServer server, string id, string day) =>
        RunAsync(server, $"transfer --debit cash --credit rent --amount 100 --minor-units --id {id} --effective {day}".Split(' '));

    private static async Task RunAsync(RunningServer server, params string[] args)
    {
        var run = await server.RunAsync(args);
        Assert.True(run.Code == ExitCode.Ok, string.Join(' ', args) + "\n" + run.Error);
    }
}
