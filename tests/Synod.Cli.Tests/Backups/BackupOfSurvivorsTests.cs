using Synod.Azurite;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests;

/// <summary>Backups of stores that lost acceptors or votes: a backup either has all that is left, or fails.</summary>
[Trait("Tier", "Thorough")]
public sealed class BackupOfSurvivorsTests : IDisposable
{
    private readonly Scratch _directory = new();

    private string Data => _directory["data"];

    private string Folder => _directory["backup"];

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task All_votes_of_a_lone_survivor_are_restored_and_the_backup_says_that_more_may_be_missing(bool hasIndex, int inDoubt)
    {
        await MakeAsync(3);
        await BackUpAsync();
        await using (var server = await RunningServer.StartAsync(Data, 3))
        {
            await PayAsync(server, "second", "third");
            await AllVotes.InFilesAsync(server, acceptors: 3);
            await server.StopAsync();
        }

        DamagedStore.Lose(Data, 2, 3);
        if (!hasIndex)
        {
            DamagedStore.ForgetIndex(Data);
        }

        var backup = await CliRun.Of(["backup", "--data", Data, "-o", Folder, "--key-kept-elsewhere"]);

        Assert.Equal(ExitCode.VerificationFailed, backup.Code);
        Assert.Contains("2 of 3 acceptors are lost.", backup.Error, StringComparison.Ordinal);
        Assert.Equal(inDoubt, await RestoreAsync("t-1", "second", "third"));
    }

    [Fact]
    public async Task Without_any_acceptor_nothing_is_promised_and_the_earlier_backup_stays()
    {
        var backup = $"backup --data {Data} -o {Folder} --key-kept-elsewhere";
        await MakeAsync(1);
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(backup)).Code);
        DamagedStore.Lose(Data, 1);

        var run = await CliRun.Of(backup);

        Assert.Equal(ExitCode.VerificationFailed, run.Code);
        Assert.DoesNotContain("can be restored", run.Error, StringComparison.Ordinal);
        Assert.Contains("nothing was backed up", run.Error, StringComparison.Ordinal);
        await RestoreAsync("t-1");
    }

    [Fact]
    public async Task Segments_from_a_lone_survivor_replace_the_store_only_after_a_loss()
    {
        await MakeAsync(3);
        DamagedStore.Lose(Data, 2, 3);
        Assert.Equal(ExitCode.VerificationFailed, (await CliRun.Of($"backup --data {Data} -o {Folder}")).Code);
        var replace = $"restore {Folder} --data {_directory["new"]} --replace --key {_directory["data/signing.key"]}";

        Assert.Equal(ExitCode.Refused, (await CliRun.Of(replace + " --nothing-lost")).Code);
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(replace + " --after-loss")).Code);
        await RestoreAsync("t-1");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_last_block_that_the_lost_acceptor_may_have_accepted_is_kept_until_its_slot_is_decided()
    {
        await MakeAsync(3);
        DamagedStore.Lose(Data, 3);
        DamagedStore.ForgetIndex(Data);
        DamagedStore.ForgetSlot(Data, acceptor: 2, slot: 4);

        Assert.Equal((5, 1), await BackUpAsync());
        Assert.Equal(1, await RestoreAsync("t-1"));

        await using (var server = await RunningServer.StartAsync(Data, 3))
        {
            await PayAsync(server, "second");
            await server.StopAsync();
        }

        Assert.Equal((2, 0), await BackUpAsync());
        Assert.Equal(0, await RestoreAsync("t-1", "second"));
    }

    [Fact]
    public async Task A_block_in_doubt_gives_way_to_the_one_that_was_chosen()
    {
        await MakeAsync(3);
        DamagedStore.ForgetIndex(Data);
        DamagedStore.ForgetSlot(Data, acceptor: 2, slot: 4);
        File.Move(Path.Combine(Data, "acceptor-3.db"), _directory["away"]);
        Assert.Equal((5, 1), await BackUpAsync());

        File.Move(_directory["away"], Path.Combine(Data, "acceptor-3.db"));
        DamagedStore.ForgetSlot(Data, acceptor: 1, slot: 4);
        DamagedStore.ForgetSlot(Data, acceptor: 3, slot: 4);
        await using (var server = await RunningServer.StartAsync(Data, 3))
        {
            await PayAsync(server, "instead");
            await server.StopAsync();
        }

        Assert.Equal((1, 0), await BackUpAsync());
        Assert.Equal(0, await RestoreAsync("instead"));
    }

    // Two acceptors answered for a block, then the next leader proposed it again and died after one of them had accepted it.
    [Fact]
    public async Task A_block_that_was_accepted_on_two_ballots_is_in_doubt_and_no_acceptor_is_lost()
    {
        await MakeAsync(3);
        await using (var store = SqliteStoreDirectory.OpenOrCreate(Data, null, null, TimeProvider.System))
        {
            var (shard, slot, votes) = (new ShardKey(TwoShards.Bank, 0), new Slot(4), store.Acceptors[0].Store!);
            var stored = (await votes.ReadAsync(shard, slot, default))!;
            var ballot = new Ballot(1, new ProposerId(1));
            var again = new SlotState(ballot, new Vote(ballot, stored.State.Vote!.Value));
            Assert.True((await votes.WriteAsync(shard, slot, again, stored.Version, default)).Written);
        }

        DamagedStore.ForgetIndex(Data);
        DamagedStore.ForgetSlot(Data, acceptor: 3, slot: 4);

        Assert.Equal((5, 1), await BackUpAsync());
        Assert.Equal(1, await RestoreAsync("t-1"));
        var audit = await CliRun.Of(["audit", Data, "--json"]);
        Assert.Equal(4, audit.Json.GetProperty("shards")[1].GetProperty("entries").GetInt32());
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Blocks_that_were_signed_and_that_no_acceptor_has_are_missed(int slot)
    {
        await MakeAsync(1);
        DamagedStore.ForgetSlot(Data, acceptor: 1, slot);

        var run = await CliRun.Of(["backup", "--data", Data, "-o", Folder, "--key-kept-elsewhere"]);

        Assert.Equal(ExitCode.VerificationFailed, run.Code);
        Assert.Contains($"bank/0, block {slot}: Block 4 was signed", run.Error, StringComparison.Ordinal);
    }

    // The surviving acceptor has a payment's posted leg, but lacks the home's decision.
    [Fact]
    public async Task A_ledger_of_which_a_shard_lags_is_restored_without_halves_of_transactions()
    {
        var (cash, ada) = (TwoShards.On(0, "cash"), TwoShards.On(1, "ada"));
        await using (var server = await RunningServer.StartAsync(Data, 3))
        {
            foreach (var line in (string[])
                ["ledger create bank --shards 2", $"account open {cash} --asset USD/2 --overdraft unlimited",
                $"account open {ada} --asset USD/2", $"transfer --debit {cash} --credit {ada} --amount 1 --minor-units --id whole",
                $"transfer --debit {cash} --credit {ada} --amount 2 --minor-units --id half"])
            {
                Assert.Equal(ExitCode.Ok, (await server.RunAsync(line)).Code);
            }

            // The posted leg is written in the background.
            await server.WhenIdleAsync();
            Assert.Equal("3", (await server.RunAsync($"account show {ada} --json")).Json.GetProperty("balance").GetString());
            await AllVotes.InFilesAsync(server, acceptors: 3);
            await server.StopAsync();
        }

        DamagedStore.Lose(Data, 2, 3);
        DamagedStore.ForgetIndex(Data);

        // Slot 5 has the decision of "half". Slots 1 to 4 have the shard's first entry, its account, the register's term, and "whole".
        DamagedStore.ForgetSlot(Data, acceptor: 1, slot: 5);
        Assert.Equal(ExitCode.VerificationFailed, (await CliRun.Of(["backup", "--data", Data, "-o", _directory["segments"]])).Code);

        // A manifest would say that the backup is partial. Without one, the restore must find that out.
        await PlainBackup.ConvertAsync(_directory["segments"], Folder);

        var copy = _directory["copy"];
        var refused = await CliRun.Of(["restore", Folder, "--data", copy]);
        string[] replace = ["restore", Folder, "--data", copy, "--cut", "--replace", "--key", _directory["data/signing.key"]];
        Assert.Contains("The cut drops blocks", (await CliRun.Of([.. replace, "--nothing-lost"])).Error, StringComparison.Ordinal);
        using var person = new StringReader("no");
        var terminal = new CliHost { Out = TextWriter.Null, Error = TextWriter.Null, In = person };
        Assert.Equal(ExitCode.Refused, (ExitCode)await SynodCli.RunAsync(replace, terminal));
        var restored = await CliRun.Of(["restore", Folder, "--data", copy, "--cut"]);

        Assert.Equal(ExitCode.VerificationFailed, refused.Code);
        Assert.Contains("bank: other shards refer to blocks that are missing. Add --cut", refused.Error, StringComparison.Ordinal);
        Assert.True(restored.Code == ExitCode.Ok, restored.Error);
        PlainBackup.Unlock(copy);
        await using var again = await RunningServer.StartCopyAsync(copy);
        Assert.Equal(ExitCode.Ok, (await again.RunAsync("transaction show whole")).Code);
        Assert.Equal(ExitCode.Ok, (await again.RunAsync($"transfer --debit {cash} --credit {ada} --amount 0.02 --id half")).Code);
        Assert.Contains("0.03", (await again.RunAsync($"account show {ada}")).Out, StringComparison.Ordinal);
        await CliRun.AssertAuditAsync(again.Url);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task One_lost_table_service_of_three_costs_nothing_and_two_are_no_success()
    {
        var azurite = await SharedAzurite.NewTablesAsync();
        using var closed = new ClosedPort();

        // With a home, each connection stands for one acceptor, although the first account has all three.
        await HomeStore.CreateAsync([azurite.ConnectionString], _directory["key"], acceptors: 3, origin: "synod/test");
        await using var server = await RunningServer.StartOnTablesAsync(azurite.ConnectionString, _directory["key"], acceptors: 3);
        await server.OpenBankAsync();

        var two = await CliRun.Of(
            ["backup", "--store", azurite.ConnectionString, "--store", closed.Tables, "--store", closed.Tables, "-o", Folder]);
        string[] stores = ["--store", azurite.ConnectionString, "--store", closed.Tables, "--store", azurite.ConnectionString];
        var one = await CliRun.Of(["backup", .. stores, "-o", Folder, "--key-kept-elsewhere"]);

        Assert.Equal(ExitCode.VerificationFailed, two.Code);
        Assert.Contains("2 of 3 acceptors are lost.", two.Error, StringComparison.Ordinal);
        Assert.True(one.Code == ExitCode.Ok, one.Error);
        Assert.Contains("Acceptor 2 of 3 is lost.", one.Error, StringComparison.Ordinal);
        await RestoreAsync("t-1");
    }

    private static async Task PayAsync(RunningServer server, params string[] ids)
    {
        foreach (var id in ids)
        {
            Assert.Equal(ExitCode.Ok, (await server.RunAsync($"transfer --debit cash --credit customers:42 --amount 0.01 --id {id}")).Code);
        }
    }

    private async Task MakeAsync(int acceptors)
    {
        await using var server = await RunningServer.StartAsync(Data, acceptors);
        await server.OpenBankAsync();
        await AllVotes.InFilesAsync(server, acceptors);
        await server.StopAsync();
    }

    private async Task<(int Copied, int InDoubt)> BackUpAsync()
    {
        var run = await CliRun.Of(["backup", "--data", Data, "-o", Folder, "--key-kept-elsewhere", "--json"]);
        Assert.True(run.Code == ExitCode.Ok, run.Error);
        return (run.Json.GetProperty("copied").GetInt32(), run.Json.GetProperty("inDoubt").GetInt32());
    }

    /// <summary>Restores the backup to a copy, which must know these transactions.</summary>
    /// <returns>How many blocks were in doubt.</returns>
    private async Task<int> RestoreAsync(params string[] transactions)
    {
        var copy = _directory[$"copy-{Guid.NewGuid():N}"];
        var run = await CliRun.Of(["restore", Folder, "--data", copy, "--json"]);
        Assert.True(run.Code == ExitCode.Ok, run.Error);
        await using var server = await RunningServer.StartCopyAsync(copy);
        foreach (var id in transactions)
        {
            var found = await server.RunAsync("transaction", "show", id);
            Assert.True(found.Code == ExitCode.Ok, found.Error);
        }

        await server.StopAsync();
        return run.Json.GetProperty("inDoubt").GetInt32();
    }
}
