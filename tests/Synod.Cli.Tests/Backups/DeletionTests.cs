using Synod.Ledger;
using Synod.Proofs;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>A ledger's deletion in the commands, and in every copy of the store.</summary>
[Trait("Tier", "Thorough")]
public sealed class DeletionTests : BackedUpBank
{
    private string Folder => Files["backup"];

    private string Copy => Files["copy"];

    private string BackUp => $"backup --data {Data} -o {Folder} --key-kept-elsewhere";

    private string Restore => $"restore {Folder} --data {Copy}";

    [Fact]
    public async Task A_purge_needs_the_name_or_yes()
    {
        Expect(await CliRun.Of(["ledger", "show"], CliRun.NoNetwork), ExitCode.Usage, "SYNOD_LEDGER");
        await DoAsync("ledger delete", ExitCode.Usage);
        await DoAsync("ledger delete bank", words: "ledger purge bank");
        await DoAsync("ledger purge bank", ExitCode.Usage, "--yes");
        Assert.Equal(ExitCode.Refused, await AnswerAsync("yes"));
        var shown = (await DoAsync("ledger show --json")).Json;
        Assert.Equal(("sealed", 4), (shown.GetProperty("state").GetString(), shown.GetProperty("heads").GetArrayLength()));
        Assert.NotNull(shown.GetProperty("purgeAfter").GetString());

        Assert.Equal(ExitCode.Ok, await AnswerAsync("bank"));

        Assert.DoesNotMatch("bank", (await DoAsync("ledger list")).Out);
        Assert.Matches("bank.*(deleted|purged)", (await DoAsync("ledger list --deleted")).Out);
        await DoAsync($"mirror --once --to {Files["mirror.db"]}", ExitCode.Refused, "does not reach mirrors");

        async Task<ExitCode> AnswerAsync(string typed) => (ExitCode)await SynodCli.RunAsync(
            ["ledger", "purge", "bank", "--server", Server.Url],
            new CliHost { In = new StringReader(typed), Out = TextWriter.Null, Error = TextWriter.Null, Environment = _ => null }, default);
    }

    [Fact]
    public async Task A_tenants_administrator_sees_the_state_and_cannot_change_it()
    {
        await RunningServer.CreateStoreAsync(Copy);
        var (ops, tenant) = (await KeyAsync("ops", "administer"), await KeyAsync("tenant", "bank/administer"));
        await using var server = await RunningServer.StartCopyAsync(Copy);
        await Following.RunAsync(server.Url, "ledger create bank", ops);
        Assert.Matches("deleted by +ops", (await Following.RunAsync(server.Url, "ledger delete bank", ops)).Out);

        server.Key = tenant;

        foreach (var command in new[] { "delete bank", "undelete bank", "purge bank --yes" })
        {
            Expect(await server.RunAsync("ledger " + command), ExitCode.Refused, "403 forbidden");
        }

        Assert.Matches("state +sealed", Expect(await server.RunAsync("ledger show")).Out);

        async Task<string> KeyAsync(string name, string may) =>
            Expect(await CliRun.Of($"key create {name} --may {may} --data {Copy} --json")).Json.GetProperty("secret").GetString()!;
    }

    [Fact]
    public async Task The_store_and_its_next_backup_keep_only_the_other_ledgers()
    {
        await DoAsync("ledger create bank-1");
        await DoAsync("account open stayer --asset USD/2 --ledger bank-1");
        var time = Now;
        await DoAsync(BackUp);

        await PurgeAsync(Server);
        await DoAsync(BackUp);

        await DoAsync(Restore + " --ledger bank", ExitCode.Refused, "was deleted");
        await DoAsync($"{Restore} --until {time}");
        await using var copy = await RunningServer.StartCopyAsync(Copy);
        Expect(await copy.RunAsync("account show a0"), ExitCode.Refused, "ledger-deleted");
        Assert.All([Data, Folder, Copy], place => Assert.Equal((false, true), (HasBank(place), Holds(place, [.. "stayer"u8]))));
        foreach (var target in new[] { Data, Copy, Server.Url })
        {
            Assert.Contains("bank is purged", (await DoAsync("audit " + target)).Out, StringComparison.Ordinal);
        }

        await DoAsync($"mend --data {Data} --from {Folder}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_backup_reads_the_list_on_if_a_deletion_overtakes_it(bool purges)
    {
        await using (var data = await StoreLocation.OfDirectory(Data).ReadAsync(default))
        {
            using var place = new FolderObjectStore(Folder, default);
            var target = new Interrupted(new SegmentWriter(place, TimeProvider.System), async () =>
            {
                await DoAsync("ledger create later");
                await (purges ? PurgeAsync(Server) : DoAsync("ledger delete bank"));
            });
            var run = new BackupRun(data.Store, target, default);
            await run.RunAsync();
            Assert.Empty(run.Faults);
            Assert.Equal(purges ? 2 : 6, run.Report.Shards);
            Assert.Equal(purges, target.Writer.FindEnd(new ShardKey(LedgerName.Parse("bank"), 0)) is null);
        }
    }

    [Fact]
    public async Task A_seal_that_the_list_lacks_is_cut()
    {
        var (folder, early) = (new BackupFolder(Folder), new BackupFolder(Files["early"]));
        await PlainBackup.MakeAsync(Data, early.Root);
        await DoAsync("ledger delete bank");
        await PlainBackup.MakeAsync(Data, Folder);
        File.Delete(folder.StateOf(ShardKey.Directory));
        File.Copy(early.BlocksOf(ShardKey.Directory), folder.BlocksOf(ShardKey.Directory), overwrite: true);

        await DoAsync(Restore, ExitCode.VerificationFailed, "lacks a step");
        await DoAsync(Restore + " --cut");

        PlainBackup.Unlock(Copy);
        await AssertEndsWithAsync(Copy, 3);
    }

    [Fact]
    public async Task A_chosen_ledger_comes_with_the_steps_of_its_deletion()
    {
        await DoAsync("ledger delete bank");
        await DoAsync("ledger undelete bank");
        await DoAsync(BackUp);

        await DoAsync(Restore + " --ledger bank");

        Assert.True(File.Exists(Path.Combine(Folder, Manifest.Name)));
        await AssertEndsWithAsync(Copy, 3);
    }

    [Fact]
    public async Task A_copy_does_not_purge_the_backup_of_its_original()
    {
        await DoAsync(BackUp);
        await DoAsync(Restore);
        await using var copy = await RunningServer.StartAsync(WithoutGrace(Copy));
        await PurgeAsync(copy);

        await DoAsync($"backup --data {Copy} -o {Folder}", ExitCode.Refused, "another origin");

        await DoAsync($"restore {Folder} --data {Files["again"]}");
        await AssertEndsWithAsync(Files["again"], 3);
    }

    [Fact]
    public async Task A_copy_purges_a_backup_that_it_has_begun_itself()
    {
        await DoAsync(BackUp);
        await DoAsync(Restore);
        await using var copy = await RunningServer.StartAsync(WithoutGrace(Copy));
        Expect(await copy.RunAsync("ledger create later"));
        await DoAsync($"backup --data {Copy} -o {Files["own"]} --key-kept-elsewhere");
        await PurgeAsync(copy);

        await DoAsync($"backup --data {Copy} -o {Files["own"]} --key-kept-elsewhere");

        Assert.Equal((false, true), (Holds(Files["own"], Secret.ToArray()), Holds(Folder, Secret.ToArray())));
    }

    [Fact]
    public async Task A_follower_that_keeps_deleted_ledgers_is_promoted_only_by_force()
    {
        await DoAsync("signing-key history --ledger synod -o " + Files["trust"]);
        var options = WithoutGrace(Copy) with { Follows = [new FollowedService(new Uri(Server.Url))], Trust = Files["trust"] };
        await using (var auditor = await RunningServer.StartAsync(options with { KeepsDeleted = true }))
        {
            await Following.CaughtUpAsync(auditor.Url, Server.Url);
            await PurgeAsync(Server);
            await Following.CaughtUpAsync(auditor.Url, Server.Url);
        }

        await using (var withoutOption = await RunningServer.StartAsync(options))
        {
            await DoAsync("ledger create later");
            await Following.CaughtUpAsync(withoutOption.Url, Server.Url);
            Expect(await withoutOption.RunAsync($"export -o {Files["export"]}"));
        }

        var promote = $"promote --data {Copy} --lost --after-loss";
        Assert.Matches("still serving.*deleted ledgers: bank", Expect(await CliRun.Of(promote), ExitCode.Refused).Error);
        Assert.True(HasBank(Copy));
        Expect(await CliRun.Of(promote + " --force"));
        Assert.False(HasBank(Copy));
    }

    private static bool HasBank(string place) => Holds(place, Secret.ToArray()) || Holds(place, [.. "Babbage"u8]);

    /// <summary>Does something when half of the bank is copied.</summary>
    private sealed class Interrupted(SegmentWriter writer, Func<Task> work) : IBackupTarget
    {
        public SegmentWriter Writer => writer;

        public (ulong Height, ulong TreeSize, Hash256 Hash)? FindEnd(ShardKey shard) => null;

        public ulong FindTreeSize(ShardKey shard) => writer.FindTreeSize(shard);

        public Task<T> CopyTogetherAsync<T>(Func<Task<T>> copy) => writer.CopyTogetherAsync(copy);

        public void Drop(ShardKey shard) => writer.Drop(shard);

        public ShardCopy Open(ShardKey shard, ProgressBar progress)
        {
            if (shard.Number == 2)
            {
                Task.Run(work).GetAwaiter().GetResult();
            }

            return writer.Open(shard, progress);
        }
    }
}
