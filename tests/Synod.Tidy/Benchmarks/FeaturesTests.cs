using Synod.Benchmarks.Features;

namespace Synod.Benchmarks.Tests;

public class FeaturesTests
{
    [Fact]
    public void Each_operation_of_the_API_has_a_row() => Assert.Empty(ApiOperation.FindUntimed(Feature.All));

    [Fact]
    public void An_operation_without_a_row_is_found() =>
        Assert.Equal(["GetChart"], ApiOperation.FindUntimed(Feature.All.Where(row => row.Operation != "GetChart")));

    [Fact]
    public void Each_row_requests_the_operation_that_it_names()
    {
        var operations = ApiOperation.ReadAll().ToDictionary(operation => operation.Id);
        var turn = new Turn(service: null, new FeatureBooks(shards: 1, size: 1, seed: 1), number: 0);

        var wrong = Feature.All.Where(row => row.Has(Way.Http) && !operations[row.Operation!].Matches(row.Http!(turn)));

        Assert.Empty(wrong.Select(row => row.Name));
    }

    [Fact]
    public void Rows_have_distinct_names() => Assert.Distinct(Feature.All.Select(row => row.Name));

    [Fact]
    public void The_report_begins_with_rows_that_grow_faster_than_their_results_and_then_has_the_costliest()
    {
        using var output = new StringWriter();
        FeatureReport.Write(
            output,
            [
                .. Cells(new("noise"), 0.1, 0.9),
                .. Cells(new("large result") { Grows = true }, 50, 500),
                .. Cells(new("scan"), 3, 30),
                .. Cells(new("new"), 0, 0).Select(cell => cell with { Failure = "404" }),
            ]);

        var lines = output.ToString().Split(Environment.NewLine);
        Assert.Equal(
            ["! scan", "  large result", "  noise"],
            lines.Where(line => line.Contains(" Http ", StringComparison.Ordinal)).Select(line => line[..20].TrimEnd()));
        Assert.Contains("This build cannot do 'new' (Http): 404", lines);
    }

    private static FeatureCell[] Cells(Feature row, double usualMs, double largeMs) =>
    [
        new(row, Way.Http, Shards: 1, Size: 1) { Cost = new FeatureCost(TimeSpan.FromMilliseconds(usualMs), TimeSpan.Zero) },
        new(row, Way.Http, Shards: 1, Size: 10) { Cost = new FeatureCost(TimeSpan.FromMilliseconds(largeMs), TimeSpan.Zero) },
    ];
}
