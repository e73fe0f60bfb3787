using Orleans.Configuration;

namespace Synod.Silo;

/// <summary>The reports of its load that each silo sends to all others, by default every second.</summary>
internal static class LoadReports
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    /// <summary>Sends them seldom. Only Orleans' own placement reads them, and it places no shard.</summary>
    public static void ReportLoadSeldom(this ISiloBuilder silo) =>
        silo.Configure<DeploymentLoadPublisherOptions>(load => load.DeploymentLoadPublisherRefreshTime = Period);
}
