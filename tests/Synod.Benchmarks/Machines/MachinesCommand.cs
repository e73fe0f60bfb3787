using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>machines</c>: the throughput of three machines beside other deployments.</summary>
internal static class MachinesCommand
{
    private enum Deployment
    {
        Machines,
        Server,
        Tables,
    }

    public static Command Build()
    {
        var directory = LoadOptions.Of<string?>("--directory", "The directory for data, on a disk. It is deleted afterwards.", null);
        var on = LoadOptions.Of("--on", "machines; server, one process; or tables, three silos on the emulator.", Deployment.Machines);
        var seconds = LoadOptions.Of("--duration", "Seconds of each load, half of them warm-up.", 20.0);
        var command = new Command("machines", "Speeds of three machines on this computer.") { directory, on, seconds };
        command.SetAction(async (parsed, stop) =>
        {
            var (parent, output) = (parsed.GetValue(directory), parsed.InvocationConfiguration.Output);
            var duration = TimeSpan.FromSeconds(parsed.GetValue(seconds));
            if (parsed.GetValue(on) == Deployment.Tables)
            {
                await using var cluster = await BenchCluster.StartAsync(new ClusterPlan(parent, 3, BenchSilo.BuiltProgram), 3, stop);
                await MeasureAsync([.. cluster.Silos.Select(silo => silo.Program)], cluster.Usage, duration, output, stop);
            }
            else if (parsed.GetValue(on) == Deployment.Server)
            {
                using var data = BenchDirectory.Create(parent);
                await using var server = await ChildProgram.StartServerAsync(
                    BenchMachines.Synod, ["serve", "--data", Path.Combine(data.Root, "data"), "--urls", "http://127.0.0.1:0"], stop);
                await MeasureAsync([server], server.Usage, duration, output, stop);
            }
            else
            {
                var plan = new MachinesPlan(parent, BenchMachines.Synod, MachinesPlan.Loopback(3));
                await using var machines = await BenchMachines.StartAsync(plan, stop);
                await MeasureAsync(machines.Programs, machines.Usage, duration, output, stop);
            }
        });
        command.Subcommands.Add(new FaultsCommand(directory).Build());
        return command;
    }

    // With accounts that are drawn at random, three of four transfers on four shards are between two.
    private static IEnumerable<(string Name, BodyKind Body, LoadPlan Plan, bool IsPassedOn)> Loads(TimeSpan duration)
    {
        var one = new LoadPlan { Duration = duration, WarmUpPercent = 50, Accounts = 1_000 };
        var (batches, many) = (one with { Connections = 4, Batch = 1_000 }, one with { Connections = 64 });
        (string Name, BodyKind Body, LoadPlan Plan, bool IsPassedOn)[] loads =
        [
            ("warm-up, while the code is compiled", BodyKind.Binary, batches, false),
            ("batches of 8,000 in bytes", BodyKind.Binary, batches with { Batch = LoadPlan.MaxBatch }, false),
            ("batches of 1,000", BodyKind.Json, batches, false),
            ("batches of 1,000, four shards", BodyKind.Json, batches with { Shards = 4, CrossShardPercent = 75 }, false),
            ("64 at a time", BodyKind.Json, many, false),
            ("64 at a time, through another process", BodyKind.Json, many, true),
            ("64 at a time, four shards", BodyKind.Json, many with { Shards = 4, CrossShardPercent = 75 }, false),
            ("64 at a time, 64 ledgers", BodyKind.Json, many with { Ledgers = 64, Accounts = 30 }, false),
            ("1 at a time", BodyKind.Json, one, false),
        ];
        return loads.SelectMany(load => new[]
        {
            load with { Name = $"{load.Name}, plain" },
            load with { Name = $"{load.Name}, real", Plan = load.Plan with { IsReal = true } },
        });
    }

    // Each load has ledgers of its own. It is sent to the process that leads its first shard, unless its name says otherwise.
    private static async Task MeasureAsync(
        IReadOnlyList<ChildProgram> programs, Func<ResourceUsage> usage, TimeSpan duration, TextWriter output, CancellationToken stop)
    {
        var loads = Loads(duration).Where(load => !load.IsPassedOn || programs.Count > 1);
        foreach (var (number, (name, body, plan, isPassedOn)) in loads.Index())
        {
            var ledger = $"bench{number}";
            await using (var first = HttpTarget.At(plan.Mix(), body, programs[0].Address, ledger))
            {
                await first.PrepareAsync(stop);
            }

            var asked = programs[(BenchMachines.LeaderOf(ledger, programs) + (isPassedOn ? 1 : 0)) % programs.Count].Address;
            await using var target = HttpTarget.At(plan.Mix(), body, asked, ledger, usage);
            await output.WriteLineAsync(ClusterSpeed.Of(name, await new LoadRun(target, plan).MeasureAsync(stop)).ToString());
        }
    }
}
