using System.IO.Compression;
using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Cli.Tests;

/// <summary>What a backup of many sleeping ledgers reads, uploads and lists.</summary>
public sealed class ManyLedgersBackupTests : IDisposable
{
    private static readonly Ballot Ballot = new(0, new ProposerId(1));

    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly MemorySlotStore _votes = new();
    private readonly ShardState _list = new(ShardKey.Directory);
    private readonly List<ShardState> _ledgers = [];
    private readonly MemoryObjectStore _place = new();
    private readonly StoreAcceptors _sets;

    public ManyLedgersBackupTests() => _sets = StoreAcceptors.Fixed([_votes]);

    private IAlarmStore Rows => _sets.AlarmsOf(1)!;

    private Timestamp Now => Timestamp.From(_clock.GetUtcNow());

    private AuditedStore Store => new("memory", [new AuditedAcceptor("memory", _votes, null)], null, null) { Set = default, Sets = _sets };

    private Manifest Saved => Manifest.Read(_place)!.Value.Manifest;

    public void Dispose() => _place.Dispose();

    [Fact]
    public async Task A_run_reads_the_ledgers_that_are_awake_or_have_a_change_row_and_a_weekly_one_those_above_their_copy()
    {
        await CreateAsync(20);
        await RunAsync();
        await GrowAndSleepAsync(_ledgers[1]);
        await Rows.SetAsync(new Alarm(_ledgers[2].Key.Ledger, new Slot(2), Ballot, Due: default), default);
        Grow(_ledgers[2]);

        // This leader's change row is lost. The run does not look at its votes.
        Grow(_ledgers[3]);
        await Rows.RaiseHeadAsync(HeadOf(_ledgers[3]), default);

        Assert.Equal(2, (await RunAsync()).Report.Copied);
        Assert.Equal([1, 2, 2, 1], _ledgers.Take(4).Select(HeightInBackup));

        _clock.Advance(TimeSpan.FromDays(6));
        Assert.Equal(0, (await RunAsync()).Report.Copied);
        _clock.Advance(TimeSpan.FromDays(1));
        var weekly = await RunAsync();

        Assert.Equal((1, 21, false), (weekly.Report.Copied, weekly.Report.Shards, weekly.Scope.UsesChanges));
        Assert.Equal(weekly.Report.Entries, Verify());
    }

    [Fact]
    public async Task A_run_from_a_database_that_may_lack_commits_keeps_the_mark()
    {
        await CreateAsync(3);
        await RunAsync();
        var mark = Saved.Mark;
        _clock.Advance(TimeSpan.FromHours(1));

        var writer = new SegmentWriter(_place, _clock) { Losses = ["It is a standby."] };
        var (run, _) = await writer.BackUpAsync(Store, Now, default);

        Assert.Empty(run.Faults);
        Assert.Equal(mark, Saved.Mark);
        await RunAsync();
        Assert.NotEqual(mark, Saved.Mark);
    }

    [Fact]
    public async Task An_incomplete_run_keeps_the_mark_so_the_next_one_reads_the_same_change_rows()
    {
        await CreateAsync(3);
        await RunAsync();
        var mark = Saved.Mark;
        await GrowAndSleepAsync(_ledgers[0]);
        _clock.Advance(TimeSpan.FromHours(1));
        var lost = _place.Versions.Single(one => one.Name == ChainOf(_ledgers[0]).Segments[0].Name);
        _place.Versions.Remove(lost);

        Assert.NotEmpty((await TryRunAsync()).Faults);
        Assert.Equal(mark, Saved.Mark);

        _place.Versions.Add(lost);
        Assert.Equal(1, (await RunAsync()).Report.Copied);
    }

    [Fact]
    public async Task Heads_are_not_trusted_until_the_sweep_is_done()
    {
        await CreateAsync(3, isSwept: false);
        await RunAsync();
        Grow(_ledgers[1]);

        Assert.Equal(1, (await RunAsync()).Report.Copied);
    }

    [Fact]
    public async Task A_run_replaces_only_the_page_of_a_changed_ledger_and_deletes_the_objects_that_it_replaced()
    {
        await CreateAsync(60);
        await RunAsync();
        var before = Saved.Pages!;
        await GrowAndSleepAsync(_ledgers[7]);
        _place.Listed.Clear();

        var run = await RunAsync();

        Assert.Equal((8, 2), (before.Count, VersionOfManifest()));
        Assert.Single(Saved.Pages!.Except(before));
        Assert.Equal(["chains/l7/", "chains/synod/", "manifest"], _place.Listed.Order(StringComparer.Ordinal));
        Assert.Equal(Saved.ObjectNames().Count + 2, _place.Versions.Count);
        Assert.Equal(run.Report.Entries, Verify());
    }

    [Fact]
    public async Task A_run_with_an_intermediate_commit_keeps_the_time_of_the_last_listing()
    {
        await CreateAsync(20);
        await RunAsync();
        var before = Saved;
        await GrowAndSleepAsync(_ledgers[7]);
        _clock.Advance(TimeSpan.FromHours(1));

        await new SegmentWriter(_place, _clock) { MaxChainsListed = 10, CommitBytes = 1 }.BackUpAsync(Store, Now, default);

        Assert.True(Saved.Generation > before.Generation + 1);
        Assert.Equal(before.Listed!.Value, Saved.Listed);
    }

    [Fact]
    public async Task A_lost_page_is_a_damaged_manifest_and_the_segments_can_be_salvaged()
    {
        await CreateAsync(20);
        await RunAsync();
        var page = Saved.Pages![1].Name;
        _place.Versions.RemoveAll(one => one.Name == page);

        Assert.Equal(ExitCode.VerificationFailed, (await Assert.ThrowsAsync<CliException>(() => RunAsync())).Code);
        Assert.Equal(21, new SegmentReader(_place, _ => { }).Commit.Chains.Count);
    }

    [Fact]
    public async Task A_reader_gets_the_newer_manifest_when_a_run_replaces_a_page()
    {
        await CreateAsync(20);
        await RunAsync();
        await GrowAndSleepAsync(_ledgers[7]);
        var old = _place.Versions.FindLast(one => one.Name == Manifest.Name);
        await RunAsync();
        _place.Versions.Add(old);
        var requests = 0;
        var turn = new Lock();
        _place.Step = () =>
        {
            lock (turn)
            {
                if (++requests == 2)
                {
                    _place.Versions.Remove(old);
                }
            }
        };

        Assert.Equal(2, HeightInBackup(_ledgers[7]));
    }

    [Fact]
    public async Task The_weekly_listing_finds_a_lost_segment_and_later_runs_stay_incomplete()
    {
        await CreateAsync(20);
        await RunAsync();
        var lost = ChainOf(_ledgers[5]).Segments[0].Name;
        _place.Versions.RemoveAll(one => one.Name == lost);
        await RunAsync();

        _clock.Advance(TimeSpan.FromDays(7));

        Assert.Contains(lost, Assert.Single((await TryRunAsync()).Faults), StringComparison.Ordinal);
        Assert.Contains(lost, Assert.Single((await TryRunAsync()).Faults), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_purge_reaches_a_large_backup_and_the_objects_that_an_interrupted_run_has_left()
    {
        await CreateAsync(20);
        await RunAsync();
        var unsaved = new ShardState(new ShardKey(LedgerName.Parse("unsaved"), 0));
        Execute(_list, new CreateLedger(unsaved.Key.Ledger, 1));
        Open(_votes, unsaved);
        _place.Write(new ObjectName(unsaved.Key, 1, 1, Saved.Generation + 1, ObjectName.Blocks).Draw(), [1], null);
        ShardState[] purged = [_ledgers[4], unsaved];
        foreach (var ledger in purged)
        {
            var name = ledger.Key.Ledger;
            Execute(_list, new ChangeLedgerState(name, LedgerState.Sealed, 1));
            Execute(_list, new ChangeLedgerState(name, LedgerState.Ending, 2));
            Execute(_list, new ChangeLedgerState(name, LedgerState.Deleted, 3) { Ends = new([new ShardEnd(ledger.Origin, ledger.Head!)]) });
        }

        var run = await RunAsync();

        Assert.Empty(_place.Versions.Select(one => ObjectName.Parse(one.Name)?.Shard).Intersect(purged.Select(one => (ShardKey?)one.Key)));
        Assert.Equal((20, 0, run.Report.Entries), (run.Report.Shards, Saved.Erasing, Verify()));
    }

    [Fact]
    public async Task A_ledger_that_outgrows_the_concurrent_copy_is_copied_to_its_end()
    {
        await CreateAsync(2);
        for (var block = 0; block < 12; block++)
        {
            var names = Enumerable.Range(block * 1_000, 1_000).Select(i => AccountId.Parse($"a{i}"));
            Execute(_ledgers[0], [.. names.Select(Account)]);
        }

        var run = await RunAsync();

        Assert.Equal((13, 17, run.Report.Entries), (HeightInBackup(_ledgers[0]), run.Report.Copied, Verify()));
    }

    [Fact]
    public async Task Runs_follow_old_and_new_ledgers_into_the_next_set_of_acceptors()
    {
        await CreateAsync(2);
        var (next, named) = (new MemorySlotStore(), new AcceptorSetId(0, 1));
        var store = Store with { Sets = null, Next = [new AuditedAcceptor("next", next, null)] };
        Add(_votes, _list, draft => draft.ChangeAcceptors(named, [2]));
        Add(_votes, _ledgers[0], draft => draft.ChangeAcceptors(named, [2]));
        var later = new ShardState(new ShardKey(LedgerName.Parse("later"), 0));
        Add(next, _list, draft => Assert.True(draft.TryExecute(new CreateLedger(later.Key.Ledger, 1), History.Empty, default, out _)));
        Open(next, later);

        // The copy of the first ledger ends with the block that names the set, and then with one after it.
        for (var height = 2; height <= 4; height++)
        {
            var run = await TryRunAsync(store: store);

            Assert.Empty(run.Faults);
            Assert.Equal([height, 1, height - 1], _ledgers.Append(later).Select(HeightInBackup));
            Assert.Equal(run.Report.Entries, Verify());
            Grow(_ledgers[0], next);
            Grow(later, next);
        }

        await Assert.ThrowsAsync<StoreException>(() => new SegmentWriter(new MemoryObjectStore(), _clock).BackUpAsync(Store, Now, default));
    }

    private static OpenAccount Account(AccountId id) => new(id, Asset.Parse("USD/2"));

    private static SleepingHead HeadOf(ShardState ledger) => SleepingHead.Of(ledger.Key.Ledger, ledger);

    private static void Open(MemorySlotStore votes, ShardState shard) =>
        Add(votes, shard, draft => draft.OpenShard(1, $"example.com/{shard.Key}", new byte[] { 1 }));

    private static void Add(MemorySlotStore votes, ShardState shard, Action<BlockDraft> fill)
    {
        var draft = shard.Draft(default, 1);
        fill(draft);
        var record = SlotRecord.Encode(new SlotState(Ballot, new Vote(Ballot, BlockCodec.Encode(draft.Seal()))));
        shard.Commit(draft);
        Assert.True(votes.Write(shard.Key, new Slot(shard.Height), record, SlotVersion.None).Written);
    }

    private void Execute(ShardState shard, params Command[] commands) => Add(
        _votes, shard, draft => Assert.All(commands, command => Assert.True(draft.TryExecute(command, History.Empty, default, out _))));

    private void Grow(ShardState ledger, MemorySlotStore? votes = null) => Add(votes ?? _votes, ledger, draft =>
        Assert.True(draft.TryExecute(Account(AccountId.Parse($"b{ledger.Height}")), History.Empty, default, out _)));

    private async Task GrowAndSleepAsync(ShardState ledger)
    {
        Grow(ledger);
        await Rows.AddChangeAsync(new ChangeRow(Now, HeadOf(ledger)), default);
        await Rows.RaiseHeadAsync(HeadOf(ledger), default);
    }

    private async Task CreateAsync(int count, bool isSwept = true)
    {
        Open(_votes, _list);
        foreach (var name in Enumerable.Range(0, count).Select(i => LedgerName.Parse($"l{i}")))
        {
            Execute(_list, new CreateLedger(name, 1));
            _ledgers.Add(new ShardState(new ShardKey(name, 0)));
            Open(_votes, _ledgers[^1]);
            await Rows.RaiseHeadAsync(HeadOf(_ledgers[^1]), default);
        }

        var notes = new StoreAlarms(_sets, StoreAlarms.ListTimeout, _clock);
        await notes.WriteNoteAsync(SweepNote.Name, new SweepNote("origin", "key") { IsDone = isSwept }, default);
        await notes.WriteNoteAsync(ChangesNote.Name, ChangesNote.For(_sets, default), default);
    }

    private ListedChain ChainOf(ShardState ledger) => Saved.Chains.Single(chain => chain.Key == ledger.Key);

    private int HeightInBackup(ShardState ledger) => (int)ChainOf(ledger).Height;

    private int VersionOfManifest()
    {
        using var zip = new GZipStream(new MemoryStream(_place.Read(Manifest.Name)!.Value.Bytes), CompressionMode.Decompress);
        using var json = JsonDocument.Parse(zip);
        return json.RootElement.GetProperty("version").GetInt32();
    }

    private long Verify() => SegmentProtocolTests.Verify(_place);

    private async Task<BackupRun> TryRunAsync(AuditedStore? store = null)
    {
        var writer = new SegmentWriter(_place, _clock) { PageChains = 8, MaxChainsListed = 10 };
        return (await writer.BackUpAsync(store ?? Store, Now, default)).Run;
    }

    private async Task<BackupRun> RunAsync()
    {
        var run = await TryRunAsync();
        Assert.Empty(run.Faults);
        return run;
    }
}
