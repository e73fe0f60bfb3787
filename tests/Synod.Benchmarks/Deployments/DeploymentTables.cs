using System.Globalization;

namespace Synod.Benchmarks;

/// <summary>The measurements of one deployment, by build and then by round.</summary>
/// <param name="Kind">The deployment.</param>
/// <param name="Loads">Those of each load.</param>
/// <param name="Idle">The CPUs that its processes have used together after the loads; empty if that was not measured.</param>
/// <param name="Silos">The number of silos, if it has any.</param>
internal sealed record DeploymentResult(
    DeploymentKind Kind, IReadOnlyDictionary<LoadKind, IReadOnlyList<IReadOnlyList<LoadMeasurement>>> Loads,
    IReadOnlyList<IReadOnlyList<double>> Idle, int Silos = 3);

/// <summary>Prints Markdown tables with a column for each deployment, and a row for each load.</summary>
internal sealed class DeploymentTables(IReadOnlyList<DeploymentResult> results, TextWriter output)
{
    /// <summary>The tables of the benchmarks page, from all rounds of the only build.</summary>
    public void WriteFigures()
    {
        Write("Per second", builds => Spread.Of(builds[0].Select(round => round.PerSecond)).ToString());
        Write("Latency in ms, median and p99", builds => LoadMeasurement.Of(builds[0]).Latencies is var all
            ? $"{Number(all.At(0.5).TotalMilliseconds)} / {Number(all.At(0.99).TotalMilliseconds)}"
            : "");
        Write("CPU µs per payment", builds => Number(CpuOf(LoadMeasurement.Of(builds[0]))));
        WriteIdle("Idle afterwards, in % of one CPU", idle => Number(100 * idle[0].Average()));
        WriteOfDatabase("PostgreSQL's CPU µs per payment", builds => Number(DatabaseCpuOf(LoadMeasurement.Of(builds[0]))));
    }

    /// <summary>The second build's figures divided by the first one's in each round, as median and range; then the figures.</summary>
    public void WriteRatios()
    {
        Write("Per second, times the other build's", builds => Ratio(builds, round => round.PerSecond));
        Write("CPU time, times the other build's", builds => Ratio(builds, CpuOf));
        WriteIdle("Idle afterwards", idle => $"{Ratio(idle, cpus => cpus)}: "
            + $"{Number(100 * idle[1].Average())} % of a CPU against {Number(100 * idle[0].Average())} %");
        Write("Per second, against the other build", builds => Both(builds, all => all.PerSecond));
        Write("CPU µs per payment, against the other build", builds => Both(builds, CpuOf));
        WriteOfDatabase("PostgreSQL's CPU time, times the other build's", builds => Ratio(builds, DatabaseCpuOf));
        WriteOfDatabase("PostgreSQL's CPU µs per payment, against the other build", builds => Both(builds, DatabaseCpuOf));
    }

    private static double CpuOf(LoadMeasurement round) => round.Cpu!.Value.TotalMicroseconds / round.Transactions;

    private static double DatabaseCpuOf(LoadMeasurement round) => round.DatabaseCpu!.Value.TotalMicroseconds / round.Transactions;

    private static bool HasDatabase(IReadOnlyList<IReadOnlyList<LoadMeasurement>> builds) => builds[0][0].DatabaseCpu is not null;

    private static string Number(double value) => value.ToString(value < 100 ? "N1" : "N0", CultureInfo.InvariantCulture);

    private static string Ratio<T>(IReadOnlyList<IReadOnlyList<T>> builds, Func<T, double> figure) =>
        Spread.Of(builds[1].Zip(builds[0], (own, other) => figure(own) / figure(other))).ToString("0.00");

    private static string Both(IReadOnlyList<IReadOnlyList<LoadMeasurement>> builds, Func<LoadMeasurement, double> figure) =>
        $"{Number(figure(LoadMeasurement.Of(builds[1])))} against {Number(figure(LoadMeasurement.Of(builds[0])))}";

    private static string NameOf(DeploymentResult result) => result.Kind switch
    {
        DeploymentKind.Server => "One server",
        DeploymentKind.Nodes => "Three nodes",
        DeploymentKind.Silos => $"{SilosOf(result)} on Azurite",
        DeploymentKind.Postgres => $"{SilosOf(result)} on PostgreSQL",
        DeploymentKind.GuardedPostgres => $"{SilosOf(result)} on PostgreSQL, with keys and tracing",
        DeploymentKind.OwnSilos => $"{SilosOf(result)} of an application, on PostgreSQL",
        _ => $"{SilosOf(result)} on the stand-in for Azure",
    };

    private static string SilosOf(DeploymentResult result) => result.Silos == 3 ? "Three silos" : $"{result.Silos} silos";

    private void Write(string title, Func<IReadOnlyList<IReadOnlyList<LoadMeasurement>>, string> cell)
    {
        output.WriteLine();
        WriteRow(title, NameOf);
        output.WriteLine(string.Concat(Enumerable.Repeat("|---", results.Count + 1)) + "|");
        foreach (var load in results.SelectMany(result => result.Loads.Keys).Distinct().Order())
        {
            WriteRow(PaymentLoad.Of(load).Name, result => result.Loads.TryGetValue(load, out var builds) ? cell(builds) : "");
        }
    }

    private void WriteOfDatabase(string title, Func<IReadOnlyList<IReadOnlyList<LoadMeasurement>>, string> cell)
    {
        if (results.SelectMany(result => result.Loads.Values).Any(HasDatabase))
        {
            Write(title, builds => HasDatabase(builds) ? cell(builds) : "");
        }
    }

    private void WriteIdle(string name, Func<IReadOnlyList<IReadOnlyList<double>>, string> cell)
    {
        if (results.Any(result => result.Idle.Count > 0))
        {
            WriteRow(name, result => cell(result.Idle));
        }
    }

    private void WriteRow(string name, Func<DeploymentResult, string> cell) =>
        output.WriteLine($"| {name} | {string.Join(" | ", results.Select(cell))} |");
}
