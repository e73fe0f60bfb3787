namespace Synod.Benchmarks;

/// <summary>The rounds of one build with one load.</summary>
/// <param name="Load">The name of the load.</param>
/// <param name="Build">The number of the build, from 1.</param>
/// <param name="TransactionsPerSecond">The throughput.</param>
/// <param name="Speed">The throughput, divided by that of the first build in the same round.</param>
/// <param name="CpuMicroseconds">Processor time of the server, or of the silo and its emulator, for each transaction.</param>
/// <param name="Cpu">The processor time, divided by that of the first build in the same round.</param>
/// <param name="P50Ms">The median latency of a request.</param>
/// <param name="P99Ms">The latency of a request that 99 of 100 stay below.</param>
internal sealed record VersusRow(
    string Load, int Build, Spread TransactionsPerSecond, Spread Speed, Spread CpuMicroseconds, Spread Cpu, Spread P50Ms, Spread P99Ms)
{
    /// <summary>The rows of a load, from the rounds of each build.</summary>
    public static IEnumerable<VersusRow> Of(string load, IReadOnlyList<IReadOnlyList<LoadMeasurement>> builds) => builds.Select(
        (rounds, i) => new VersusRow(
            load, i + 1,
            Spread.Of(rounds.Select(round => round.PerSecond)),
            Spread.Of(rounds.Zip(builds[0], (round, first) => round.PerSecond / first.PerSecond)),
            Spread.Of(rounds.Select(CpuOf)),
            Spread.Of(rounds.Zip(builds[0], (round, first) => CpuOf(round) / CpuOf(first))),
            Spread.Of(rounds.Select(round => round.Latencies.At(0.5).TotalMilliseconds)),
            Spread.Of(rounds.Select(round => round.Latencies.At(0.99).TotalMilliseconds))));

    private static double CpuOf(LoadMeasurement round) => round.Cpu!.Value.TotalMicroseconds / round.Transactions;
}

/// <summary>Builds under the same loads on the same disk.</summary>
internal sealed record VersusReport(MachineReport Machine, IReadOnlyList<string> Programs, int Rounds, IReadOnlyList<VersusRow> Rows)
{
    /// <summary>Prints it as a Markdown table.</summary>
    public void WriteTo(TextWriter output)
    {
        output.WriteLine($"{Machine}; {Rounds} rounds, median (min..max)");
        foreach (var (i, program) in Programs.Index())
        {
            output.WriteLine($"build {i + 1}: {program}");
        }

        output.WriteLine();
        output.WriteLine("| load | build | transactions/s | times build 1 | processor us | times build 1 | p50 ms | p99 ms |");
        output.WriteLine("|---|---|---|---|---|---|---|---|");
        foreach (var row in Rows)
        {
            output.WriteLine(
                $"| {row.Load} | {row.Build} | {row.TransactionsPerSecond} | {row.Speed.ToString("0.00")} "
                + $"| {row.CpuMicroseconds.ToString("0.0")} | {row.Cpu.ToString("0.00")} | {row.P50Ms.ToString("0.00")} "
                + $"| {row.P99Ms.Median:0.00} |");
        }
    }
}
