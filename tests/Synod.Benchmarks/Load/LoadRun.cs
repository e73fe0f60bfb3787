namespace Synod.Benchmarks;

/// <summary>Sends a load to a target and measures it.</summary>
/// <param name="target">The target, with a fresh store.</param>
/// <param name="plan">The load.</param>
internal sealed class LoadRun(ILoadTarget target, LoadPlan plan)
{
    /// <summary>Opens the accounts, warms up, measures, checks the books and stops the target.</summary>
    /// <exception cref="BenchmarkException">
    /// A transaction was refused, or the accounts' totals do not match the accepted transactions.
    /// </exception>
    public async Task<LoadMeasurement> RunAsync(CancellationToken cancellationToken)
    {
        await target.PrepareAsync(cancellationToken);
        return await MeasureAsync(cancellationToken);
    }

    /// <summary>The same for accounts that are open already.</summary>
    public async Task<LoadMeasurement> MeasureAsync(CancellationToken cancellationToken)
    {
        var (created, laps) = await SendAsync(cancellationToken);
        if (laps.Exists(lap => lap.Transactions == 0))
        {
            throw new BenchmarkException("Nothing is left to measure after the warm-up, or in one of the laps.");
        }

        var bytes = await target.StopAsync();
        return LoadMeasurement.Of(laps) with { DiskBytesPerTransaction = (double?)bytes / created };
    }

    private async Task<(long Created, List<LoadMeasurement> Laps)> SendAsync(CancellationToken cancellationToken)
    {
        using var session = new LoadSession(target, plan);
        var share = plan.WarmUpPercent / 100.0;
        await session.SendAsync((long)(plan.Transactions * share ?? long.MaxValue), plan.Duration * share, cancellationToken);

        var (warmUp, laps) = (session.Next, new List<LoadMeasurement>());
        for (var lap = 1; lap <= plan.Laps; lap++)
        {
            laps.Add(await session.SendAsync(EndOf(lap, warmUp), plan.Duration * (1 - share), cancellationToken));
        }

        await session.CheckAsync(cancellationToken);
        return (session.Tally.Created, laps);
    }

    private long EndOf(int lap, long warmUp) =>
        plan.Transactions is { } all ? warmUp + (long)((Int128)(all - warmUp) * lap / plan.Laps) : long.MaxValue;
}
