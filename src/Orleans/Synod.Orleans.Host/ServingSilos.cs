namespace Synod.Silo;

/// <summary>Tells a silo that has not started whether the cluster serves without it, so that it has time for a warm-up.</summary>
internal static class ServingSilos
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WatchPeriod = TimeSpan.FromSeconds(1);

    // By so much a sign of life may be late.
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(2);

    /// <summary>True if another silo is active, and on nodes a majority is. False if that cannot be found out now.</summary>
    /// <param name="silo">The silo's services.</param>
    public static Task<bool> CanWaitAsync(IServiceProvider silo, IClusterKind kind, CancellationToken cancellationToken) =>
        TryAsync(OpenAndAskAsync(silo, kind, cancellationToken), cancellationToken);

    /// <summary>After <see cref="CanWaitAsync"/>, asks again each second. It ends when the cluster no longer serves.</summary>
    public static async Task UntilNeededAsync(IServiceProvider silo, IClusterKind kind, CancellationToken cancellationToken)
    {
        // One miss may be a slow answer: the warm-up keeps this process busy.
        using var timer = new PeriodicTimer(WatchPeriod);
        var misses = 0;
        while (misses < 2)
        {
            await timer.WaitForNextTickAsync(cancellationToken);
            misses = await TryAsync(AskAsync(silo, kind, cancellationToken), cancellationToken) ? 0 : misses + 1;
        }
    }

    /// <summary>Counts the active silos at other addresses whose last sign of life is not overdue.</summary>
    public static int Count(IEnumerable<MembershipEntry> silos, SiloAddress here, DateTime now) => silos
        .Where(silo => silo.Status == SiloStatus.Active && !silo.SiloAddress.Endpoint.Equals(here.Endpoint))
        .Where(silo => !IsOverdue(silo, now))
        .DistinctBy(silo => silo.SiloAddress.Endpoint).Count();

    /// <summary>True if a silo has missed a sign of life.</summary>
    public static bool IsOverdue(MembershipEntry silo, DateTime now) => now - silo.IAmAliveTime > LivenessPeriod.Of(silo.SiloName) + Slack;

    private static async Task<bool> TryAsync(Task<bool> question, CancellationToken cancellationToken)
    {
        try
        {
            return await question.WaitAsync(Timeout, cancellationToken);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The start reads the list again, and reports a lasting fault.
            return false;
        }
    }

    private static async Task<bool> OpenAndAskAsync(IServiceProvider silo, IClusterKind kind, CancellationToken cancellationToken)
    {
        await silo.GetRequiredService<IMembershipTable>().InitializeMembershipTableAsync(tryInitTableVersion: true, cancellationToken);
        return await AskAsync(silo, kind, cancellationToken);
    }

    private static async Task<bool> AskAsync(IServiceProvider silo, IClusterKind kind, CancellationToken cancellationToken)
    {
        var table = await silo.GetRequiredService<IMembershipTable>().ReadAllAsync(cancellationToken);
        var here = silo.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        var others = Count(table.Members.Select(row => row.Item1), here, DateTime.UtcNow);
        return await kind.ServesWithAsync(others, cancellationToken);
    }
}
