using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Replicas;

/// <summary>
/// A read replica's work queue of ledgers to check against a source. Each item is a <see cref="HeadHint"/>, a sign that a ledger may have
/// new blocks. The queue merges hints for the same ledger, runs a limited number of checks at once, and retries failed checks. It is
/// thread-safe.
/// </summary>
/// <param name="checkAsync">Checks one hint, and returns false if the check must be retried. It never throws.</param>
/// <param name="time">The clock for pauses.</param>
/// <param name="stop">Once this token is cancelled, no new check begins.</param>
internal sealed class HintQueue(Func<HeadHint, Task<bool>> checkAsync, TimeProvider time, CancellationToken stop)
{
    /// <summary>
    /// Back-pressure: a scan of all ledgers adds more hints (requests to check a ledger for new blocks) only while fewer than this many
    /// hints wait for their first check.
    /// </summary>
    public const int Batch = 1_000;

    /// <summary>
    /// Back-pressure: a scan of all ledgers adds more hints (requests to check a ledger for new blocks) only while fewer than this many
    /// hints wait in total, including failed ones. A full disk makes every check fail, and each failed check may keep a ledger open in
    /// memory.
    /// </summary>
    public const int MaxWaiting = 10 * Batch;

    private const int MaxPauseSeconds = 30;

    private readonly Lock _lock = new();
    private readonly WorkCount _work = new();

    // All guarded by _lock. _fresh and _backlog only give the order, and may contain a ledger that is no longer in _waiting. A ledger whose
    // check is running or has failed is enqueued later, when the check ends or its retry is due.
    private readonly Dictionary<LedgerName, Entry> _waiting = [];
    private readonly Dictionary<LedgerName, Entry> _running = [];
    private readonly Queue<LedgerName> _fresh = [];
    private readonly Queue<LedgerName> _backlog = [];
    private readonly List<(LedgerName Ledger, long FailedAt)> _failed = [];
    private long _added;
    private int _workers;
    private long? _catchingUpSince;

    /// <summary>
    /// The sequence number of the newest hint (a request to check a ledger for new blocks). Pass it to <see cref="HasChecked"/> later, to
    /// learn whether all hints added until now have been checked.
    /// </summary>
    public long Mark => Locked(() => _added);

    public bool HasRoom => Locked(() => _waiting.Count < MaxWaiting && _waiting.Values.Count(entry => entry.Failures == 0) < Batch);

    /// <summary>The ledgers whose checks wait, run or have failed.</summary>
    public LedgerName[] Unchecked => Locked(() => _waiting.Keys.Union(_running.Keys).ToArray());

    /// <summary>
    /// How long the oldest unchecked hint (a request to check a ledger for new blocks) has waited, or how long the caller has been catching
    /// up (see <see cref="SetCatchingUp"/>), whichever is longer; zero if neither applies.
    /// </summary>
    public TimeSpan Age => Locked(() =>
    {
        var oldest = _waiting.Values.Concat(_running.Values).Select(entry => (long?)entry.AddedAt).Append(_catchingUpSince).Min();
        return oldest is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
    });

    /// <summary>
    /// Records whether the caller has overdue hints (requests to check a ledger for new blocks) that it cannot add until the queue has
    /// room. The time spent in that state counts towards <see cref="Age"/>.
    /// </summary>
    public void SetCatchingUp(bool isCatchingUp)
    {
        lock (_lock)
        {
            _catchingUpSince = isCatchingUp ? _catchingUpSince ?? time.GetTimestamp() : null;
        }
    }

    /// <summary>
    /// True if all hints (requests to check a ledger for new blocks) up to a sequence number from <see cref="Mark"/> were checked with
    /// success.
    /// </summary>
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

    /// <summary>Requeues the failed checks whose retry delay has passed. The delay doubles with each failure.</summary>
    public void Retry()
    {
        lock (_lock)
        {
            // Read the clock once for both the loop and the removal. Otherwise a retry that became due between the two would be removed
            // from _failed without being requeued.
            var now = time.GetTimestamp();
            foreach (var (ledger, _) in _failed.Where(failed => IsDue(failed, now)))
            {
                _backlog.Enqueue(ledger);
            }

            _failed.RemoveAll(failed => IsDue(failed, now));
        }

        StartWorkers();
    }

    /// <summary>Waits for the running checks to finish. Call it after the stop token was cancelled.</summary>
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
        // Yield, so that the checks do not run inside the caller. The caller is the loop that polls the source, and must not wait for the
        // disk.
        await Task.Yield();
        while (Take() is { } entry)
        {
            Finish(entry, await checkAsync(entry.Hint));
        }

        _work.End();
    }

    // Returns the next ledger to check for new blocks. If there is none, it returns null and counts the calling worker as ended.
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

/// <summary>
/// A sign that a read replica should check a single-shard ledger against a source: the source has listed the ledger's head (its newest
/// block), or the ledger is new. A hint is unsigned, so it only triggers a check and proves nothing.
/// </summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="Lister">
/// The source whose list of heads caused this hint; null if the cause is that the ledger is new in the ledger list.
/// </param>
/// <param name="Head">The ledger's newest block according to that source's list; null if the list lacks the ledger.</param>
internal sealed record HeadHint(LedgerName Ledger, IBlockSource? Lister, ListedHead? Head)
{
    /// <summary>
    /// True if the ledger has just received a block. Such a hint is checked before the others, and the ledger then stays open, since more
    /// blocks are likely.
    /// </summary>
    public bool IsFresh { get; init; }

    /// <summary>
    /// True if it is suspicious when the source lists a lower height for the ledger than the replica has: the source may have lost blocks.
    /// If false, a lower height is taken to mean only that the source's list is out of date.
    /// </summary>
    public bool DoubtsLower { get; init; }

    /// <summary>
    /// True if a matching height is not enough when the source lists the ledger's newest block without its hash. The source must then prove
    /// its chain.
    /// </summary>
    public bool DoubtsUnhashed { get; init; }

    /// <summary>
    /// True if the source's latest list of newest blocks lacked the ledger, so that <see cref="Head"/> comes from an earlier list.
    /// </summary>
    private bool IsUnlisted { get; init; }

    /// <summary>
    /// Returns true if the replica must compare its chain with the source's checkpoint, even if it already has the listed block.
    /// <paramref name="height"/> is the replica's own height of the ledger.
    /// </summary>
    public bool Doubts(ulong height) => IsUnlisted || (DoubtsLower && Head?.Height < height) || (DoubtsUnhashed && Head?.Hash is null);

    /// <summary>
    /// Merges this hint (a request to check a ledger for new blocks) with an earlier hint for the same ledger. The result has the higher
    /// head, and the flags of both.
    /// </summary>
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
    /// <summary>
    /// Returns the head (newest block) of a ledger's first shard from a source's list of heads; null if the list lacks that shard.
    /// </summary>
    public static ListedHead? In(ShardHeights heads, LedgerName ledger)
    {
        var shard = new ShardKey(ledger, 0);
        return heads.Heights.TryGetValue(shard, out var height)
            ? new ListedHead(height, heads.Hashes.TryGetValue(shard, out var hash) ? hash : null)
            : null;
    }
}
