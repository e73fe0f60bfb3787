using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Ledger;
using Synod.Storage.Memory;
using Xunit.Abstractions;

namespace Synod.Cli.Tests;

/// <summary>Crashes, rival runs and readers at every request of a run, and the cost of a run.</summary>
public sealed class SegmentProtocolTests(ITestOutputHelper output) : BackedUpBank
{
    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(false, 1 << 30)]
    [InlineData(false, 3000)]
    [InlineData(true, 1 << 30)]
    [InlineData(true, 3000)]
    public async Task A_crash_or_a_rival_at_any_request_loses_nothing(bool isRival, int commitBytes)
    {
        var (first, before) = await BackUpAndGoOnAsync();
        await using var data = await StoreLocation.OfDirectory(Data).ReadAsync(default);
        for (var (at, steps) = (1, 1); at <= steps; at++)
        {
            var place = first.Copy();
            steps = 0;
            place.Step = () => _ = ++steps != at ? 0
                : isRival ? RunBeside(data.Store, place)
                : throw new OperationCanceledException();
            var failure = await Record.ExceptionAsync(() => RunAsync(data.Store, place, commitBytes));
            (place.Step, steps) = (null, steps >= at ? at + 1 : 0);

            Assert.True(failure is null or OperationCanceledException or CliException { Code: ExitCode.Unavailable }, $"{at}: {failure}");
            Assert.InRange(Verify(place), before, long.MaxValue);
            Assert.Equal((await RunAsync(data.Store, place)).Entries, Verify(place));
            Assert.False(place.Holds(Secret));
            Assert.Equal(Manifest.Read(place)!.Value.Manifest.Chains.Sum(chain => chain.Objects.Count()) + 2, place.Versions.Count);
        }
    }

    [Fact]
    public async Task A_sweep_spares_the_uploads_of_a_later_run_and_foreign_objects()
    {
        var (place, _) = await BackUpAndGoOnAsync();
        string[] names = [new ObjectName(ShardKey.Directory, 1, 1, 3, ObjectName.Blocks).Draw(), "chains/notes.txt", "manifest.old"];
        Array.ForEach(names, name => place.Write(name, [1], null));

        await RunAsync(place);

        Assert.All(names, name => Assert.NotNull(place.Read(name)));
    }

    [Fact]
    public async Task A_reader_keeps_its_ends_when_a_run_replaces_its_segments()
    {
        var (first, before) = await BackUpAndGoOnAsync();
        await using var data = await StoreLocation.OfDirectory(Data).ReadAsync(default);
        for (var at = 2; at < 8; at++)
        {
            var (place, steps) = (first.Copy(), 0);
            place.Step = () => _ = ++steps == at ? RunBeside(data.Store, place) : 0;
            Assert.Equal(before, Verify(place));
            Assert.False(place.Holds(Secret));
        }
    }

    [Fact]
    public async Task Retained_metadata_is_reported_until_it_is_gone()
    {
        var (place, _) = await BackUpAndGoOnAsync();
        foreach (var retains in (bool[])[true, true, false])
        {
            place.Retains = retains;
            Assert.Equal((retains, retains), ((await RunAsync(place)).NotErased!.Count > 0, place.Holds(Secret)));
        }
    }

    [Fact]
    public void A_place_that_ignores_conditions_is_refused() => Assert.Equal(
        ExitCode.Refused,
        Assert.Throws<CliException>(() => new SegmentWriter(new MemoryObjectStore { IgnoresConditions = true }, TimeProvider.System)).Code);

    [Fact]
    public async Task A_block_in_doubt_is_kept_until_it_is_chosen()
    {
        var (votes, behind, place) = (Ledgers(1), Ledgers(1), new MemoryObjectStore());
        var shard = new ShardState(new ShardKey(LedgerName.Parse("l0"), 0));
        Open(new MemorySlotStore(), shard);
        Add(votes, shard, draft => draft.ChangeAcceptors(new AcceptorSetId(7, 2), [1]));

        var doubted = await RunAsync(StoreOf(votes, behind, null), place);
        Assert.Equal((1, doubted.Entries), (doubted.InDoubt, Verify(place)));
        Assert.Equal((0, doubted.Entries), ((await RunAsync(StoreOf(votes, votes, null), place)).InDoubt, Verify(place)));
    }

    [Fact]
    public async Task A_lost_segment_of_an_idle_ledger_leaves_the_run_incomplete_and_other_ledgers_are_saved()
    {
        var place = new MemoryObjectStore();
        await RunAsync(place);
        var before = Manifest.Read(place)!.Value.Manifest;
        var lost = before.Chains.First(chain => chain.Ledger == "bank").Segments[0].Name;
        place.Versions.RemoveAll(one => one.Name == lost);
        await DoAsync("ledger create later");
        await using var data = await StoreLocation.OfDirectory(Data).ReadAsync(default);

        var (run, _) = await new SegmentWriter(place, TimeProvider.System).BackUpAsync(data.Store, Now, default);

        Assert.Contains(lost, Assert.Single(run.Faults), StringComparison.Ordinal);
        var after = Manifest.Read(place)!.Value.Manifest;
        Assert.Equal(before.Completed, after.Completed);
        Assert.Contains(after.Chains, chain => chain.Ledger == "later");
    }

    [Theory]
    [InlineData(ObjectName.State)]
    [InlineData(ObjectName.Access)]
    public async Task Lost_states_and_API_keys_are_saved_again(string kind)
    {
        var (folder, backUp) = (Files["backup"], $"backup --data {Data} -o {Files["backup"]} --key-kept-elsewhere");
        await Server.StopAsync();
        Expect(await CliRun.Of($"key create admin --may administer --data {Data}"));
        Expect(await CliRun.Of(backUp));
        var lost = Directory.GetFiles(folder, $"*.{kind}", SearchOption.AllDirectories);
        Array.ForEach(lost, File.Delete);

        Expect(await CliRun.Of(backUp));

        Assert.NotEmpty(lost);
        Assert.Equal(lost.Length, Directory.GetFiles(folder, $"*.{kind}", SearchOption.AllDirectories).Length);
        Expect(await CliRun.Of($"backup verify {folder}"));
    }

    [Fact]
    public async Task A_lost_block_in_doubt_that_the_store_lacks_too_leaves_the_run_incomplete()
    {
        var (votes, behind, place) = (Ledgers(1), Ledgers(1), new MemoryObjectStore());
        var shard = new ShardState(new ShardKey(LedgerName.Parse("l0"), 0));
        Open(new MemorySlotStore(), shard);
        Add(votes, shard, draft => draft.ChangeAcceptors(new AcceptorSetId(7, 2), [1]));
        await RunAsync(StoreOf(votes, behind, null), place);
        place.Versions.RemoveAll(one => one.Name.EndsWith(ObjectName.InDoubt, StringComparison.Ordinal));

        var (run, _) = await new SegmentWriter(place, TimeProvider.System).BackUpAsync(StoreOf(behind, behind, null), Now, default);

        Assert.Contains(".in-doubt' in 'memory' is missing", Assert.Single(run.Faults), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Idle_ledgers_cost_no_requests()
    {
        var (store, place) = (StoreOf(Ledgers(1000)), new MemoryObjectStore());
        await RunAsync(store, place, segmentBytes: 8 << 20);
        place = place.Copy();

        Assert.Equal(1001, (await RunAsync(store, place)).Shards);

        output.WriteLine($"1,000 idle ledgers (requests, up, down): {place.Traffic}");
        Assert.InRange(place.Traffic.Requests, 1, 10);
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(50)]
    [InlineData(500)]
    public async Task Ten_payments_cost_the_same_upload_at_any_size(int history)
    {
        var place = new MemoryObjectStore();
        foreach (var count in new[] { history, 10 })
        {
            await PayAsync(count);
            await using var data = await StoreLocation.OfDirectory(Data).ReadAsync(default);
            await RunAsync(data.Store, place = place.Copy(), segmentBytes: 8 << 20);
            output.WriteLine($"{count} new payments (requests, up, down): {place.Traffic}");
        }

        Assert.True(place.Traffic is { Requests: < 40, Up: < 20_000 });
    }

    private static AuditedStore StoreOf(params ISlotStore?[] acceptors) =>
        new("memory", [.. acceptors.Select(votes => new AuditedAcceptor("memory", votes, null))], null, null) { Set = default };

    private static MemorySlotStore Ledgers(int count)
    {
        var (votes, list) = (new MemorySlotStore(), new ShardState(ShardKey.Directory));
        Open(votes, list);
        foreach (var name in Enumerable.Range(0, count).Select(i => LedgerName.Parse($"l{i}")))
        {
            Add(votes, list, draft => Assert.True(draft.TryExecute(new CreateLedger(name, 1), History.Empty, default, out _)));
            Open(votes, new ShardState(new ShardKey(name, 0)));
        }

        return votes;
    }

    private static void Open(MemorySlotStore votes, ShardState shard) =>
        Add(votes, shard, draft => draft.OpenShard(1, $"example.com/{shard.Key}", new byte[] { 1 }));

    private static void Add(MemorySlotStore votes, ShardState shard, Action<BlockDraft> fill)
    {
        var (draft, ballot) = (shard.Draft(default, 1), new Ballot(0, new ProposerId(1)));
        fill(draft);
        var record = SlotRecord.Encode(new SlotState(ballot, new Vote(ballot, BlockCodec.Encode(draft.Seal()))));
        shard.Commit(draft);
        Assert.True(votes.Write(shard.Key, new Slot(shard.Height), record, SlotVersion.None).Written);
    }

    internal static long Verify(MemoryObjectStore place)
    {
        using var source = new RestoreSource(place, [], null);
        using var scratch = new ScratchFiles(Path.GetTempPath(), "", default);
        var audit = new BackupAudit(source, mayCut: false, [], scratch, _ => { }, new ProgressBar());
        audit.RequireValid();
        return audit.Entries;
    }

    private static long RunBeside(AuditedStore store, MemoryObjectStore place) => Task.Run(() => RunAsync(store, place)).Result.Entries;

    private static async Task<BackupReport> RunAsync(
        AuditedStore store, MemoryObjectStore place, int commitBytes = 1 << 30, int segmentBytes = 2500)
    {
        var writer = new SegmentWriter(place, TimeProvider.System) { SegmentBytes = segmentBytes, CommitBytes = commitBytes };
        var (run, swept) = await writer.BackUpAsync(store, Now, default);
        Assert.Empty(run.Faults);
        return run.Report with { NotErased = swept!.NotErased };
    }

    private async Task<BackupReport> RunAsync(MemoryObjectStore place)
    {
        await using var data = await StoreLocation.OfDirectory(Data).ReadAsync(default);
        return await RunAsync(data.Store, place);
    }

    private async Task<(MemoryObjectStore Place, long Entries)> BackUpAndGoOnAsync()
    {
        var place = new MemoryObjectStore();
        var report = await RunAsync(place);
        Assert.True(place.Holds(Secret));
        await DoAsync("erase account a0");
        await DoAsync("ledger create later");
        await PayAsync(6);
        return (place, report.Entries);
    }
}
