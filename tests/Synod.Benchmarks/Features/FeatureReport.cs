using System.Globalization;

namespace Synod.Benchmarks.Features;

/// <summary>The CPU time of one call.</summary>
internal readonly record struct FeatureCost(TimeSpan Service, TimeSpan Caller);

/// <summary>A row in one way, on one number of shards and at one size.</summary>
internal sealed record FeatureCell(Feature Feature, Way Way, int Shards, int Size)
{
    public FeatureCost Cost { get; init; }

    /// <summary>Why it was not measured; null if it was.</summary>
    public string? Failure { get; init; }
}

/// <summary>Prints the measurements, worst first.</summary>
internal static class FeatureReport
{
    public const int LargeSize = 10;

    // A line is marked if it costs this many times what its result explains, and the excess is more than the noise.
    private const double Tolerance = 2.5;
    private const double NoiseMs = 2;
    private const int NameWidth = 62;
    private const int FailureWidth = 200;

    public static void Write(TextWriter output, IEnumerable<FeatureCell> cells)
    {
        var lines = cells.GroupBy(cell => (cell.Feature, cell.Way), (key, all) => new Line(key.Feature, key.Way, [.. all])).ToList();
        var measured = lines.Where(line => line.Failure is null).ToLookup(line => line.Way == Way.Cli);
        output.WriteLine("CPU ms of one call, at the usual size and at ten times that. Growth is that of silo and caller together.");
        output.WriteLine("'!' marks a line that grows faster than its result. Such lines come first, and then the costliest.");
        WriteTable(output, "Calls", measured[false]);
        WriteTable(output, "Commands, whose own time includes their start", measured[true]);
        output.WriteLine();
        foreach (var line in lines.Where(line => line.Failure is not null))
        {
            var reason = line.Failure!.ReplaceLineEndings(" ");
            output.WriteLine($"This build cannot do '{line.Feature.Name}' ({line.Way}): {reason[..Math.Min(reason.Length, FailureWidth)]}");
        }
    }

    private static void WriteTable(TextWriter output, string title, IEnumerable<Line> lines)
    {
        var columns = $" |{"silo",9}{"10x",9}{"caller",8}{"10x",8}{"growth",7}";
        output.WriteLine();
        output.WriteLine($"{title,-(NameWidth + 15)} | {"One shard",-40} | Four shards");
        output.WriteLine($"  {"Row",-NameWidth}{"Way",-7}Result{columns}{columns}");
        foreach (var line in lines.OrderByDescending(line => line.Excess).ThenByDescending(line => line.MostMs))
        {
            var mark = line.Excess > 0 ? '!' : ' ';
            var figures = string.Concat(line.Pairs.Select(Figures));
            var skipped = line.Cells[0].Shards == 1 ? "" : " |".PadRight(columns.Length);
            output.WriteLine($"{mark} {line.Feature.Name,-NameWidth}{line.Way,-7}{line.ResultGrowth,5}x{skipped}{figures}");
        }
    }

    private static string Figures((FeatureCost Usual, FeatureCost Large) pair) => string.Create(
        CultureInfo.InvariantCulture,
        $" |{pair.Usual.Service.TotalMilliseconds,9:F2}{pair.Large.Service.TotalMilliseconds,9:F2}" +
        $"{pair.Usual.Caller.TotalMilliseconds,8:F1}{pair.Large.Caller.TotalMilliseconds,8:F1}" +
        $"{TotalMs(pair.Large) / TotalMs(pair.Usual),7:F1}");

    private static double TotalMs(FeatureCost cost) => (cost.Service + cost.Caller).TotalMilliseconds;

    private sealed record Line(Feature Feature, Way Way, FeatureCell[] Cells)
    {
        public string? Failure => Cells.Select(cell => cell.Failure).FirstOrDefault(failure => failure is not null);

        public int ResultGrowth => Feature.Grows ? LargeSize : 1;

        /// <summary>The costs at both sizes, for each number of shards.</summary>
        public IEnumerable<(FeatureCost Usual, FeatureCost Large)> Pairs => Cells.GroupBy(cell => cell.Shards)
            .Select(sizes => (sizes.Single(cell => cell.Size == 1).Cost, sizes.Single(cell => cell.Size == LargeSize).Cost));

        public double MostMs => Cells.Max(cell => TotalMs(cell.Cost));

        /// <summary>The most milliseconds that the result's growth does not explain; 0 if all are within the tolerance.</summary>
        public double Excess => Pairs.Max(pair => ExcessOf(TotalMs(pair.Usual), TotalMs(pair.Large)));

        private double ExcessOf(double usual, double large)
        {
            var explained = usual * ResultGrowth;
            return large > explained * Tolerance && large > explained + NoiseMs ? large - explained : 0;
        }
    }
}
