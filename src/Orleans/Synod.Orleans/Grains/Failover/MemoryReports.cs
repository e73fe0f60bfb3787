using System.Collections.Concurrent;

namespace Synod.Grains;

/// <summary>Keeps the latest memory report of each other silo. The reports arrive with heartbeats.</summary>
internal sealed class MemoryReports(TimeProvider time)
{
    // A report expires after this time, or it could stay in force after its silo has recovered: a silo that does not exchange regular
    // heartbeats with this one reports only while its memory is tight.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, (MemoryReport Report, long At)> _reports = new();

    public void Note(MemoryReport? report)
    {
        if (report is not null)
        {
            _reports[report.Silo] = (report, time.GetTimestamp());
        }
    }

    public MemoryReport? Find(SiloAddress? silo) =>
        silo is not null && _reports.TryGetValue(silo.ToParsableString(), out var last) && time.GetElapsedTime(last.At) < Lifetime
            ? last.Report
            : null;

    /// <summary>Keeps the reports of the given silos, and drops those of silos that have left the cluster.</summary>
    public void KeepOnly(IEnumerable<string> silos)
    {
        foreach (var silo in _reports.Keys.Except(silos))
        {
            _reports.TryRemove(silo, out _);
        }
    }
}
