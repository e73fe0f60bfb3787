using System.Diagnostics;

namespace Synod.Benchmarks;

/// <summary>The open connections of a load, which send it in parts. Each part continues with the transaction after the last one.</summary>
/// <param name="target">The target, with its accounts opened.</param>
/// <param name="plan">The load.</param>
/// <param name="application">Makes the load in place of connections, in parts that have a duration; null for connections.</param>
internal sealed class LoadSession(ILoadTarget target, LoadPlan plan, ApplicationLoad? application = null) : IDisposable
{
    private readonly ILoadConnection[] _connections =
        application is null ? [.. Enumerable.Range(0, plan.Connections).Select(_ => target.Connect())] : [];

    private TotalsSum _before;

    /// <summary>One past the last transaction that was sent.</summary>
    public long Next { get; set; }

    /// <summary>How many of the connections send the next part.</summary>
    public int Callers { get; set; } = plan.Connections;

    /// <summary>The outcomes of all parts.</summary>
    public Tally Tally { get; private set; }

    /// <summary>Sends and measures a part.</summary>
    /// <param name="end">The number after its last transaction, unless the time is over before.</param>
    /// <param name="duration">The time after which nothing is sent; null for no limit.</param>
    /// <param name="cancellationToken">Ends the part.</param>
    public async Task<LoadMeasurement> SendAsync(long end, TimeSpan? duration, CancellationToken cancellationToken)
    {
        var first = Next;
        var phase = application?.Begin(first, duration!.Value) ?? new LoadPhase(plan, _connections[..Callers], first, end, duration);
        var (usage, own) = (target.Usage(), Usage.Own());
        var started = Stopwatch.GetTimestamp();
        var sending = phase.RunAsync(cancellationToken);
        var summing = plan.Sums ? Task.Run(() => ReadSumsAsync(sending, cancellationToken), cancellationToken) : null;
        await sending;
        var took = Stopwatch.GetElapsedTime(started);
        var (usageAfter, ownAfter) = (target.Usage(), Usage.Own());
        (Next, Tally) = (phase.Next, Tally + phase.Tally);
        return new LoadMeasurement(phase.Tally.Created, took, phase.Latencies)
        {
            CrossShard = CrossShardBelow(Next) - CrossShardBelow(first),
            Sums = summing is null ? null : await summing,
            Cpu = usageAfter?.Cpu - usage?.Cpu,
            ClientCpu = ownAfter.Cpu - own.Cpu,
            Memory = usageAfter?.Memory,
            PeakMemory = usageAfter?.PeakMemory,
        };
    }

    /// <summary>Opens the connections anew. A server closes those that have been idle for two minutes.</summary>
    public void Reconnect()
    {
        for (var i = 0; i < _connections.Length; i++)
        {
            _connections[i].Dispose();
            _connections[i] = target.Connect();
        }
    }

    /// <summary>Leaves the parts so far out of the check. Cold processes may fail over under a load.</summary>
    public async Task ForgetAsync(CancellationToken cancellationToken) =>
        (Tally, _before) = (default, await target.SumTotalsAsync(cancellationToken));

    /// <summary>Checks that the target did the work that it acknowledged.</summary>
    /// <exception cref="BenchmarkException">
    /// A transaction was refused, or the accounts' totals do not match the accepted transactions.
    /// </exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (Tally.Refused > 0)
        {
            throw new BenchmarkException($"{Tally.Refused} transactions were not created. The first: {Tally.Example}");
        }

        var (amount, after) = (Tally.Amount, await target.SumTotalsAsync(cancellationToken));
        var sums = new TotalsSum(after.Debits - _before.Debits, after.Credits - _before.Credits);
        if (sums.Debits != amount || sums.Credits != amount)
        {
            throw new BenchmarkException(
                $"The accepted amounts sum to {amount}, but the accounts have debits of {sums.Debits} and credits of {sums.Credits}.");
        }
    }

    public void Dispose()
    {
        foreach (var connection in _connections)
        {
            connection.Dispose();
        }
    }

    /// <summary>Asks for sums, one after the other, until the load is sent.</summary>
    /// <returns>Their latencies.</returns>
    private async Task<LatencyHistogram> ReadSumsAsync(Task sending, CancellationToken cancellationToken)
    {
        var source = target as ISumsTarget ?? throw new BenchmarkException($"The target {target.Name} has no sums.", ExitCode.Usage);
        var latencies = new LatencyHistogram();
        while (!sending.IsCompleted)
        {
            var started = Stopwatch.GetTimestamp();
            await source.ReadSumsAsync(cancellationToken);
            latencies.Add(Stopwatch.GetElapsedTime(started));
        }

        return latencies;
    }

    private long CrossShardBelow(long number) => (long)(number * plan.CrossShardPercent / 100);
}
