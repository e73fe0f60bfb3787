using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>Grants in a mirror: a new one, and one that version 1.5 has written.</summary>
public sealed class MirroredGrantTests : IDisposable
{
    /// <summary>Removes what the tables of version 1.5 lack.</summary>
    internal const string WithoutGrants = MirrorOfVersion2Tests.AsItWas + """
        drop view grants;
        drop table grant_changes;
        drop table grant_expiries;
        alter table mirror drop column grants_height;

        """;

    // Version 1.7 lacks this column, and the views that read it.
    private const string WithoutSuccessors = """
        drop view credit_months;
        drop view credit_changes;
        alter table transactions drop column replaced_by;

        """;

    private const string Grants = """
        select account, asset, transaction_id, giver, substr(cast(original_expires_at as text), 1, 7),
               case when expires_at < '2099-01-01' then 'ended' else substr(cast(expires_at as text), 1, 7) end,
               given, remaining, reserved, lapsed, charged
        from grants order by transaction_id
        """;

    // Only in this format does a reservation have draws of its own.
    private const int WithDraws = 12;

    private static readonly string[] AfterHold =
    [
        "ada:credits|EUR/2|pack|ada:gifts|2099-01|2099-06|200|200|0|0|0",
        "ada:credits|EUR/2|plan|ada:gifts|2099-03|ended|100|70|0|0|0",
    ];

    private static readonly string[] AfterHoldWithDraws =
    [
        "ada:credits|EUR/2|pack|ada:gifts|2099-01|2099-06|200|20|180|0|0",
        "ada:credits|EUR/2|plan|ada:gifts|2099-03|ended|100|0|70|0|0",
    ];

    private static readonly string[] AfterChargeback =
    [
        "ada:credits|EUR/2|pack|ada:gifts|2099-01|2099-06|200|0|0|0|50",
        "ada:credits|EUR/2|plan|ada:gifts|2099-03|ended|100|0|0|40|0",
    ];

    private readonly Scratch _directory = new();

    private string File => _directory["bank.db"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public Task In_SQLite_grants_follow_holds_changes_and_charges() => AssertLifeAsync(File, ReadAsync, older: null);

    [Theory]
    [InlineData(null)]
    [InlineData(WithDraws)]
    public Task In_SQLite_an_older_mirror_gets_the_grants_of_its_old_blocks(int? maxFormat) =>
        AssertLifeAsync(File, ReadAsync, WithoutGrants, maxFormat);

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task In_PostgreSQL_a_new_and_an_older_mirror_have_the_same_grants()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await AssertLifeAsync(postgres.Connection, sql => postgres.ReadAsync("set search_path to bank; " + sql), WithoutGrants, WithDraws);
    }

    [Fact]
    public async Task A_mirror_of_version_1_7_gets_successors_and_keeps_its_views()
    {
        await using var server = await StartAsync(File);
        await ReadAsync(WithoutSuccessors + "drop view entries; create view entries as select 'mine'");

        await RunAsync(
            server,
            "transfer --id longer --replaces job --if-remaining 2.50 --debit ada:credits --credit ada:sales --amount 2.50 --pending never");
        await MirrorAsync(server, File);

        Assert.Equal(["longer|mine"], await ReadAsync("select replaced_by, entries.* from transactions, entries where id = 'job'"));
        Assert.Equal(AfterHold, await ReadAsync(Grants));
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task In_PostgreSQL_a_mirror_of_version_1_7_gets_successors_past_a_freeze()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await using var server = await StartAsync(postgres.Connection);
        await postgres.ReadAsync("set search_path to bank; " + WithoutSuccessors);

        await RunAsync(
            server, "account change ada:credits --status frozen",
            "transfer --id more --replaces job --if-remaining 2.50 --debit ada:credits --credit sales --amount 2.60 --pending never "
            + "--past-freeze",
            "transfer --id less --replaces more --debit ada:credits --credit sales --amount 250 --minor-units --pending never");
        await MirrorAsync(server, postgres.Connection);

        Assert.Equal(
            ["job|voided|more", "more|voided|less"],
            await postgres.ReadAsync("select id, status, replaced_by from bank.transactions where replaced_by is not null order by id"));
        Assert.Equal(["frozen"], await postgres.ReadAsync("select status from bank.accounts where id = 'ada:credits'"));
        Assert.Equal(AfterHold, await postgres.ReadAsync("set search_path to bank; " + Grants));
    }

    [Fact]
    public async Task A_users_own_view_named_grants_stays_until_it_is_dropped()
    {
        await using var server = await StartAsync(File);
        await ReadAsync(WithoutGrants + "create view grants as select 'mine'");

        await MirrorAsync(server, File);
        Assert.Equal(["mine"], await ReadAsync("select * from grants"));

        await ReadAsync("drop view grants");
        await MirrorAsync(server, File);
        Assert.Equal(AfterHold, await ReadAsync(Grants));
    }

    [Fact]
    public async Task Grants_of_blocks_that_an_older_program_added_later_are_mirrored_once()
    {
        await using var server = await StartAsync(File);
        var before = await ReadAsync("select shard, height, entries from mirror");
        await ChargeBackAsync(server);
        await MirrorAsync(server, File);
        foreach (var shard in before.Select(row => row.Split('|')))
        {
            await ReadAsync($"""
                delete from grant_changes where shard = {shard[0]} and position >= {shard[2]};
                update mirror set grants_height = {shard[1]} where shard = {shard[0]}
                """);
        }

        await MirrorAsync(server, File);

        Assert.Equal(AfterChargeback, await ReadAsync(Grants));
    }

    private async Task AssertLifeAsync(string to, Func<string, Task<IReadOnlyList<string>>> read, string? older, int? maxFormat = null)
    {
        await using var server = await StartAsync(to, maxFormat);
        Assert.Equal(maxFormat == WithDraws ? AfterHoldWithDraws : AfterHold, await read(Grants));
        if (older is not null)
        {
            await read(older);
        }

        await ChargeBackAsync(server);
        await MirrorAsync(server, to);
        await MirrorAsync(server, to);

        Assert.Equal(AfterChargeback, await read(Grants));
        string[] reserved = maxFormat == WithDraws ? ["job|pack|1|180", "job|plan|1|100"] : [];
        Assert.Equal(
            [.. reserved, "part|plan|0|30", "job|plan|0|30"],
            await read("""
                select changed_by, transaction_id, pending, amount from grant_changes where reservation = 'job'
                order by position, transaction_id
                """));
    }

    // A job needs all of the plan, which has ended, and a part of the extended pack. It has captured 30.
    private async Task<RunningServer> StartAsync(string to, int? maxFormat = null)
    {
        var server = await RunningServer.StartAsync(new ServerOptions(_directory.Data, "http://127.0.0.1:0") { MaxFormat = maxFormat });
        await RunAsync(
            server, "ledger create bank --shards 4 --together 1", "account open ada:gifts --asset EUR/2 --overdraft unlimited",
            "account open ada:credits --asset EUR/2", "account open ada:sales --asset EUR/2", "account open sales --asset EUR/2",
            "transfer --id plan --debit ada:gifts --credit ada:credits --amount 100 --minor-units --expires-at 2099-03-15",
            "transfer --id pack --debit ada:gifts --credit ada:credits --amount 200 --minor-units --expires-at 2099-01-15",
            "grant change pack --expires-at 2099-08-15", "grant change pack --expires-at 2099-06-15",
            "transfer --id job --debit ada:credits --credit ada:sales --amount 280 --minor-units --pending never",
            "grant change plan --expires-at now", "transaction post job --id part --amounts 30 --minor-units");
        await MirrorAsync(server, to);
        return server;
    }

    private static Task ChargeBackAsync(RunningServer server) => RunAsync(
        server, "transaction post job --amounts 0.30", "transfer --id pay --debit ada:credits --credit sales --amount 0.50",
        "transaction reverse pack --id chargeback --past-overdraft");

    private static async Task MirrorAsync(RunningServer server, string to)
    {
        var run = await server.RunAsync("mirror", "--once", "--to", to);
        Assert.True(run.Code == ExitCode.Ok, $"{run}");
    }

    private static async Task RunAsync(RunningServer server, params string[] lines)
    {
        foreach (var line in lines)
        {
            var run = await server.RunAsync(line);
            Assert.True(run.Code == ExitCode.Ok, $"{line}\n{run}");
        }
    }

    private Task<IReadOnlyList<string>> ReadAsync(string sql) => MirroredTables.ReadAsync(File, sql);
}
