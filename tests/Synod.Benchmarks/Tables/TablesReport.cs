namespace Synod.Benchmarks;

/// <summary>Prints Markdown tables with a column for each build, and the ratios of two builds round by round.</summary>
internal sealed class TablesReport(TextWriter output)
{
    public void WriteFresh(IReadOnlyList<IReadOnlyList<TablesRound>> builds)
    {
        WriteHead("A fresh silo's first payments", builds.Count);
        WriteRow("CPU seconds", builds, round => round.Load.Cpu!.Value.TotalSeconds, "0.0");
        WriteRow("Seconds", builds, round => round.Load.Took.TotalSeconds, "0.0");
    }

    public void WriteWarm(IReadOnlyList<IReadOnlyList<TablesRound>> builds)
    {
        WriteHead("A warm silo", builds.Count);
        WriteRow("Payments a second", builds, round => round.Load.PerSecond, "N0");
        WriteRow("CPU µs per payment", builds, round => round.Load.Cpu!.Value.TotalMicroseconds / round.Load.Transactions, "N0");
        WriteRow("Allocated kB per payment", builds, round => round.Work.AllocatedBytes / 1_000 / round.Load.Transactions, "0.0");
        WriteRow("Storage requests per payment", builds, round => (double)round.Work.Requests / round.Load.Transactions, "0.00");
        WriteRow("The compiler's share of the time", builds, round => round.Work.Compiler / round.Load.Took, "0.00");
    }

    public void WriteBursts(IReadOnlyList<IReadOnlyList<Burst>> builds)
    {
        WriteHead("A burst", builds.Count);
        WriteRow("Payments a second, in the first two seconds", builds, burst => burst.First.Load.PerSecond, "N0");
        WriteRow("Payments a second, later", builds, burst => burst.Steady.Load.PerSecond, "N0");
        WriteRow("The first rate, of the later one", builds, burst => burst.First.Load.PerSecond / burst.Steady.Load.PerSecond, "0.00");
        WriteRow("Connections opened in those seconds", builds, burst => burst.First.Work.Connections, "N0");
    }

    private void WriteHead(string title, int builds)
    {
        output.WriteLine();
        output.WriteLine(builds == 1 ? $"| {title} | Median (range) |" : $"| {title} | The other build | This build | Ratio |");
        output.WriteLine(builds == 1 ? "|---|---|" : "|---|---|---|---|");
    }

    private void WriteRow<T>(string name, IReadOnlyList<IReadOnlyList<T>> builds, Func<T, double> figure, string format)
    {
        var cells = builds.Select(rounds => Spread.Of(rounds.Select(figure)).ToString(format)).ToList();
        if (builds is [var others, var owns])
        {
            cells.Add(Spread.Of(owns.Zip(others, (own, other) => figure(own) / figure(other))).ToString("0.00"));
        }

        output.WriteLine($"| {name} | {string.Join(" | ", cells)} |");
    }
}
