using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Synod.Runtime;

/// <summary>
/// Polls the heads of one source for a read replica of many shards, and wakes those that have grown (docs/operate/followers.md, "Many
/// ledgers"). Heads only decide when a shard is fetched, so a false one can delay a block, and nothing else.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphore is used.")]
internal sealed class SourceWatch(IBlockSource source, TimeProvider time)
{
    /// <summary>How many shards are fetched or compared at once. It also bounds the pages that wait in memory for the disk.</summary>
    public const int MaxAtOnce = 16;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // A block has its time before it is chosen, and from the clock of its leader. The list of all heads finds blocks that took longer.
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PeriodOfAll = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<ShardKey, (ulong Height, TaskCompletionSource Woken)> _sleeping = new();
    private readonly SemaphoreSlim _turns = new(MaxAtOnce);
    private volatile bool _isOn;
    private volatile string? _problem;
    private long _answeredAt = time.GetTimestamp();
    private long _now;
    private int _outages;

    /// <summary>False while shards poll for themselves: before <see cref="RunAsync"/>, and if the source lists no heads.</summary>
    public bool IsOn => _isOn;

    /// <summary>The source's clock in its last list; null before the first.</summary>
    public Timestamp? Now => Volatile.Read(ref _now) is > 0 and var now ? new Timestamp(now) : null;

    /// <summary>How many requests for heads have failed.</summary>
    public int Outages => Volatile.Read(ref _outages);

    /// <summary>Why the last request for heads has failed; null if it has not.</summary>
    public string? Problem => _problem;

    /// <summary>The clock's timestamp when the source last listed its heads.</summary>
    public long AnsweredAt => Volatile.Read(ref _answeredAt);

    /// <summary>Polls until it is stopped.</summary>
    /// <param name="answered">Gets each list before any shard is woken; null if the source lists no heads.</param>
    /// <param name="stop">Ends it.</param>
    public async Task RunAsync(Action<ShardHeights?> answered, CancellationToken stop)
    {
        _isOn = true;
        try
        {
            while (true)
            {
                await PollAsync(answered, stop);
                await Task.Delay(_isOn ? Period : PeriodOfAll, time, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The read replica ends, or the source was dropped.
        }
    }

    /// <summary>Waits until it is worth asking for the block after a height.</summary>
    /// <exception cref="SourceException">The source has stopped answering.</exception>
    public async Task UntilGrownAsync(ShardKey shard, ulong height, CancellationToken stop)
    {
        var woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _sleeping[shard] = (height, woken);
        try
        {
            await (_isOn ? woken.StayOnScheduler().WaitAsync(stop) : Task.CompletedTask);
        }
        finally
        {
            _sleeping.TryRemove(shard, out _);
        }

        ThrowIfFailing();
    }

    /// <summary>Waits for one of the <see cref="MaxAtOnce"/> turns; null unless <see cref="IsOn"/>.</summary>
    /// <exception cref="SourceException">The source has stopped answering, and the request would only time out.</exception>
    public async ValueTask<IDisposable?> TakeTurnAsync(CancellationToken stop)
    {
        if (!_isOn)
        {
            return null;
        }

        // Without the token, which would continue on the thread pool and not on the caller's scheduler.
        await _turns.WaitAsync(CancellationToken.None);
        try
        {
            stop.ThrowIfCancellationRequested();
            ThrowIfFailing();
            return new Turn(_turns);
        }
        catch
        {
            _turns.Release();
            throw;
        }
    }

    /// <summary>Wakes the shards that are behind a list.</summary>
    /// <param name="heads">The list.</param>
    /// <param name="isWhole">True if it should have them all. A missing shard then asks for itself, and finds out what is wrong.</param>
    public void WakeBehind(ShardHeights heads, bool isWhole) =>
        Wake((shard, own) => heads.Heights.TryGetValue(shard, out var height) ? height > own : isWhole);

    /// <summary>Reads the heads that have changed until that fails, and all heads each minute unless ledgers sleep.</summary>
    private async Task PollAsync(Action<ShardHeights?> answered, CancellationToken stop)
    {
        // The first list is empty, and says whether ledgers sleep. If so, a SourceChanges finds the blocks that these lists miss.
        Timestamp? since = Timestamp.Max;
        long? allReadAt = null;
        try
        {
            while (await source.ReadHeadsAsync(since, stop) is { } heads)
            {
                Volatile.Write(ref _now, heads.Now.Microseconds);
                answered(heads);
                _isOn = true;
                _problem = null;
                Volatile.Write(ref _answeredAt, time.GetTimestamp());
                WakeBehind(heads, isWhole: since is null);
                if (!heads.Sleeps && (allReadAt is not { } at || time.GetElapsedTime(at) >= PeriodOfAll))
                {
                    allReadAt = time.GetTimestamp();
                    since = null;
                    continue;
                }

                since = new Timestamp(Math.Max(0, heads.Now.Microseconds - (long)Overlap.TotalMicroseconds));
                await Task.Delay(Period, time, stop);
            }

            _isOn = false;
            _problem = null;
            answered(null);
        }
        catch (SourceException e)
        {
            _problem = _isOn ? e.Message : null;
        }

        Interlocked.Increment(ref _outages);
        Wake((_, _) => true);
    }

    // In a fixed order, since that of the dictionary differs between processes, and a simulation must repeat.
    private void Wake(Func<ShardKey, ulong, bool> isDue)
    {
        foreach (var (_, sleeper) in _sleeping.Where(one => isDue(one.Key, one.Value.Height))
            .OrderBy(one => one.Key.ToString(), StringComparer.Ordinal))
        {
            sleeper.Woken.TrySetResult();
        }
    }

    private void ThrowIfFailing()
    {
        if (_problem is { } problem)
        {
            throw new SourceException(problem);
        }
    }

    private sealed class Turn(SemaphoreSlim turns) : IDisposable
    {
        private SemaphoreSlim? _held = turns;

        public void Dispose() => Interlocked.Exchange(ref _held, null)?.Release();
    }
}
