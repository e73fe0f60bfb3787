using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <content>
/// The scrub (weekly verification of stored votes) of sleeping ledgers. It reads their votes without waking them. Once a week, the process
/// that leads the ledger list scans the heights that all ledgers stored when they fell asleep, a page at a time. A ledger that falls asleep
/// during its scrub stays on the work list until that scrub has ended.
/// </content>
internal sealed partial class Scrub
{
    // The weekly scan takes on no more sleeping ledgers while this many are not fully verified. No ledger can finish while an acceptor is
    // down, so memory would otherwise grow with the number of ledgers.
    private const int MaxUnfinished = 10_000;

    private static readonly TimeSpan WalkPause = TimeSpan.FromMinutes(1);

    // Used by the repair loop only. _asleep has the heights of the sleeping ledgers whose votes are still being verified. _awake has the
    // shards that were awake in the last round and are able to fall asleep.
    private readonly Dictionary<ShardKey, ulong> _asleep = [];
    private Shard[] _awake = [];
    private WalkNote? _walk;
    private long? _walkFailedAt;
    private string? _walkFailure;

    /// <summary>
    /// Adds the sleeping ledgers whose votes are still being verified to <paramref name="heights"/>, the chains that this round works on.
    /// It forgets the progress of the other sleeping ledgers.
    /// </summary>
    public async Task AddSleepingAsync(Dictionary<ShardKey, ulong> heights, CancellationToken stop)
    {
        foreach (var shard in _awake.Where(shard => shard.Sleep!.HasFallenAsleep))
        {
            _asleep[shard.Key] = shard.Status.Height;
        }

        // Also keep the shards that are in the middle of falling asleep. This process no longer lists them as led, but they are not asleep
        // yet.
        Shard[] awake = [.. led().Where(shard => shard.Sleep is not null && heights.ContainsKey(shard.Key))];
        _awake = [.. awake.Union(_awake.Where(shard => shard.Sleep is { IsClosed: true, HasFallenAsleep: false } && !shard.HasEnded))];
        foreach (var shard in awake.Where(shard => !_notes.ContainsKey(shard.Key)))
        {
            // Treat a newly woken ledger's existing votes as checked, and leave them to the weekly scan. Otherwise each waking would read
            // the whole chain.
            var before = (await shard.Recovered).Height;
            var whole = Own.ToDictionary(own => own.Number, _ => before);
            Note(shard.Key, new CheckNote(ports.Time.GetUtcNow(), before, before + SlotsAbove, whole));
        }

        var ledgerList = led().FirstOrDefault(shard => shard.Key == ShardKey.Directory);
        await WalkAsync(ledgerList, stop);
        var deletions = ledgerList?.Deletions;
        foreach (var (shard, height) in _asleep.ToArray())
        {
            var isDeleted = deletions?.GetValueOrDefault(shard.Ledger)?.IsDeleted == true;
            if (isDeleted || IsFinished(shard) || !heights.TryAdd(shard, height))
            {
                _asleep.Remove(shard);
            }
        }

        ForgetOthers([.. heights.Keys, .. _awake.Select(shard => shard.Key)]);
    }

    private bool IsFinished(ShardKey shard) =>
        _notes.TryGetValue(shard, out var note) && !IsUnderWay(note) && !Own.Any(own => LacksVotes(own, note));

    private bool LacksVotes(RepairedAcceptor own, CheckNote note) =>
        Acceptors.Count > 1 && note.Whole.GetValueOrDefault(own.Number) < note.Last;

    private void ForgetOthers(HashSet<ShardKey> kept)
    {
        foreach (var shard in _notes.Keys.Where(shard => !kept.Contains(shard)).ToArray())
        {
            _areNotesWritten &= !_notes.Remove(shard);
        }

        _urgent.IntersectWith(kept);
        Array.ForEach([.. _searched.Keys.Where(search => !kept.Contains(search.Shard))], search => _searched.Remove(search));
    }

    /// <summary>
    /// Loads the next page of sleeping ledgers to verify, once each ledger of the last page has been verified and searched for missing
    /// votes.
    /// </summary>
    private async Task WalkAsync(Shard? ledgerList, CancellationToken stop)
    {
        if (ledgerList is null)
        {
            // Another process runs the scan. Drop the cached progress, so that it is reloaded if this process becomes responsible again.
            _walk = null;
            _walkFailure = null;
            return;
        }

        if (!Own.Any() || _asleep.Count >= MaxUnfinished || _asleep.Keys.Any(IsBusy)
            || (_walkFailedAt is { } since && ports.Time.GetElapsedTime(since) < WalkPause))
        {
            return;
        }

        try
        {
            await LoadNextPageAsync(new StoreAlarms(ports.Store!, StoreAlarms.ListTimeout, ports.Time), stop);
            _walkFailedAt = null;
            _walkFailure = null;
        }
        catch (NoQuorumException e)
        {
            _walkFailedAt = ports.Time.GetTimestamp();
            _walkFailure = $"The weekly check does not reach the sleeping ledgers. {e.Message}";
        }

        bool IsBusy(ShardKey shard) => !_notes.TryGetValue(shard, out var note) || IsUnderWay(note)
            || Own.Any(own => LacksVotes(own, note) && !_searched.ContainsKey((own.Number, shard)));
    }

    private async Task LoadNextPageAsync(StoreAlarms rows, CancellationToken stop)
    {
        var now = ports.Time.GetUtcNow();
        _walk ??= await rows.ReadNoteAsync<WalkNote>(WalkNote.Name, stop) ?? new WalkNote(now, After: null, IsDone: false);
        if (_walk.IsDone && (now - _walk.Began).Duration() < CheckPeriod)
        {
            return;
        }

        // The saved position is the start of the page that is loaded now. So a page counts as done only after it has been checked.
        var walk = _walk.IsDone ? new WalkNote(now, After: null, IsDone: false) : _walk;
        var page = await rows.ReadHeadsAsync(LedgerName.TryParse(walk.After, out var after) ? after : null, stop);
        walk = walk with { IsDone = page.Length == 0 };
        await rows.WriteNoteAsync(WalkNote.Name, walk, stop);
        _walk = walk with { After = page.LastOrDefault()?.Ledger.Value };
        foreach (var (ledger, height, _) in page)
        {
            _asleep[new ShardKey(ledger, 0)] = height;
            Note(new ShardKey(ledger, 0), new CheckNote(now, height, 0, new Dictionary<int, ulong>()));
        }
    }

    /// <summary>
    /// The progress of the weekly scan of sleeping ledgers. It is saved in the store, since a silo often restarts with an empty disk.
    /// </summary>
    /// <param name="Began">When the scan began.</param>
    /// <param name="After">The name of the last ledger that was checked; null for none.</param>
    /// <param name="IsDone">True if the scan has reached the last ledger.</param>
    private sealed record WalkNote(DateTimeOffset Began, string? After, bool IsDone)
    {
        public const string Name = "check";
    }
}
