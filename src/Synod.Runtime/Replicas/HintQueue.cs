using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// The hints that a read replica has not checked yet: at most one for each ledger, and a limited number at a time. A check that fails is
/// repeated. Any thread may use it.
/// </summary>
/// <param name="checkAsync">Returns false if it must be repeated. It never throws.</param>
/// <param name="time">The clock for pauses.</param>
/// <param name="stop">No check begins after it.</param>
internal sealed class HintQueue(Func<HeadHint, Task<bool>> checkAsync, TimeProvider time, CancellationToken stop)
{
    /// <summary>A pass over all ledgers goes on while fewer hints than these wait for their first check.</summary>
    public const int Batch = 1_000;

    /// <summary>The same for all hints that wait, failed ones included. A full disk fails them all, and a copy may stay open.</summary>
    public const int MaxWaiting = 10 * Batch;

    private const int MaxPauseSeconds = 30;

    private readonly Lock _lock = new();
    private readonly WorkCount _work = new();

    // All guarded by _lock. A name in a line may be waiting no more. One that is running or has failed is put in a line later.
    private readonly Dictionary<LedgerName, Entry> _waiting = [];
    private readonly Dictionary<LedgerName, Entry> _running = [];
    private readonly Queue<LedgerName> _fresh = [];
    private readonly Queue<LedgerName> _backlog = [];
    private readonly List<(LedgerName Ledger, long FailedAt)> _failed = [];
    private long _added;
    private int _workers;
    private long? _catchingUpSince;

    /// <summary>Identifies the hints that were added so far, for <see cref="HasChecked"/>.</summary>
    public long Mark => Locked(() => _added);

    public bool HasRoom => Locked(() => _waiting.Count < MaxWaiting && _waiting.Values.Count(entry => entry.Failures == 0) < Batch);

    /// <summary>The ledgers whose checks wait, run or have failed.</summary>
    public LedgerName[] Unchecked => Locked(() => _waiting.Keys.Union(_running.Keys).ToArray());

    /// <summary>The age of the oldest unchecked hint, or of the catching up if that is older; zero without either.</summary>
    public TimeSpan Age => Locked(() =>
    {
        var oldest = _waiting.Values.Concat(_running.Values).Select(entry => (long?)entry.AddedAt).Append(_catchingUpSince).Min();
        return oldest is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
    });

    /// <summary>Says whether the caller holds back overdue hints until there is room. They count towards the <see cref="Age"/>.</summary>
    public void SetCatchingUp(bool isCatchingUp)
    {
        lock (_lock)
        {
            _catchingUpSince = isCatchingUp ? _catchingUpSince ?? time.GetTimestamp() : null;
        }
    }

    /// <summary>True if all hints up to a <see cref="Mark"/> were checked with success.</summary>
    public bool HasChecked(long mark) => Locked(() => _waiting.Values.Concat(_running.Values).All(entry => entry.Number > mark));

    public void Add(IEnumerable<HeadHint> hints)
    {
        lock (_lock)
        {
            var now = time.GetTimestamp();
            foreach (var hint in hints)
            {
                var known = _waiting.GetValueOrDefault(hint.Ledger);
                _waiting[hint.Ledger] = known is null ? new Entry(hint, ++_added, now, 0) : known with { Hint = hint.After(known.Hint) };
                if (known is null || (known is { Failures: 0, Hint.IsFresh: false } && hint.IsFresh))
                {
                    (hint.IsFresh ? _fresh : _backlog).Enqueue(hint.Ledger);
                }
            }
        }

        StartWorkers();
    }

    /// <summary>Repeats the failed checks whose pause is over. It doubles with each failure.</summary>
    public void Retry()
    {
        lock (_lock)
        {
            // One reading for both passes: a hint that fell due between them would be in no line.
            var now = time.GetTimestamp();
            foreach (var (ledger, _) in _failed.Where(failed => IsDue(failed, now)))
            {
                _backlog.Enqueue(ledger);
            }

            _failed.RemoveAll(failed => IsDue(failed, now));
        }

        StartWorkers();
    }

    /// <summary>Waits for the running checks, after the stop.</summary>
    public Task EndAsync() => _work.WhenIdleAsync();

    private bool IsDue((LedgerName Ledger, long FailedAt) failed, long now) => !_waiting.TryGetValue(failed.Ledger, out var entry)
        || time.GetElapsedTime(failed.FailedAt, now).TotalSeconds >= Math.Min(Math.Pow(2, entry.Failures - 2), MaxPauseSeconds);

    private void StartWorkers()
    {
        int count;
        lock (_lock)
        {
            count = stop.IsCancellationRequested ? 0 : Math.Min(SourceWatch.MaxAtOnce - _workers, _fresh.Count + _backlog.Count);
            _workers += count;
        }

        for (var i = 0; i < count; i++)
        {
            _work.Begin();
            _ = WorkAsync();
        }
    }

    private async Task WorkAsync()
    {
        // The caller polls the heads, and must not wait for a disk.
        await Task.Yield();
        while (Take() is { } entry)
        {
            Finish(entry, await checkAsync(entry.Hint));
        }

        _work.End();
    }

    // Null ends the worker.
    private Entry? Take()
    {
        lock (_lock)
        {
            while (!stop.IsCancellationRequested && (_fresh.TryDequeue(out var ledger) || _backlog.TryDequeue(out ledger)))
            {
                if (!_running.ContainsKey(ledger) && _waiting.Remove(ledger, out var entry))
                {
                    _running.Add(ledger, entry);
                    return entry;
                }
            }

            _workers--;
            return null;
        }
    }

    private void Finish(Entry entry, bool hasSucceeded)
    {
        lock (_lock)
        {
            var ledger = entry.Hint.Ledger;
            var next = _waiting.GetValueOrDefault(ledger);
            _running.Remove(ledger);
            if (!hasSucceeded)
            {
                _waiting[ledger] = entry with { Hint = next?.Hint.After(entry.Hint) ?? entry.Hint, Failures = entry.Failures + 1 };
                _failed.Add((ledger, time.GetTimestamp()));
            }
            else if (next is not null)
            {
                _fresh.Enqueue(ledger);
            }
        }
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_lock)
        {
            return read();
        }
    }

    private sealed record Entry(HeadHint Hint, long Number, long AddedAt, int Failures);
}

/// <summary>A reason to look at the copy of a ledger of one shard.</summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="Lister">The source whose list gave the reason; null for a ledger that is new in the directory.</param>
/// <param name="Head">The head in that list; null if the list lacks the ledger.</param>
internal sealed record HeadHint(LedgerName Ledger, IBlockSource? Lister, ListedHead? Head)
{
    /// <summary>True for a ledger that has just grown. It goes before the others, and its copy stays open for the next block.</summary>
    public bool IsFresh { get; init; }

    /// <summary>True if a head below the copy's may mean that the source has lost blocks, and not only that the list is old.</summary>
    public bool DoubtsLower { get; init; }

    /// <summary>True if a head without a hash is not enough.</summary>
    public bool DoubtsUnhashed { get; init; }

    /// <summary>True if the head is from an earlier list, and a later one lacks the ledger.</summary>
    private bool IsUnlisted { get; init; }

    /// <summary>True if the source must prove its chain, even if a copy of this height has the listed block.</summary>
    public bool Doubts(ulong height) => IsUnlisted || (DoubtsLower && Head?.Height < height) || (DoubtsUnhashed && Head?.Hash is null);

    /// <summary>This hint, standing also for an earlier one.</summary>
    public HeadHint After(HeadHint earlier) => this with
    {
        Head = Head is null || earlier.Head?.Height > Head.Height ? earlier.Head : Head,
        IsUnlisted = IsUnlisted || Head is null,
        IsFresh = IsFresh || earlier.IsFresh,
        DoubtsLower = DoubtsLower || earlier.DoubtsLower,
        DoubtsUnhashed = DoubtsUnhashed || earlier.DoubtsUnhashed,
    };
}

/// <summary>A shard's newest block as a source lists it.</summary>
internal sealed record ListedHead(ulong Height, Hash256? Hash)
{
    /// <summary>The head of a ledger's first shard in a list; null if it is not there.</summary>
    public static ListedHead? In(ShardHeights heads, LedgerName ledger)
    {
        var shard = new ShardKey(ledger, 0);
        return heads.Heights.TryGetValue(shard, out var height)
            ? new ListedHead(height, heads.Hashes.TryGetValue(shard, out var hash) ? hash : null)
            : null;
    }
}
