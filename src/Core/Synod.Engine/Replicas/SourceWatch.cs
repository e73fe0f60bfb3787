using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Ports;

namespace Synod.Engine.Replicas;

/// <summary>
/// Saves a read replica with many shards from long-polling each shard (docs/internals/replicas.md, "Many shards"). It polls one source for
/// the list of shard heights ("heads"), and wakes the replication loops of the shards that have new blocks. The list is unsigned, but only
/// decides when a shard is fetched. So a false list can delay a block, and do no other harm.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphore is used.")]
internal sealed class SourceWatch(IBlockSource source, TimeProvider time)
{
    /// <summary>How many shards are fetched or compared at once. It also bounds the pages that wait in memory for the disk.</summary>
    public const int MaxAtOnce = 16;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // Each poll reaches back this much further, because a block gets its timestamp before it is committed, and from its leader's clock. The
    // periodic list of all shards' heights finds the blocks that were delayed by more.
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan FullListPeriod = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<ShardKey, (ulong Height, TaskCompletionSource Woken)> _sleeping = new();
    private readonly SemaphoreSlim _permits = new(MaxAtOnce);
    private volatile bool _isOn;
    private volatile string? _problem;
    private long _answeredAt = time.GetTimestamp();
    private long _now;
    private int _outages;

    /// <summary>
    /// True if this object polls the source on behalf of all shards. While it is false, each shard long-polls for itself: before
    /// <see cref="RunAsync"/> is called, and if the source cannot list its heads.
    /// </summary>
    public bool IsOn => _isOn;

    /// <summary>The source's time in its last response with shard heights; null before the first response.</summary>
    public Timestamp? Now => Volatile.Read(ref _now) is > 0 and var now ? new Timestamp(now) : null;

    /// <summary>How many requests for the source's list of shard heights have failed.</summary>
    public int Outages => Volatile.Read(ref _outages);

    /// <summary>Why the last request for the source's list of shard heights has failed; null if it succeeded.</summary>
    public string? Problem => _problem;

    /// <summary>The local monotonic timestamp at which the source last listed its shards' heights.</summary>
    public long AnsweredAt => Volatile.Read(ref _answeredAt);

    /// <summary>Polls until it is stopped.</summary>
    /// <param name="answered">
    /// Called with each list of heads before any shard is woken, or with null if the source cannot list its heads.
    /// </param>
    /// <param name="stop">Stops the polling.</param>
    public async Task RunAsync(Action<ShardHeights?> answered, CancellationToken stop)
    {
        _isOn = true;
        try
        {
            while (true)
            {
                await PollAsync(answered, stop);
                await Task.Delay(_isOn ? Period : FullListPeriod, time, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The read replica ends, or the source was dropped.
        }
    }

    /// <summary>
    /// Waits until the source may have a block of a shard after the given height. Returns at once unless <see cref="IsOn"/>.
    /// </summary>
    /// <exception cref="SourceException">The source has stopped answering.</exception>
    public async Task UntilGrownAsync(ShardKey shard, ulong height, CancellationToken stop)
    {
        var woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _sleeping[shard] = (height, woken);
        try
        {
            if (_isOn)
            {
                await woken.StayOnScheduler().WaitAsync(stop);
            }
        }
        finally
        {
            _sleeping.TryRemove(shard, out _);
        }

        ThrowIfFailing();
    }

    /// <summary>
    /// Waits for a permit to send requests to the source, of which there are <see cref="MaxAtOnce"/>. Dispose of the result to release the
    /// permit. Returns null, without any limit, unless <see cref="IsOn"/>.
    /// </summary>
    /// <exception cref="SourceException">The source has stopped answering, and the request would only time out.</exception>
    public async ValueTask<IDisposable?> TakeTurnAsync(CancellationToken stop)
    {
        if (!_isOn)
        {
            return null;
        }

        // The cancellation token is not passed, because the wait would then continue on the thread pool instead of the caller's scheduler.
        await _permits.WaitAsync(CancellationToken.None);
        try
        {
            stop.ThrowIfCancellationRequested();
            ThrowIfFailing();
            return new Turn(_permits);
        }
        catch
        {
            _permits.Release();
            throw;
        }
    }

    /// <summary>
    /// Wakes the waiting replication loop of each shard for which the source lists a greater height than the replica has.
    /// </summary>
    /// <param name="heads">The heights that the source has listed.</param>
    /// <param name="isWhole">
    /// True if <paramref name="heads"/> should contain every shard. A missing shard is then woken too, so that its own request finds out
    /// what is wrong.
    /// </param>
    public void WakeBehind(ShardHeights heads, bool isWhole) =>
        Wake((shard, own) => heads.Heights.TryGetValue(shard, out var height) ? height > own : isWhole);

    /// <summary>
    /// Polls the recently changed heads (the shards' newest blocks) each second, until a request fails or the source lists no heads. Unless
    /// the source's ledgers sleep, it also reads all heads once a minute.
    /// </summary>
    private async Task PollAsync(Action<ShardHeights?> answered, CancellationToken stop)
    {
        // The first request only finds out whether the source's ledgers sleep. It asks for changes since the end of time, so its response
        // lists no shard. If the ledgers sleep, this loop never reads the heights of all shards, and SourceChanges finds the blocks that
        // these polls miss.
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
                if (!heads.Sleeps && (allReadAt is not { } at || time.GetElapsedTime(at) >= FullListPeriod))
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

    // Shards are woken in sorted order, because the dictionary's order differs between processes, and simulation runs must be
    // deterministic.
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
