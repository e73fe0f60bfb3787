using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>Audits of tables, sound and damaged on purpose.</summary>
[Trait("Tier", "Thorough")]
public sealed class TablesAuditTests(TablesBank bank) : IClassFixture<TablesBank>
{
    [FactIf(Has.Azurite)]
    [Trait("Store", "Any")]
    public async Task Tables_are_audited_while_their_server_runs_and_say_what_it_says()
    {
        var tables = await CliRun.Of(["audit", "--store", bank.Connection, "--json"]);
        var served = await CliRun.Of(["audit", bank.Server.Url, "--json"]);

        Assert.True(tables.Code == ExitCode.Ok, tables.Error + tables.Out);
        Assert.Equal(Shards(served), Shards(tables));
        Assert.Equal(("bank", 4), Shards(tables)[1]);
    }

    [FactIf(Has.Azurite)]
    public async Task Each_acceptor_may_be_named_and_one_that_is_away_is_a_finding()
    {
        var all = await CliRun.Of(["audit", "--store", bank.Connection, "--store", bank.Connection, "--store", bank.Connection]);
        Assert.True(all.Code == ExitCode.Ok, all.Error + all.Out);

        using var closed = new ClosedPort();
        var two = await CliRun.Of(["audit", "--store", bank.Connection, "--store", closed.Tables, "--store", bank.Connection]);
        Assert.Equal(ExitCode.VerificationFailed, two.Code);
        Assert.Contains("Acceptor 2 of 3 is lost.", two.Out, StringComparison.Ordinal);
        Assert.Contains("cannot be reached", two.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("FAULT  shard", two.Out, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Azurite)]
    [InlineData(ExitCode.Ok, "", "--store", "*", "--service-id", "books", "--ledger", "bank")]
    [InlineData(ExitCode.Usage, "has the service id 'books'; 'synod' was asked for", "--store", "*", "--service-id", "synod")]
    [InlineData(ExitCode.Usage, "cannot be a service id", "--store", "*", "--service-id", "my_books")]
    [InlineData(ExitCode.Usage, "has no ledger 'nowhere'", "--store", "*", "--ledger", "nowhere")]
    [InlineData(ExitCode.Usage, "There are 2 connections", "--store", "*", "--store", "*")]
    [InlineData(ExitCode.Usage, "name=value", "--store", "nonsense")]
    [InlineData(ExitCode.Usage, "Give either a TARGET", "--store", "*", "data")]
    [InlineData(ExitCode.Usage, "Give either a TARGET")]
    [InlineData(ExitCode.Usage, "--service-id needs --store", "data", "--service-id", "books")]
    [InlineData(ExitCode.Unavailable, "cannot be reached", "--store", "CLOSED")]
    public async Task An_audit_that_cannot_run_names_the_cause(ExitCode expected, string words, params string[] options)
    {
        using var closed = new ClosedPort();
        var run = await CliRun.Of(
            ["audit", .. options.Select(option => option switch { "*" => bank.Connection, "CLOSED" => closed.Tables, _ => option })]);

        Assert.True(run.Code == expected, run.Error + run.Out);
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task Tables_that_are_none_stay_so_and_a_changed_vote_is_named_by_its_place()
    {
        using var directory = new Scratch();
        await using var tables = await TableServer.StartAsync();
        for (var again = 0; again < 2; again++)
        {
            var none = await CliRun.Of(["audit", "--store", tables.ConnectionString]);
            Assert.Equal(ExitCode.Usage, none.Code);
            Assert.Contains("does not hold the first acceptor of a store", none.Error, StringComparison.Ordinal);
        }

        await using (var server = await RunningServer.StartOnTablesAsync(tables.ConnectionString, directory["key"], acceptors: 3))
        {
            await server.OpenBankAsync();
            await AllVotes.InTablesAsync(server, tables, slot: 4);
            await server.StopAsync();
        }

        // The server's newest checkpoints are stored beside the votes.
        var sound = await CliRun.Of(["audit", "--store", tables.ConnectionString, "--json"]);
        Assert.True(sound.Code == ExitCode.Ok, sound.Error + sound.Out);
        Assert.Equal(1, sound.Json.GetProperty("shards")[1].GetProperty("checkpoints").GetInt32());

        await ChangeBlockAsync(tables, acceptor: 2);
        var minority = await CliRun.Of(["audit", "--store", tables.ConnectionString, "--json"]);
        Assert.Equal(ExitCode.VerificationFailed, minority.Code);
        Assert.False(minority.Json.GetProperty("shards")[1].TryGetProperty("fault", out _));
        var finding = minority.Json.GetProperty("findings")[0].GetString();
        Assert.Contains($"{tables.Service.Address}, acceptor 2': shard bank/0, slot 4", finding, StringComparison.Ordinal);

        await ChangeBlockAsync(tables, acceptor: 1);
        var majority = await CliRun.Of(["audit", "--store", tables.ConnectionString, "--json"]);
        Assert.Equal(ExitCode.VerificationFailed, majority.Code);
        var fault = majority.Json.GetProperty("shards")[1].GetProperty("fault");
        Assert.Equal(4, fault.GetProperty("height").GetInt32());
    }

    private static async Task ChangeBlockAsync(TableServer tables, int acceptor)
    {
        var votes = tables.Service.Votes.Of("synod", acceptor);
        var (shard, slot) = (new ShardKey(LedgerName.Parse("bank"), 0), new Slot(4));
        var stored = (await votes.ReadAsync(shard, slot, default))!;
        var block = stored.State.Vote!.Value.ToArray();
        "2026/0002"u8.CopyTo(block.AsSpan(block.AsSpan().IndexOf("2026/0001"u8)));
        var changed = new SlotState(stored.State.Promised, new Vote(stored.State.Vote.Ballot, block));
        Assert.True((await votes.WriteAsync(shard, slot, changed, stored.Version, default)).Written);
    }

    private static (string? Ledger, int Entries)[] Shards(CliRun run) => [.. run.Json.GetProperty("shards").EnumerateArray()
        .Select(s => (s.GetProperty("ledger").GetString(), s.GetProperty("entries").GetInt32()))];
}
