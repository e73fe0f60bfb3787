using Synod.Engine.Access;
using Synod.Hosting;
using Synod.Index;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Benchmarks;

/// <summary>
/// Starts each build once, and gives each load a ledger there. The builds of a load are measured right after each other, so that the
/// ratio of such a pair depends little on the machine's speed at that time.
/// </summary>
internal sealed class VersusBench : IAsyncDisposable
{
    private readonly Stack<Func<ValueTask>> _cleanUp = new();

    /// <summary>Runs all rounds, and checks the books.</summary>
    /// <exception cref="BenchmarkException">A program does not start, or did not do the work that it acknowledged.</exception>
    public static async Task<VersusReport> RunAsync(VersusPlan plan, CancellationToken cancellationToken)
    {
        await using var bench = new VersusBench();
        var builds = new List<Build>();
        foreach (var program in plan.Programs)
        {
            builds.Add(await (plan.IsOnMachines ? bench.StartMachinesAsync(program, plan, cancellationToken)
                : VersusPlan.IsSilo(program) ? bench.StartSiloAsync(program, plan, cacheMib: null, cancellationToken)
                : bench.StartServerAsync(program, plan, cancellationToken)));
            if (plan.HasIndexBlobs)
            {
                builds.Add(await bench.StartSiloAsync(program, plan, BlobIndexOptions.DefaultCacheMib, cancellationToken));
            }

            if (plan.HasGrants)
            {
                var server = await bench.StartServerAsync(program, plan, cancellationToken);
                builds.Add(server with { Name = program + ", with grants", Grants = 1 });
            }

            if (plan.HasManyGrants)
            {
                var server = await bench.StartServerAsync(program, plan, cancellationToken);
                builds.Add(server with { Name = program + ", with 1,000 grants each", Grants = VersusPlan.ManyGrants });
            }

            if (plan.HasFollowers)
            {
                builds.Add(await bench.StartFollowedAsync(program, plan, cancellationToken));
            }
        }

        var sessions = new List<(LoadSession Session, Build Build)>();
        foreach (var (load, build) in plan.Loads.SelectMany(load => builds.Select(build => (load, build))))
        {
            sessions.Add((await bench.ConnectAsync(load, build, $"bench{sessions.Count}", cancellationToken), build));
        }

        var all = await Rounds.RunAsync(
            plan.WarmUp + plan.Rounds, sessions, one => MeasureAsync(one.Session, one.Build, plan.Duration, cancellationToken));
        foreach (var (session, _) in sessions)
        {
            await session.CheckAsync(cancellationToken);
        }

        var byLoad = all.Select(rounds => rounds.Skip(plan.WarmUp).ToArray()).Chunk(builds.Count);
        return new VersusReport(
            MachineReport.Of(plan.Directory), [.. builds.Select(build => build.Name)], plan.Rounds,
            [.. plan.Loads.Zip(byLoad).SelectMany(load => VersusRow.Of(load.First.Name, load.Second))]);
    }

    public async ValueTask DisposeAsync()
    {
        while (_cleanUp.TryPop(out var cleanUp))
        {
            await cleanUp();
        }
    }

    // Counts the server's processor time until its follower has all blocks. Otherwise a lagging follower would hide part of the cost.
    private static async Task<LoadMeasurement> MeasureAsync(
        LoadSession session, Build build, TimeSpan duration, CancellationToken cancellationToken)
    {
        var round = await session.SendAsync(long.MaxValue, duration, cancellationToken);
        if (build.Follower is not { } follower)
        {
            return round;
        }

        var before = build.Usage().Cpu;
        await follower.CatchUpAsync(cancellationToken);
        return round with { Cpu = round.Cpu + (build.Usage().Cpu - before) };
    }

    private static async Task<string> CreateKeyAsync(string data, CancellationToken cancellationToken)
    {
        var access = new AccessControl(new CryptographicEntropy(), TimeProvider.System);
        await access.OpenAsync(new AccessFile(data), cancellationToken);
        Permission[] may = [new(Right.Administer, null, null)];
        return (await access.CreateAsync("bench", may, rate: null, expiresAt: null, cancellationToken)).Secret;
    }

    private async Task<Build> StartServerAsync(string program, VersusPlan plan, CancellationToken cancellationToken)
    {
        var data = Keep(BenchDirectory.Create(plan.Directory)).Root;
        var key = plan.HasKeys ? await CreateKeyAsync(data, cancellationToken) : null;
        string[] options = ["--data", data, "--urls", "http://127.0.0.1:0"];
        var server = await ChildProgram.StartServerAsync(
            program, VersusPlan.IsCli(program) ? ["serve", .. options] : options, cancellationToken);
        _cleanUp.Push(server.DisposeAsync);
        return new Build(program, server.Address with { ApiKey = key }, server.Usage);
    }

    private async Task<Build> StartFollowedAsync(string program, VersusPlan plan, CancellationToken cancellationToken)
    {
        var server = await StartServerAsync(program, plan, cancellationToken);
        var directory = Keep(BenchDirectory.Create(plan.ReplicaDirectory ?? plan.Directory, mayBeInMemory: true)).Root;
        var follower = await BenchFollower.StartAsync(program, server.Address.Url, directory, cancellationToken);
        _cleanUp.Push(follower.DisposeAsync);
        return server with { Name = program + ", with a follower", Follower = follower };
    }

    private async Task<Build> StartSiloAsync(string program, VersusPlan plan, int? cacheMib, CancellationToken cancellationToken)
    {
        var cluster = await BenchCluster.StartAsync(
            new ClusterPlan(plan.Directory, Acceptors: 1, program) { IndexCacheMib = cacheMib }, silos: 1, cancellationToken);
        _cleanUp.Push(cluster.DisposeAsync);
        return new Build(program + (cacheMib is null ? "" : ", with its index in blobs"), cluster.Silos[0].Process.Address, cluster.Usage);
    }

    private async Task<Build> StartMachinesAsync(string program, VersusPlan plan, CancellationToken cancellationToken)
    {
        var build = BenchBuild.Own with { Cli = program };
        var machines = await BenchDeployment.StartAsync(DeploymentKind.Nodes, build, new(plan.Directory), cancellationToken);
        _cleanUp.Push(machines.DisposeAsync);
        return new Build(program, machines.Programs[0].Address, machines.Usage, Machines: machines.Programs);
    }

    private async Task<LoadSession> ConnectAsync(VersusLoad load, Build build, string ledger, CancellationToken cancellationToken)
    {
        var plan = load.Plan with { Grants = build.Grants };
        await using (var first = HttpTarget.At(plan.Mix(), load.Body, build.Address, ledger))
        {
            await first.PrepareAsync(cancellationToken);
        }

        var leader = build.Machines?[ChildProgram.LeaderOf(ledger, build.Machines)].Address ?? build.Address;
        var target = HttpTarget.At(plan.Mix(), load.Body, leader, ledger, build.Usage);
        _cleanUp.Push(target.DisposeAsync);
        return Keep(new LoadSession(target, plan));
    }

    private T Keep<T>(T thing)
        where T : IDisposable
    {
        _cleanUp.Push(() =>
        {
            thing.Dispose();
            return default;
        });
        return thing;
    }

    private sealed record Build(
        string Name, ServerAddress Address, Func<ResourceUsage> Usage, BenchFollower? Follower = null,
        IReadOnlyList<ServerProcess>? Machines = null, int Grants = 0);
}
