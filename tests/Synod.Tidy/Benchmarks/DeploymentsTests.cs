namespace Synod.Benchmarks.Tests;

public class DeploymentsTests
{
    [Theory]
    [InlineData("dotnet_jit_compilation_time_seconds_total 1.5\n")]
    [InlineData("# TYPE dotnet_jit_compilation_time_seconds_total counter\ndotnet_jit_compilation_time_seconds_total{a=\"b c\"} 1.5 17\n")]
    public void The_compilers_time_is_read_from_the_metrics(string metrics) =>
        Assert.Equal(TimeSpan.FromSeconds(1.5), BenchDeployment.CompilerTimeIn(metrics));

    [Fact]
    public void A_process_without_that_metric_is_not_taken_for_warm() =>
        Assert.Throws<BenchmarkException>(() => BenchDeployment.CompilerTimeIn("dotnet_gc_collections_total 3\n"));

    [Fact]
    public void A_ratio_is_that_of_each_pair_and_a_load_that_a_deployment_lacks_has_an_empty_cell()
    {
        using var output = new StringWriter();
        DeploymentResult[] results =
        [
            Result(DeploymentKind.Server, LoadKind.One, other: [100, 200, 400], own: [300, 200, 800]),
            Result(DeploymentKind.Nodes, LoadKind.Forwarded, other: [100], own: [50]),
        ];

        new DeploymentTables(results, output).WriteRatios();

        var lines = output.ToString().Split(Environment.NewLine);
        Assert.Equal("| 1 connection | 2.00 (1.00..3.00) |  |", lines[3]);
        Assert.Equal("| 64 connections, through another process |  | 0.50 (0.50..0.50) |", lines[4]);
        Assert.Equal("| 1 connection | 0.50 (0.33..1.00) |  |", lines[8]);
        Assert.StartsWith("| Idle afterwards | 0.25 (0.25..0.25): 10.0 % of a CPU against 40.0 % |", lines[10], StringComparison.Ordinal);
        Assert.Equal("| 1 connection | 433 against 233 |  |", lines[14]);
        Assert.Equal("| 1 connection | 2,308 against 4,286 |  |", lines[19]);
    }

    [Fact]
    public void A_rate_is_the_median_of_the_rounds_with_their_range()
    {
        using var output = new StringWriter();
        var tables = new DeploymentTables([Result(DeploymentKind.Server, LoadKind.One, [900, 100, 200], [1, 1, 1])], output);

        tables.WriteFigures();

        Assert.Contains("| 1 connection | 200 (100..900) |", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Tables_have_no_idle_row_if_that_was_not_measured()
    {
        using var output = new StringWriter();
        var tables = new DeploymentTables([Result(DeploymentKind.Server, LoadKind.One, [100], [50]) with { Idle = [] }], output);

        tables.WriteRatios();

        Assert.Contains("| 1 connection | 50.0 against 100 |", output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("Idle", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_databases_time_has_tables_of_its_own_with_empty_cells_for_a_deployment_without_one()
    {
        using var output = new StringWriter();
        var round = RoundsOf([100])[0];
        LoadMeasurement[][] builds =
        [
            [round with { CpuTimes = new(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(4)) }],
            [round with { CpuTimes = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)) }],
        ];
        var server = Result(DeploymentKind.Server, LoadKind.One, [100], [100]) with { Idle = [] };
        var loads = new Dictionary<LoadKind, IReadOnlyList<IReadOnlyList<LoadMeasurement>>> { [LoadKind.One] = builds };

        new DeploymentTables([server, new(DeploymentKind.Postgres, loads, [])], output).WriteRatios();

        var rows = output.ToString().Split(Environment.NewLine).Where(line => line.StartsWith("| 1 ", StringComparison.Ordinal)).ToArray();
        Assert.Equal("| 1 connection | 1.00 (1.00..1.00) | 0.50 (0.50..0.50) |", rows[1]);
        Assert.Equal(["| 1 connection |  | 0.25 (0.25..0.25) |", "| 1 connection |  | 10,000 against 40,000 |"], rows[4..]);
    }

    [Theory]
    [InlineData("--env takes NAME=VALUE", "--env", "DOTNET_gcConcurrent")]
    [InlineData("--settle is over 0", "--settle", "0")]
    [InlineData("None of --loads runs on it", "--on", "Server", "--loads", "GrainTenants", "AppTenants")]
    public async Task Options_that_measure_nothing_are_refused(string refusal, params string[] options)
    {
        using var errors = new StringWriter();

        Assert.NotEqual(0, await BenchmarkProgram.RunAsync(["deployments", .. options], TextWriter.Null, errors));
        Assert.Contains(refusal, errors.ToString(), StringComparison.Ordinal);
    }

    private static DeploymentResult Result(DeploymentKind kind, LoadKind load, long[] other, long[] own) => new(
        kind, new Dictionary<LoadKind, IReadOnlyList<IReadOnlyList<LoadMeasurement>>> { [load] = [RoundsOf(other), RoundsOf(own)] },
        [[0.4], [0.1]]);

    private static LoadMeasurement[] RoundsOf(long[] payments) =>
        [.. payments.Select(count => new LoadMeasurement(count, TimeSpan.FromSeconds(1), new()) { Cpu = TimeSpan.FromSeconds(1) })];
}
