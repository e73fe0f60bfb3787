using System.Diagnostics;

namespace Synod.Benchmarks;

/// <summary>
/// A part of a load, sent by all connections. It ends when all requests are answered. In an open loop, requests are due at fixed
/// times, whether or not the target keeps up. Latency counts from the time when a request is due, so a pause of the target delays
/// all requests that are due in it.
/// </summary>
/// <param name="plan">The load.</param>
/// <param name="connections">The connections.</param>
/// <param name="first">The number of the first transaction.</param>
/// <param name="end">The number after the last transaction, unless the time is over before.</param>
/// <param name="duration">The time after which nothing is sent; null for no limit.</param>
internal sealed class LoadPhase(
    LoadPlan plan, IReadOnlyList<ILoadConnection> connections, long first, long end, TimeSpan? duration) : ILoadPhase
{
    private static readonly TimeSpan TimerStep = TimeSpan.FromMilliseconds(1);
    private readonly Lock _lock = new();
    private long _sent;
    private long _started;

    public long Next => first + _sent;

    public LatencyHistogram Latencies { get; } = new();

    public Tally Tally { get; private set; }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _started = Stopwatch.GetTimestamp();
        var loops = connections.Select(connection => Task.Run(
            async () =>
            {
                try
                {
                    await LoopAsync(connection, failed.Token);
                }
                catch
                {
                    // Stops the other connections.
                    await failed.CancelAsync();
                    throw;
                }
            },
            CancellationToken.None)).ToArray();
        await Task.WhenAll(loops);
    }

    private async Task LoopAsync(ILoadConnection connection, CancellationToken cancellationToken)
    {
        var latencies = new LatencyHistogram();
        var tally = default(Tally);
        while (Take() is { Count: > 0 } part)
        {
            connection.Make(part.First, part.Count);
            await UntilAsync(part.Due, cancellationToken);
            var begin = plan.Rate is null ? Elapsed : part.Due;
            await connection.SendAsync(cancellationToken);
            latencies.Add(Elapsed - begin);
            tally += connection.Check();
        }

        lock (_lock)
        {
            Latencies.Add(latencies);
            Tally += tally;
        }
    }

    private TimeSpan Elapsed => Stopwatch.GetElapsedTime(_started);

    private (long First, int Count, TimeSpan Due) Take()
    {
        lock (_lock)
        {
            var due = plan.Rate is { } rate ? TimeSpan.FromSeconds(_sent / plan.Batch / rate) : Elapsed;
            var count = due >= duration ? 0 : (int)Math.Clamp(end - Next, 0, plan.Batch);
            _sent += count;
            return (Next - count, count, due);
        }
    }

    // Timers are exact to a millisecond. Their delay counts as latency, so that the report never shows too little.
    private async Task UntilAsync(TimeSpan due, CancellationToken cancellationToken)
    {
        if (due - Elapsed is { Ticks: > 0 } wait)
        {
            using var timer = new PeriodicTimer(wait > TimerStep ? wait : TimerStep);
            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }
}
