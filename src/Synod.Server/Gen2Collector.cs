using System.Runtime;

namespace Synod.Server;

/// <summary>
/// Triggers collections of the old generation. In a ledger that generation holds large, long-lived tables, and occasionally a block that
/// waited for the disk. By itself the collector lets it grow by four fifths between collections. Collecting earlier is cheap: it runs
/// concurrently and takes milliseconds, since the tables are few objects.
/// It gains on the memory of a server with many accounts that takes batches.
/// </summary>
internal sealed class Gen2Collector : BackgroundService
{
    private const int MaxPercent = 7;

    // Less garbage is not worth a collection: without this threshold, throughput was 6 % lower.
    private const long MinBytes = 8 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (GCSettings.LatencyMode == GCLatencyMode.Batch)
        {
            // Without concurrent collection (DOTNET_gcConcurrent=0), each collection would pause the whole process.
            return;
        }

        try
        {
            await CollectAsync(stoppingToken);
        }
        catch (OperationCanceledException)
        {
            // The host logs the exception of a service that ends before the host was asked to stop.
        }
    }

    private static async Task CollectAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval);
        var collections = 0;
        var alive = 0L;
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var old = GC.GetGCMemoryInfo(GCKind.Any).GenerationInfo[GC.MaxGeneration];
            var used = old.SizeAfterBytes - old.FragmentationAfterBytes;

            // If usage fell without a new collection, the last collection was still running at the previous measurement.
            var count = GC.CollectionCount(GC.MaxGeneration);
            alive = count == collections ? Math.Min(alive, used) : used;
            collections = count;
            if (used - alive > Math.Max(MinBytes, alive * MaxPercent / 100))
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
            }
        }
    }
}
