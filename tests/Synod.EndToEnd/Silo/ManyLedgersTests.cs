using System.Globalization;
using System.Text.RegularExpressions;
using Synod.Azurite;
using Synod.Ledger;
using Xunit.Abstractions;

namespace Synod.Silo.Tests;

/// <summary>The work on tables does not grow with the ledgers that sleep. docs/operate/sizing.md quotes the printed counts.</summary>
/// <remarks>
/// A slow machine repeats polls and retries. So equal requests count once, whatever their times and ballots, and each event is counted
/// together with an idle minute. The list of ledgers is counted apart, and so is the list of silos.
/// </remarks>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Long")]
public sealed partial class ManyLedgersTests(ITestOutputHelper output)
{
    private const int Few = 10;
    private const string Idle = "an idle minute";
    private const string Start = "a start";
    private const string Payment = "a payment";

    [FactIf(Has.Azurite | Has.FakeTime)]
    public async Task Ten_times_the_sleeping_ledgers_cost_at_most_a_tenth_more_requests_and_scanned_rows()
    {
        var runs = await Task.WhenAll(MeasureAsync(Few), MeasureAsync(10 * Few));
        var (few, many) = (runs[0], runs[1]);

        output.WriteLine($"With {Few} | {10 * Few} tenants: all requests, different ones, their scanned rows, and rows of the list");
        foreach (var name in few.Keys)
        {
            var (one, other) = (Sum(few, name), Sum(many, name));
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{name,-28} {one.All,4} | {other.All,4}   {one.Different,4} | {other.Different,4}   {one.Rows,4} | {other.Rows,4}   "
                + $"{one.ListRows,4} | {other.ListRows,4}"));
        }

        Print("The lapse of a sleeping tenant's grant", many[Start], TenantCluster.Lapsing);
        Print("The payment of a sleeping tenant", many[Payment], TenantCluster.Payer);
        Assert.All(few.Keys, name =>
        {
            var (one, other) = (Sum(few, name), Sum(many, name));
            var added = string.Join('\n', Distinct(many, name).Except(Distinct(few, name)));
            Assert.True(other.Different <= 1.1 * one.Different && other.Rows <= 1.1 * one.Rows, $"{name} grows: {added}");
        });

        // A replica follows up to 64 shards one by one, which wakes them. So the comparison alone would let too much pass.
        Assert.DoesNotContain(
            many.Values.SelectMany(requests => requests).Where(request => !IsOfList(request)),
            request => request.Text.Contains("tenant-", StringComparison.Ordinal) || request.ScannedRows >= 10 * Few);
    }

    private static async Task<OrderedDictionary<string, TableRequest[]>> MeasureAsync(int tenants)
    {
        await using var cluster = new TenantCluster(await SharedAzurite.NewTablesAsync());
        var counts = new OrderedDictionary<string, TableRequest[]>();
        await cluster.FillAsync(tenants);
        counts[Start] = await cluster.Counter.CountAsync(cluster.StartAsync);
        counts[Idle] = await cluster.Counter.CountAsync(cluster.IdleAsync);

        // The first backup reads all ledgers, and this run of the replica has two hours to catch up.
        await cluster.BackUpAsync();
        await cluster.RunReplicaAsync();
        counts[Payment] = await cluster.Counter.CountAsync(cluster.PayAsync);
        counts["a backup after that payment"] = await cluster.Counter.CountAsync(cluster.BackUpAsync);
        counts["a replica's start"] = await cluster.Counter.CountAsync(() => cluster.RunReplicaAsync());
        counts["a new and a killed silo"] = await cluster.Counter.CountAsync(cluster.ReplaceAsync);
        return counts;
    }

    private static Cost Sum(OrderedDictionary<string, TableRequest[]> run, string name)
    {
        var different = Distinct(run, name);
        var list = run[name].Where(IsOfList).Distinct();
        return new Cost(run[name].Length, different.Length, different.Sum(one => one.ScannedRows), list.Sum(one => one.ScannedRows));
    }

    private static TableRequest[] Distinct(OrderedDictionary<string, TableRequest[]> run, string name) =>
    [
        .. run[name].Concat(run[Idle])
            .Where(request => !IsOfList(request) && !IsOfSilos(request) && request.Table != "$batch")
            .Select(request => request.Table == "SynodAlarms" ? request with { Text = TimeOrBallot().Replace(request.Text, "#") } : request)
            .OrderByDescending(request => request.ScannedRows)
            .DistinctBy(request => request.Text),
    ];

    private static bool IsOfList(TableRequest request) => request.Text.Contains("_slot_synod_0_", StringComparison.Ordinal);

    private static bool IsOfSilos(TableRequest request) =>
        request.Table == "SynodMembers" || request.Text.Contains("_slot_synod_101_", StringComparison.Ordinal);

    [GeneratedRegex(@"[0-9a-f]{32}|(?<!tenant-\d*)\d+")]
    private static partial Regex TimeOrBallot();

    private void Print(string title, TableRequest[] requests, LedgerName ledger)
    {
        var own = requests.Where(request => request.Text.Contains(ledger.Value, StringComparison.Ordinal)).ToArray();
        var tables = own.CountBy(request => request.Table).Select(table => $"{table.Value} to {table.Key}");
        output.WriteLine($"{title}: {own.Length} requests, {string.Join(", ", tables)}");
    }

    private sealed record Cost(int All, int Different, int Rows, int ListRows);
}
