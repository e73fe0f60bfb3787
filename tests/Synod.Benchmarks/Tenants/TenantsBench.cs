using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Benchmarks;

/// <summary>One run of <c>tenants</c>.</summary>
internal sealed class TenantsBench(TenantsPlan plan, TextWriter output, CancellationToken stop)
{
    private const int Thousand = 1_000;
    private const int CreatedAtOnce = 64;

    // A short time keeps the filling small, and a long one keeps the ledgers in use awake between the rounds.
    private const string WhileFilling = "1s";
    private const string WhileMeasuring = "10m";

    /// <param name="many">The folder of the large store, which may be that of an earlier run.</param>
    /// <param name="few">The folder for a store that has only the ledgers in use.</param>
    public async Task<TenantsResult> RunAsync(string many, string few)
    {
        var creation = await FillAsync(many, plan.Ledgers, output);
        await ListAsync(many);
        await FillAsync(few, plan.InUse, TextWriter.Null);

        var (server, start) = await TenantServer.StartAsync(DataIn(many), WhileMeasuring, stop);
        await using var large = server;
        await output.WriteLineAsync($"start with {Math.Max(plan.Ledgers, plan.Listed):N0} ledgers\n  {start}");
        await using var small = (await TenantServer.StartAsync(DataIn(few), WhileMeasuring, stop)).Server;

        // The first round warms both servers up.
        var rounds = await Rounds.RunAsync(plan.Rounds + 1, [large, small], PayAsync);
        var (among, alone) = (rounds[0].Skip(1).ToArray(), rounds[1].Skip(1).ToArray());
        await output.WriteLineAsync(
            $"payments in {plan.InUse:N0} ledgers\n  among the others: {Summary(among)}\n  alone:            {Summary(alone)}\n"
            + $"  ratio of the rates {Spread.Of(among.Zip(alone, (one, other) => one.PerSecond / other.PerSecond)).ToString("N2")}");

        var (first, second) = (await large.MeasureAsync(() => ReadAsync(large)), await large.MeasureAsync(() => ReadAsync(large)));
        await output.WriteLineAsync($"first and second read of sleeping ledgers\n  {first}\n  {second}");
        await large.StopAsync();
        return new TenantsResult(creation, start, first, second, among, alone);
    }

    private static string DataIn(string folder) => Path.Combine(folder, "data");

    private static string Summary(ServerCost[] rounds) =>
        $"{Spread.Of(rounds.Select(one => one.PerSecond))} a second, {Spread.Of(rounds.Select(one => one.CpuMilliseconds)).ToString("N3")} "
        + $"ms of CPU each, peak {rounds[^1].PeakMiB:N0} MiB";

    private async Task<List<ServerCost>> FillAsync(string folder, int ledgers, TextWriter progress)
    {
        var (note, costs) = (Path.Combine(Directory.CreateDirectory(folder).FullName, "filled"), new List<ServerCost>());
        var filled = File.Exists(note) ? int.Parse(await File.ReadAllTextAsync(note, stop), CultureInfo.InvariantCulture) : 0;
        if (filled >= ledgers)
        {
            return costs;
        }

        await using var server = (await TenantServer.StartAsync(DataIn(folder), WhileFilling, stop)).Server;
        var options = new ParallelOptions { MaxDegreeOfParallelism = CreatedAtOnce, CancellationToken = stop };
        foreach (var tenants in Enumerable.Range(filled, ledgers - filled).Chunk(Thousand))
        {
            costs.Add(await server.MeasureAsync(async () =>
            {
                await Parallel.ForEachAsync(tenants, options, async (tenant, _) => await server.CreateAsync(tenant));
                return tenants.Length;
            }));
            filled += tenants.Length;
            await File.WriteAllTextAsync(note, filled.ToString(CultureInfo.InvariantCulture), CancellationToken.None);
            if (costs.Count <= 2 || filled == ledgers || filled % (10 * Thousand) == 0)
            {
                await progress.WriteLineAsync($"created up to {filled,9:N0}: {costs[^1]}");
            }
        }

        await server.StopAsync();
        return costs;
    }

    // Writes to the ledger list's shard alone. A ledger gets its first block when it is first opened.
    private async Task ListAsync(string folder)
    {
        if (plan.Listed <= plan.Ledgers)
        {
            return;
        }

        await using var store = DirectoryStore.Open(DataIn(folder), null, origin: null);
        await using var ledgers = store.CreateLedgers(
            TimeProvider.System, NullLoggerFactory.Instance, new ShardOptions { SleepAfter = TimeSpan.FromHours(1) });
        await ledgers.StartAsync(stop);
        var directory = ledgers.Shards.First();
        foreach (var tenants in Enumerable.Range(plan.Ledgers, plan.Listed - plan.Ledgers).Chunk(Thousand))
        {
            var results = await directory.SubmitAsync(
                [.. tenants.Select(one => new CreateLedger(TenantServer.NameOf(one), 1))], default, stop);
            if (results.FirstOrDefault(result => result is not CommandResult.Done) is { } refused)
            {
                throw new BenchmarkException($"A ledger cannot be created: {refused}");
            }
        }

        await ledgers.DrainAsync();
    }

    private Task<ServerCost> PayAsync(TenantServer server) => server.MeasureAsync(async () =>
    {
        var (run, begin) = (Guid.NewGuid(), Stopwatch.GetTimestamp());
        var counts = await Task.WhenAll(Enumerable.Range(0, plan.InUse).Select(async tenant =>
        {
            var count = 0L;
            while (Stopwatch.GetElapsedTime(begin) < plan.Duration)
            {
                await server.PayAsync(tenant, $"{run:N}-{++count}");
            }

            return count;
        }));
        return counts.Sum();
    });

    // Ledgers from all parts of the store.
    private async Task<long> ReadAsync(TenantServer server)
    {
        var count = Math.Min(Thousand / 2, plan.Ledgers - plan.InUse);
        for (var i = 0; i < count; i++)
        {
            await server.ReadAsync(plan.InUse + (int)((long)i * (plan.Ledgers - plan.InUse) / count));
        }

        return count;
    }
}
