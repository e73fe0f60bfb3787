namespace Synod.Benchmarks;

/// <summary>A measurement, without the warm-up.</summary>
/// <param name="Transactions">How many were created.</param>
/// <param name="Took">The time from the first request to the last answer.</param>
/// <param name="Latencies">The latencies of requests.</param>
internal sealed record LoadMeasurement(long Transactions, TimeSpan Took, LatencyHistogram Latencies)
{
    public double PerSecond => Transactions / Took.TotalSeconds;

    /// <summary>How many of them were between shards.</summary>
    public long CrossShard { get; init; }

    /// <summary>The latencies of the sums that were read meanwhile; null if there was no such reader.</summary>
    public LatencyHistogram? Sums { get; init; }

    /// <summary>Processor time of the target; null if it is not known.</summary>
    public TimeSpan? Cpu { get; init; }

    /// <summary>Processor time of the target's database, which is not part of <see cref="Cpu"/>; null if it has none.</summary>
    public TimeSpan? DatabaseCpu { get; init; }

    /// <summary>Both times, for a target whose processor time is known.</summary>
    public CpuTimes CpuTimes
    {
        get => new(Cpu.GetValueOrDefault(), DatabaseCpu);
        init => (Cpu, DatabaseCpu) = (value.Synod, value.Database);
    }

    /// <summary>Processor time of this process, which includes an in-process target.</summary>
    public TimeSpan ClientCpu { get; init; }

    /// <summary>The target's resident memory at the end, in bytes; null if it is not known.</summary>
    public long? Memory { get; init; }

    /// <summary>The target's peak resident memory since its start, in bytes; null if it is not known.</summary>
    public long? PeakMemory { get; init; }

    /// <summary>
    /// The size of the store's files at the end, divided by all transactions with those of the warm-up; null if it is not known.
    /// </summary>
    public double? DiskBytesPerTransaction { get; init; }

    /// <summary>The time from a restart of the target's process to its first answer; null if it was not measured.</summary>
    public TimeSpan? Restart { get; init; }

    /// <summary>The parts that were measured separately; empty for such a part.</summary>
    public IReadOnlyList<LoadMeasurement> Laps { get; init; } = [];

    /// <summary>Combines laps into one measurement, without the time between them.</summary>
    public static LoadMeasurement Of(IReadOnlyList<LoadMeasurement> laps)
    {
        var latencies = new LatencyHistogram();
        LatencyHistogram? sums = null;
        foreach (var lap in laps)
        {
            latencies.Add(lap.Latencies);
            if (lap.Sums is not null)
            {
                (sums ??= new()).Add(lap.Sums);
            }
        }

        return new(laps.Sum(lap => lap.Transactions), Sum(laps, lap => lap.Took)!.Value, latencies)
        {
            CrossShard = laps.Sum(lap => lap.CrossShard),
            Sums = sums,
            Cpu = Sum(laps, lap => lap.Cpu),
            DatabaseCpu = Sum(laps, lap => lap.DatabaseCpu),
            ClientCpu = Sum(laps, lap => lap.ClientCpu)!.Value,
            Memory = laps[^1].Memory,
            PeakMemory = laps[^1].PeakMemory,
            Laps = laps,
        };
    }

    private static TimeSpan? Sum(IEnumerable<LoadMeasurement> laps, Func<LoadMeasurement, TimeSpan?> of) =>
        laps.Aggregate((TimeSpan?)TimeSpan.Zero, (sum, lap) => sum + of(lap));
}
