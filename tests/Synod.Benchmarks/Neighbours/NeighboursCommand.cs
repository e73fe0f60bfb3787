using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>neighbours</c>: measures one tenant's payments while another sends the costliest requests.</summary>
internal static class NeighboursCommand
{
    // .NET gives its heap three quarters of a container: 300 MiB for a server, and 2 GiB for a silo of Azure's template.
    private const int ServerHeapMib = 225;
    private const int SiloHeapMib = 1_536;

    public static Command Build()
    {
        var silos = LoadOptions.Of("--silos", "Three silos on Azurite instead of a server.", false);
        var heap = LoadOptions.Of<int?>("--heap-mib", $"Each process's heap. Default: {ServerHeapMib}, or {SiloHeapMib} for silos.", null);
        var connections = LoadOptions.Of("--connections", "Concurrent costly requests.", 64);
        var duration = LoadOptions.Of("--duration", "Seconds for which each kind of request is sent.", 20);
        var loads = LoadOptions.Of<string[]>("--loads", "The kinds of requests. Default: all.", []);
        loads.AllowMultipleArgumentsPerToken = true;
        loads.AcceptOnlyFromAmong([.. CostlyRequest.All.Select(request => request.Name)]);
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        var json = LoadOptions.Of<string?>("--json", "A file for the result.", null);
        var command = new Command("neighbours", "Waits of one tenant's payments while another sends the costliest requests.")
        {
            silos, heap, connections, duration, loads, directory, json,
        };
        command.SetAction(async (parsed, stop) =>
        {
            var mebibytes = parsed.GetValue(heap) ?? (parsed.GetValue(silos) ? SiloHeapMib : ServerHeapMib);
            if (mebibytes < 1 || parsed.GetValue(connections) < 1 || parsed.GetValue(duration) < 1)
            {
                throw new BenchmarkException("--heap-mib, --connections and --duration are at least 1.", ExitCode.Usage);
            }

            var build = BenchBuild.Own with { Variables = [$"DOTNET_GCHeapHardLimit={(long)mebibytes << 20:x}"] };
            await using var deployment = await BenchDeployment.StartAsync(
                parsed.GetValue(silos) ? DeploymentKind.Silos : DeploymentKind.Server, build, new(parsed.GetValue(directory)), stop);
            using var bench = new NeighboursBench(deployment.Programs, stop);
            await bench.PrepareAsync();
            var results = new List<NeighboursResult>();
            var named = parsed.GetValue(loads)!;
            foreach (var request in CostlyRequest.All.Where(request => named.Length == 0 || named.Contains(request.Name)))
            {
                results.Add(await bench.RunAsync(request, parsed.GetValue(connections), TimeSpan.FromSeconds(parsed.GetValue(duration))));
                await parsed.InvocationConfiguration.Output.WriteLineAsync(results[^1].ToString());
            }

            await parsed.InvocationConfiguration.Output.WriteLineAsync(
                $"all {bench.Waits.Count:N0} payments passed: p99 {bench.Waits.At(0.99).TotalMilliseconds:N0} ms, "
                + $"longest {bench.Waits.Max.TotalMilliseconds:N0} ms; peak memory {deployment.Usage().PeakMemory >> 20:N0} MiB");
            await JsonFile.WriteAsync(
                parsed.GetValue(json), new NeighboursReport(MachineReport.Of(parsed.GetValue(directory)), mebibytes, results), stop);
        });
        return command;
    }
}

/// <summary>The file of <c>neighbours</c>.</summary>
internal sealed record NeighboursReport(MachineReport Machine, int HeapMib, IReadOnlyList<NeighboursResult> Results);

/// <summary>The measurements under one kind of request.</summary>
/// <param name="Load">The kind.</param>
/// <param name="Statuses">How often it got each status; 0 for a connection that was closed before the body was sent whole.</param>
/// <param name="Payments">The number of the other tenant's payments.</param>
/// <param name="P99Ms">The 99th percentile of their waits.</param>
internal sealed record NeighboursResult(string Load, SortedDictionary<int, int> Statuses, long Payments, double P99Ms)
{
    public override string ToString() => $"{Load,-18}{Payments,5} payments, p99 {P99Ms,5:N0} ms; the neighbour got "
        + string.Join(", ", Statuses.Select(status => $"{status.Value:N0} x {status.Key}"));
}
