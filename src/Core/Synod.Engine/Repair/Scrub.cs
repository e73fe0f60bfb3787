using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>
/// The weekly verification of stored votes, which finds faults in records that are otherwise never read. It first counts each acceptor's
/// records to find missing ones. It then reads all records, verifies their checksums, and compares digests between the acceptors. It passes
/// faulty slots to <see cref="VoteRepair"/>.
/// </summary>
/// <param name="repair">
/// The repair loop, which is this class's only caller. It supplies each round's acceptors and decided heights, and repairs the faulty
/// slots.
/// </param>
/// <param name="led">Returns the shards that the process leads.</param>
internal sealed partial class Scrub(VoteRepair repair, RepairPorts ports, Func<IEnumerable<Shard>> led)
{
    // For throttling, counting one record without reading its value costs this many bytes.
    private const int KeyCost = 512;

    // How many slots are checked beyond the last one that is known to be decided. They may be the newest block's slot and the undecided
    // slot after it.
    private const int SlotsAbove = 2;

    // A round takes one step for every this many shards. Each round iterates over all shards anyway, so with only one step per round,
    // thousands of small shards would take quadratic time.
    private const int ShardsPerStep = 32;

    private static readonly TimeSpan MaxRound = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromDays(7);
    private static readonly TimeSpan GapPeriod = TimeSpan.FromMinutes(1);

    // Used by the repair loop only. _searched has the time at which each search for missing records ended. _urgent has the shards whose
    // scrub (verification of all votes) must start early. _notes has the progress of each shard's scrub.
    private readonly Dictionary<(int Acceptor, ShardKey Shard), long> _searched = [];
    private readonly HashSet<ShardKey> _urgent = [];
    private Dictionary<ShardKey, CheckNote> _notes = [];
    private bool _areNotesWritten = true;
    private string? _saveFailure;
    private long _started;

    /// <summary>
    /// Health warnings about the scrub, the weekly verification of stored votes: its progress cannot be saved, it cannot list the sleeping
    /// ledgers, or it is overdue.
    /// </summary>
    public IEnumerable<Trouble> Troubles => Trouble.Of(BackgroundWork.Check, _saveFailure, _walkFailure, Overdue);

    private IReadOnlyList<RepairedAcceptor> Acceptors => repair.Acceptors;

    private IEnumerable<RepairedAcceptor> Own => repair.Own;

    private IReadOnlyDictionary<ShardKey, ulong> Decided => repair.Decided;

    // A warning if the weekly verification of a shard's votes has run for over a week. The process must also have been up for a week, so
    // that a service that was switched off gets time to finish.
    private string? Overdue => Own.Any() && ports.Time.GetElapsedTime(_started) > CheckPeriod && _notes.FirstOrDefault(
        one => IsUnderWay(one.Value) && Decided.ContainsKey(one.Key) && ports.Time.GetUtcNow() - one.Value.Began > CheckPeriod)
        is (var shard, { } note)
        ? $"The weekly check of {shard} has not ended in a week: it has read {note.Checked} of {note.Last} slots."
        : null;

    /// <summary>Reads the progress that an earlier process has saved.</summary>
    public async Task StartAsync()
    {
        _notes = new(await ports.Notes.ReadAsync());
        _started = ports.Time.GetTimestamp();
    }

    /// <summary>Starts a new scrub, the weekly verification of stored votes, for each shard that is due for one.</summary>
    /// <param name="isUrgent">
    /// True if a read has found damage. All shards are then verified early, because disk errors tend to occur together (Bairavasundaram et
    /// al. 2008).
    /// </param>
    public void BeginChecks(bool isUrgent)
    {
        var now = ports.Time.GetUtcNow();
        foreach (var (shard, last) in Decided)
        {
            // A verification that seems to have begun over a week in the future is due again too, since the clock was set back.
            if (!_notes.TryGetValue(shard, out var note)
                || (!IsUnderWay(note) && (_urgent.Remove(shard) || (now - note.Began).Duration() >= CheckPeriod)))
            {
                Note(shard, new CheckNote(now, last, 0, new Dictionary<int, ulong>()));
            }
        }

        // The early verifications that damage triggers start only in the next round. This round's heights may end before the damaged
        // record.
        _urgent.UnionWith(isUrgent && ports.ChecksRecords ? Decided.Keys : []);
    }

    /// <summary>
    /// Does one round of the weekly verification of stored votes. It searches for missing records if <paramref name="searchesGaps"/> allows
    /// that and a search is due, and otherwise verifies the next records.
    /// </summary>
    /// <returns>The cost, in bytes; 0 if there was nothing to do.</returns>
    public async Task<long> RoundAsync(bool searchesGaps, CancellationToken stop) =>
        searchesGaps && await SearchGapsAsync(stop) is > 0 and var cost ? cost : await CheckAsync(stop);

    private bool IsUnderWay(CheckNote note) => ports.ChecksRecords && note.Checked < note.Last + SlotsAbove;

    /// <summary>
    /// Runs <paramref name="step"/> for the first due items, as many as the round's budget allows, and returns the total cost in bytes.
    /// </summary>
    private async Task<long> TakeStepsAsync<T>(IEnumerable<T> due, Func<T, Task<long>> step)
    {
        var start = ports.Time.GetTimestamp();
        var cost = 0L;
        foreach (var one in due.Take(1 + (Decided.Count / ShardsPerStep)).ToArray())
        {
            cost += await step(one);
            if (cost >= VoteRepair.BytesPerSecond * MaxRound.TotalSeconds || ports.Time.GetElapsedTime(start) >= MaxRound)
            {
                break;
            }
        }

        return cost;
    }

    /// <returns>The cost in bytes; 0 if no search for missing records is due.</returns>
    private Task<long> SearchGapsAsync(CancellationToken stop)
    {
        var due = Own.SelectMany(_ => Decided.Keys, (own, shard) => (Own: own, Shard: shard)).Where(search =>
            LacksVotes(search.Own, _notes[search.Shard])
            && (!_searched.TryGetValue((search.Own.Number, search.Shard), out var end) || ports.Time.GetElapsedTime(end) >= GapPeriod));
        return TakeStepsAsync(due, search => SearchGapAsync(search.Own, search.Shard, stop));
    }

    /// <summary>
    /// Counts the next consecutive records of one acceptor in one shard. If the very next record is missing, it repairs a batch of slots
    /// from there.
    /// </summary>
    private async Task<long> SearchGapAsync(RepairedAcceptor own, ShardKey shard, CancellationToken stop)
    {
        var note = _notes[shard];
        var whole = note.Whole.GetValueOrDefault(own.Number);
        var limit = (int)Math.Min(note.Last - whole, VoteDigests.MaxSpan);
        var (count, cost) = await TryAsync(own, token => CountOrFillAsync(own, shard, new Slot(whole + 1), limit, token), stop);
        Note(shard, note with { Whole = new Dictionary<int, ulong>(note.Whole) { [own.Number] = whole + (ulong)count } });
        if (count == 0 || whole + (ulong)count == note.Last)
        {
            _searched[(own.Number, shard)] = ports.Time.GetTimestamp();
        }

        return Math.Max(cost, KeyCost);
    }

    private async ValueTask<(int Count, long Cost)> CountOrFillAsync(
        RepairedAcceptor own, ShardKey shard, Slot first, int limit, CancellationToken stop)
    {
        if (await own.Votes!.CountAsync(shard, first, limit, stop) is > 0 and var count)
        {
            return (count, count * KeyCost);
        }

        count = Math.Min(limit, VoteRepair.SlotsAtOnce);
        var areSound = await repair.MendAsync(own, PlacesOf(shard, first, count), areDecided: false, stop);
        return (areSound ? count : 0, (long)count * VoteRepair.RecordCost * Acceptors.Count);
    }

    /// <returns>The cost in bytes; 0 if no shard is being verified, or no acceptor can be read.</returns>
    private Task<long> CheckAsync(CancellationToken stop) => TakeStepsAsync(
        _notes.Where(one => IsUnderWay(one.Value) && Decided.ContainsKey(one.Key)), one => CheckAsync(one.Key, one.Value, stop));

    /// <summary>
    /// Verifies the checksums of a shard's next records in one acceptor, and compares those records with the other acceptors'.
    /// </summary>
    private async Task<long> CheckAsync(ShardKey shard, CheckNote note, CancellationToken stop)
    {
        var first = new Slot(note.Checked + 1);
        var limit = note.Checked < note.Last ? (int)Math.Min(note.Last - note.Checked, VoteDigests.MaxSpan) : 1;
        foreach (var reader in Own)
        {
            // Read one acceptor first, and compare as many slots as it returned. A store returns fewer slots than requested if the blocks
            // are large.
            if (await TryAsync(reader, token => VoteDigests.ReadSoundAsync(reader.Votes!, shard, first, limit, token), stop) is { } records)
            {
                var span = Math.Max(records.Count, 1);
                await CompareAsync(shard, first, span, (reader, records), mends: note.Checked < note.Last, stop);
                Note(shard, note with { Checked = note.Checked + (ulong)span });
                var bytes = records.Sum(record => (long?)record.State.Vote?.Value.Length ?? 0)
                    * (Acceptors.Count > 1 ? VoteRepair.ComparedCost : 1);
                return Acceptors.Count * ((span * VoteRepair.RecordCost) + bytes);
            }
        }

        return 0;
    }

    private async Task CompareAsync(
        ShardKey shard, Slot first, int span, (RepairedAcceptor Reader, IReadOnlyList<StoredSlot> Records) read, bool mends,
        CancellationToken stop)
    {
        if (Acceptors.Count == 1)
        {
            // With a single acceptor there is nothing to compare. A missing record of a decided slot counts as damage, since it was the
            // only one.
            if (mends && read.Records.Count == 0)
            {
                repair.FindingsOf(read.Reader).AddDamaged(shard, first);
            }

            return;
        }

        var known = read.Records.Count == span ? VoteDigests.Of(read.Records) : null;
        var digests = await DigestsAsync(shard, first, span, known is null ? null : read.Reader, stop);
        if (mends)
        {
            await MendDifferencesAsync(shard, first, span, known is null ? digests : [known, .. digests], stop);
        }
    }

    private async Task MendDifferencesAsync(ShardKey shard, Slot first, int span, byte[][] digests, CancellationToken stop)
    {
        var parts = VoteDigests.Differences(first, span, digests).ToArray();
        foreach (var part in parts.Where(part => part.Span > 1))
        {
            await MendDifferencesAsync(shard, part.First, part.Span, await DigestsAsync(shard, part.First, part.Span, null, stop), stop);
        }

        foreach (var own in Own)
        {
            await repair.MendAsync(own, parts.Where(part => part.Span == 1).Select(part => (shard, part.First)), areDecided: false, stop);
        }
    }

    /// <summary>Returns a digest of these slots' votes from each acceptor that answers, except <paramref name="but"/>.</summary>
    private async Task<byte[][]> DigestsAsync(ShardKey shard, Slot first, int span, RepairedAcceptor? but, CancellationToken stop)
    {
        var digests = new List<byte[]?>();
        foreach (var acceptor in Acceptors.Where(acceptor => acceptor != but && acceptor.Votes is not null))
        {
            digests.Add(await TryAsync(acceptor, token => acceptor.Votes!.DigestsAsync(shard, first, span, token), stop));
        }

        return [.. digests.OfType<byte[]>()];
    }

    /// <summary>
    /// Calls an acceptor, and returns the default value if the call fails. The failure is not reported here, since the status already names
    /// acceptors that do not answer.
    /// </summary>
    private async Task<T?> TryAsync<T>(RepairedAcceptor acceptor, Func<CancellationToken, ValueTask<T>> ask, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(acceptor.IsOwn ? Timeout.InfiniteTimeSpan : NodeCalls.Timeout, ports.Time);
        using var stopping = stop.Register(limit.Cancel);
        try
        {
            return await ask(limit.Token);
        }
        catch (CorruptRecordException e) when (acceptor.IsOwn)
        {
            repair.FindingsOf(acceptor).Loss ??= e.Message;
            return default;
        }
        catch (Exception e) when (e is StoreException || (e is OperationCanceledException && !stop.IsCancellationRequested))
        {
            return default;
        }
    }

    private static IEnumerable<(ShardKey, Slot)> PlacesOf(ShardKey shard, Slot first, int count) =>
        Enumerable.Range(0, count).Select(i => (shard, new Slot(first.Number + (ulong)i)));

    private void Note(ShardKey shard, CheckNote note)
    {
        _notes[shard] = note;
        _areNotesWritten = false;
    }

    /// <summary>
    /// Saves the progress of the weekly verification of votes. A failure only becomes a warning, because a full disk must not stop the
    /// repair of other acceptors.
    /// </summary>
    public async Task TryWriteNotesAsync()
    {
        try
        {
            if (!_areNotesWritten)
            {
                await ports.Notes.WriteAsync(_notes);
                _areNotesWritten = true;
                _saveFailure = null;
            }
        }
        catch (StoreException e)
        {
            _saveFailure = $"The progress of the weekly check is not saved, so a restart repeats it. {e.Message}";
        }
    }
}
