using System.CommandLine;
using Synod.OverloadApp;

namespace Synod.Benchmarks;

/// <summary><c>overload</c>: offers three silos more payments than they can serve.</summary>
internal static class OverloadCommand
{
    // The heap of a silo of Azure's template.
    private const int HeapMib = 1_536;

    public static Command Build()
    {
        var ways = LoadOptions.Of<CallWay[]>("--ways", "How the application calls.", [CallWay.Http, CallWay.ClientApp, CallWay.Grains]);
        var times = LoadOptions.Of<double[]>("--times", "The offered loads, as multiples of the calm rate.", [1, 3, 10]);
        var outages = LoadOptions.Of<CallWay[]>("--outage-for", "The ways that also get an outage at the calm rate.", [CallWay.ClientApp]);
        ways.AllowMultipleArgumentsPerToken = true;
        outages.AllowMultipleArgumentsPerToken = true;
        times.AllowMultipleArgumentsPerToken = true;
        var duration = LoadOptions.Of("--duration", "Seconds for which each load is offered.", 60);
        var outage = LoadOptions.Of("--outage", "Seconds for which the database is frozen in an outage; 0 for no outage.", 30);
        var vote = LoadOptions.Of("--vote-ms", "Milliseconds that are added to each vote. They set the calm rate.", 800);
        var heap = LoadOptions.Of("--heap-mib", "Each process's heap.", HeapMib);
        var directory = LoadOptions.Of<string?>("--directory", "Where the silos' directories are made. They are deleted afterwards.", null);
        var json = LoadOptions.Of<string?>("--json", "A file for the result.", null);
        var command = new Command("overload", "What three silos serve when they are offered more than they can, and how they recover.")
        {
            ways, times, duration, outages, outage, vote, heap, directory, json,
        };
        command.SetAction(async (parsed, stop) =>
        {
            var plan = new OverloadPlan(parsed.GetValue(times)!, parsed.GetValue(outages)!, parsed.GetValue(directory))
            {
                Duration = TimeSpan.FromSeconds(parsed.GetValue(duration)),
                Outage = TimeSpan.FromSeconds(parsed.GetValue(outage)),
                VoteDelay = TimeSpan.FromMilliseconds(parsed.GetValue(vote)),
                HeapMib = parsed.GetValue(heap),
            };
            plan.Check();
            var results = await RunAsync(parsed.GetValue(ways)!, plan, parsed.InvocationConfiguration.Output, stop);
            await JsonFile.WriteAsync(parsed.GetValue(json), new OverloadReport(MachineReport.Of(plan.Directory), plan, results), stop);
            if (results.SelectMany(result => result.FindMisses()).ToArray() is [_, ..] misses)
            {
                throw new BenchmarkException(string.Join('\n', misses));
            }
        });
        return command;
    }

    private static async Task<List<OverloadResult>> RunAsync(CallWay[] ways, OverloadPlan plan, TextWriter output, CancellationToken stop)
    {
        await output.WriteLineAsync(OverloadResult.Header);
        var results = new List<OverloadResult>();
        foreach (var way in ways)
        {
            await using var cluster = await OverloadCluster.StartAsync(way, plan, stop);
            using var bench = new OverloadBench(cluster, way, plan, stop);
            await bench.PrepareAsync();
            foreach (var (times, outage) in plan.LoadsOf(way))
            {
                results.Add(await bench.RunAsync(times, outage));
                await output.WriteLineAsync(results[^1].ToString());
            }
        }

        return results;
    }
}

/// <summary>The options of <c>overload</c>.</summary>
/// <param name="Times">The offered loads, as multiples of the calm rate.</param>
/// <param name="OutageWays">The ways that also get an outage.</param>
/// <param name="Directory">The parent of the silos' directories; null for the system's place.</param>
internal sealed record OverloadPlan(double[] Times, CallWay[] OutageWays, string? Directory)
{
    /// <summary>So long after the last call has ended, the latency must be normal.</summary>
    public static readonly TimeSpan Recovery = TimeSpan.FromSeconds(10);

    public TimeSpan Duration { get; init; }

    public TimeSpan Outage { get; init; }

    public TimeSpan VoteDelay { get; init; }

    public int HeapMib { get; init; }

    public IEnumerable<(double Times, TimeSpan Outage)> LoadsOf(CallWay way)
    {
        var loads = Times.Select(times => (times, TimeSpan.Zero));
        return Outage > TimeSpan.Zero && OutageWays.Contains(way) ? loads.Append((1, Outage)) : loads;
    }

    /// <exception cref="BenchmarkException">An option is out of range.</exception>
    public void Check()
    {
        if (Times.Any(times => !(times > 0)) || Duration <= TimeSpan.Zero || HeapMib < 1)
        {
            throw new BenchmarkException("--times, --duration and --heap-mib must be above 0.", ExitCode.Usage);
        }

        if (Outage < TimeSpan.Zero || VoteDelay < TimeSpan.Zero)
        {
            throw new BenchmarkException("--outage and --vote-ms must be at least 0.", ExitCode.Usage);
        }
    }
}

/// <summary>The file of <c>overload</c>.</summary>
internal sealed record OverloadReport(MachineReport Machine, OverloadPlan Plan, IReadOnlyList<OverloadResult> Results);
