namespace Synod.Runtime;

/// <content>
/// The weekly check of sleeping ledgers. It reads the votes up to the stored heads, and wakes nothing. The directory's leader walks
/// through the heads once a week, a page at a time. A ledger that falls asleep is kept until its check has ended.
/// </content>
internal sealed partial class Scrub
{
    // While an acceptor is away, no ledger is finished. The walk then waits, so that memory does not grow with the ledgers.
    private const int MaxUnfinished = 10_000;

    private static readonly TimeSpan WalkPause = TimeSpan.FromMinutes(1);

    // Used by the loop only: the heights of the sleeping ledgers with unfinished work, and the shards of the last round that may sleep.
    private readonly Dictionary<ShardKey, ulong> _asleep = [];
    private Shard[] _awake = [];
    private WalkNote? _walk;
    private long? _walkFailedAt;
    private string? _unwalked;

    /// <summary>Adds the sleeping ledgers that have work to the heights of a round, and drops all that is kept about the others.</summary>
    public async Task AddSleepingAsync(Dictionary<ShardKey, ulong> heights, CancellationToken stop)
    {
        foreach (var shard in _awake.Where(shard => shard.Sleep!.HasFallenAsleep))
        {
            _asleep[shard.Key] = shard.Status.Height;
        }

        // A shard that is falling asleep is not led any more, and not asleep yet.
        Shard[] awake = [.. led().Where(shard => shard.Sleep is not null && heights.ContainsKey(shard.Key))];
        _awake = [.. awake.Union(_awake.Where(shard => shard.Sleep is { IsClosed: true, HasFallenAsleep: false } && !shard.HasEnded))];
        foreach (var shard in awake.Where(shard => !_notes.ContainsKey(shard.Key)))
        {
            // The walk checks its older votes. Otherwise each waking would read the whole chain.
            var before = (await shard.Recovered).Height;
            var whole = Own.ToDictionary(own => own.Number, _ => before);
            Note(shard.Key, new CheckNote(ports.Time.GetUtcNow(), before, before + SlotsAbove, whole));
        }

        var directory = led().FirstOrDefault(shard => shard.Key == ShardKey.Directory);
        await WalkAsync(directory, stop);
        var deletions = directory?.Deletions;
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

    /// <summary>Begins the next page of heads, once each ledger of the last one has been checked and searched for gaps.</summary>
    private async Task WalkAsync(Shard? directory, CancellationToken stop)
    {
        if (directory is null)
        {
            // Another process walks, and this one reads the progress anew if it leads again.
            _walk = null;
            _unwalked = null;
            return;
        }

        if (!Own.Any() || _asleep.Count >= MaxUnfinished || _asleep.Keys.Any(IsBusy)
            || (_walkFailedAt is { } since && ports.Time.GetElapsedTime(since) < WalkPause))
        {
            return;
        }

        try
        {
            await TurnPageAsync(new StoreAlarms(ports.Store!, StoreAlarms.ListTimeout, ports.Time), stop);
            _walkFailedAt = null;
            _unwalked = null;
        }
        catch (NoQuorumException e)
        {
            _walkFailedAt = ports.Time.GetTimestamp();
            _unwalked = $"The weekly check does not reach the sleeping ledgers. {e.Message}";
        }

        bool IsBusy(ShardKey shard) => !_notes.TryGetValue(shard, out var note) || IsUnderWay(note)
            || Own.Any(own => LacksVotes(own, note) && !_searched.ContainsKey((own.Number, shard)));
    }

    private async Task TurnPageAsync(StoreAlarms rows, CancellationToken stop)
    {
        var now = ports.Time.GetUtcNow();
        _walk ??= await rows.ReadNoteAsync<WalkNote>(WalkNote.Name, stop) ?? new WalkNote(now, After: null, IsDone: false);
        if (_walk.IsDone && (now - _walk.Began).Duration() < CheckPeriod)
        {
            return;
        }

        // The progress is written a page late, when that page is checked.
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

    /// <summary>The progress of the walk. It is kept in the store, since a silo's disk is often new.</summary>
    /// <param name="Began">When the walk began.</param>
    /// <param name="After">The last name that it has checked; null for none.</param>
    /// <param name="IsDone">True if it has reached the end.</param>
    private sealed record WalkNote(DateTimeOffset Began, string? After, bool IsDone)
    {
        public const string Name = "check";
    }
}
