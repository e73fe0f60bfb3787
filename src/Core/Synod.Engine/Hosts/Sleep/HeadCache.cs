using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>
/// Caches the heads (newest blocks) of all ledgers, for readers that ask for changes from further back than the store's records of changes
/// reach. Such readers ask each second, so they share one read of all stored heads. The more heads there are, the longer a read is reused.
/// A result carries the time of the cached read, so a reader that next asks for changes since that time misses nothing.
/// </summary>
internal sealed class HeadCache
{
    // A read of all ledgers' newest blocks is reused for so long that, on average, at most this many rows a second are read. That is a
    // tenth of what one partition of Azure tables can serve.
    private const double RowsPerSecond = 200;
    private const double MaxSeconds = 300;

    private readonly Lock _lock = new();

    // Guarded by _lock, as is the dictionary of heads inside it.
    private Task<Copy>? _copy;

    /// <summary>
    /// Returns the cached heads (newest blocks) of all ledgers, updated with the newer heads that awake shards have reported since the
    /// cached read.
    /// </summary>
    /// <param name="recent">The awake shards.</param>
    /// <param name="readAllAsync">Reads all heads anew.</param>
    /// <param name="time">The clock that measures the age of a read.</param>
    public async Task<ShardHeads> ReadAsync(ShardHeads recent, Func<Task<ShardHeads>> readAllAsync, TimeProvider time)
    {
        Task<Copy> reading;
        lock (_lock)
        {
            DropIfStale(time);
            _copy ??= CopyAsync(readAllAsync, time);
            reading = _copy;
        }

        var copy = await reading;
        lock (_lock)
        {
            copy.Raise(recent.Led);
            return recent with { Now = copy.Now, Led = [.. copy.Heads.Values] };
        }
    }

    /// <summary>Frees the cached heads if they have expired, or if their read has failed.</summary>
    public void DropIfStale(TimeProvider time)
    {
        lock (_lock)
        {
            if (_copy is { IsCompleted: true } && !(_copy.IsCompletedSuccessfully && _copy.Result.IsFresh(time)))
            {
                _copy = null;
            }
        }
    }

    private static async Task<Copy> CopyAsync(Func<Task<ShardHeads>> readAllAsync, TimeProvider time)
    {
        // The read may do all of its work synchronously, and the caller holds the lock.
        await Task.Yield();
        var all = await readAllAsync();
        var copy = new Copy(all.Now, time.GetTimestamp());
        copy.Raise(all.Led);
        return copy;
    }

    private sealed record Copy(Timestamp Now, long EndedAt)
    {
        public Dictionary<ShardKey, LedShard> Heads { get; } = [];

        public bool IsFresh(TimeProvider time) =>
            time.GetElapsedTime(EndedAt).TotalSeconds < Math.Clamp(Heads.Count / RowsPerSecond, 1, MaxSeconds);

        public void Raise(IEnumerable<LedShard> heads)
        {
            foreach (var head in heads.Where(head => !Heads.TryGetValue(head.Key, out var known) || known.Height <= head.Height))
            {
                Heads[head.Key] = head;
            }
        }
    }
}
