using System.Diagnostics;
using Synod.Client;

namespace Synod.Benchmarks;

/// <summary>What is measured in each deployment.</summary>
/// <param name="Builds">The builds. All of them run throughout, and get short rounds in turn.</param>
/// <param name="Loads">The loads.</param>
/// <param name="Rounds">How often each build is measured with each load.</param>
/// <param name="Duration">The time of one round.</param>
/// <param name="LongestWarmUp">The time after which a build is measured with a load, even if its compiler still works.</param>
/// <param name="Directory">The directory for the stores; null for the system's temporary directory.</param>
internal sealed record DeploymentPlan(
    IReadOnlyList<BenchBuild> Builds, IReadOnlyList<LoadKind> Loads, int Rounds, TimeSpan Duration, TimeSpan LongestWarmUp,
    string? Directory)
{
    /// <summary>The number of silos.</summary>
    public required int Silos { get; init; }

    /// <summary>The calls after which the programs compile a method again.</summary>
    public required int CompileAfter { get; init; }
}

/// <summary>Measures the loads in one deployment, each after its warm-up, and then the idle processes.</summary>
/// <param name="kind">The deployment.</param>
/// <param name="plan">The builds and the loads.</param>
/// <param name="progress">Gets each warm-up and result.</param>
internal sealed class DeploymentBench(DeploymentKind kind, DeploymentPlan plan, TextWriter progress) : IAsyncDisposable
{
    // The compiler also rests between these two steps, so one quiet round is not enough.
    private const int QuietRounds = 3;

    // The share of a round that a resting compiler takes at most in each process. Rare code keeps it from ever reaching zero.
    private const double RestingShare = 0.02;

    // The compiler reports elapsed time. Beside many connections, most of that is a wait for a processor.
    private const double RestingShareUnderLoad = 0.06;
    private const double BackloggedShare = 0.5;

    // Work that trails a load, such as that of standbys, must not count against the next build.
    private static readonly TimeSpan BetweenRounds = TimeSpan.FromSeconds(0.1);
    private static readonly TimeSpan BeforeIdle = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan IdleRound = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WarmUpRound = TimeSpan.FromSeconds(2);

    private readonly List<BenchDeployment> _deployments = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });

    private bool HasSilos => kind is DeploymentKind.Silos or DeploymentKind.LateSilos or DeploymentKind.Postgres;

    private bool HasQuietTenants => HasSilos && plan.Loads.Contains(LoadKind.Quiet);

    // With profile-guided optimization a method is compiled again twice. Until each process has had those calls, a quiet compiler means
    // nothing.
    private int LeastRequests => 2 * plan.CompileAfter * (1 + (HasSilos ? plan.Silos : 3));

    /// <summary>Starts the builds, and measures them.</summary>
    /// <exception cref="BenchmarkException">A program does not start, or did not do the work that it acknowledged.</exception>
    public async Task<DeploymentResult> RunAsync(CancellationToken stop)
    {
        foreach (var build in plan.Builds)
        {
            _deployments.Add(await StartAsync(build, stop));
        }

        // Quiet tenants get their standbys during the other loads, which also warm the processes for them.
        await using var quiet = HasQuietTenants ? new QuietTenants(_deployments, progress) : null;
        await (quiet?.PrepareAsync(stop) ?? Task.CompletedTask);

        // Many ledgers come first: every process leads some, and makes many blocks, which warms it soonest.
        var loads = new Dictionary<LoadKind, IReadOnlyList<IReadOnlyList<LoadMeasurement>>>();
        foreach (var load in plan.Loads.Except([LoadKind.Idle, LoadKind.Quiet])
            .OrderBy(load => PaymentLoad.Of(load).Plan.Ledgers == 1)
            .Where(load => load != LoadKind.Forwarded || kind != DeploymentKind.Server))
        {
            loads[load] = await MeasureAsync(load, stop);
        }

        if (quiet is not null)
        {
            loads[LoadKind.Quiet] = await quiet.MeasureAsync(plan.Rounds, stop);
        }

        return new DeploymentResult(kind, loads, plan.Loads.Contains(LoadKind.Idle) ? await MeasureIdleAsync(stop) : [], plan.Silos);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        foreach (var deployment in _deployments)
        {
            await deployment.DisposeAsync();
        }
    }

    // The share of some work's time that the busiest compiler takes.
    private static async Task<double> CompilerShareAsync(BenchDeployment deployment, Func<Task> work, CancellationToken stop)
    {
        var (start, before) = (Stopwatch.GetTimestamp(), await deployment.ReadCompilerTimesAsync(stop));
        await work();
        var after = await deployment.ReadCompilerTimesAsync(stop);
        return after.Zip(before, (now, then) => now - then).Max() / Stopwatch.GetElapsedTime(start);
    }

    private async Task<HttpTarget> PrepareAsync(BenchDeployment deployment, LoadKind loadKind, CancellationToken stop)
    {
        var (load, programs, ledger) = (PaymentLoad.Of(loadKind), deployment.Programs, $"bench{(int)loadKind}");
        await using (var first = HttpTarget.At(load.Plan.Mix(), load.Body, programs[0].Address, ledger))
        {
            await first.PrepareAsync(stop);
        }

        var leader = ChildProgram.LeaderOf(ledger, programs);
        var asked = load.Route is LoadRoute.Other or LoadRoute.Client ? (leader + 1) % programs.Count : leader;
        var target = HttpTarget.At(load.Plan.Mix(), load.Body, programs[asked].Address, ledger, deployment.Usage);
        var all = programs.Skip(asked).Concat(programs.Take(asked)).Select(program => program.Address);
        target.GatewaysOf = load.Route == LoadRoute.Random ? _ => all : null;
        target.Client = load.Route == LoadRoute.Client
            ? new SynodClient(_http, new SynodClientOptions { Addresses = [.. all.Select(address => address.Url)] })
            : null;
        return target;
    }

    private Task<BenchDeployment> StartAsync(BenchBuild build, CancellationToken stop)
    {
        if (!HasSilos)
        {
            return BenchDeployment.StartAsync(kind, build, plan.Directory, stop);
        }

        // Gateways forget unused ledgers only where ledgers may sleep.
        var cluster = new ClusterPlan(plan.Directory, Acceptors: 1, build.Silo)
        {
            IsOnStandIn = kind == DeploymentKind.LateSilos,
            IsOnPostgres = kind == DeploymentKind.Postgres,
            SleepAfter = HasQuietTenants ? "1h" : null,
        };
        return BenchDeployment.StartSilosAsync(cluster, plan.Silos, stop);
    }

    private async Task<IReadOnlyList<IReadOnlyList<LoadMeasurement>>> MeasureAsync(LoadKind loadKind, CancellationToken stop)
    {
        var (load, open) = (PaymentLoad.Of(loadKind), new List<(HttpTarget Target, LoadSession Session)>());
        try
        {
            foreach (var deployment in _deployments)
            {
                var target = await PrepareAsync(deployment, loadKind, stop);
                open.Add((target, new LoadSession(target, load.Plan)));
            }

            // Together, since one build leaves a processor idle while it waits for its storage.
            await Task.WhenAll(_deployments.Zip(open, (deployment, one) => WarmUpAsync(deployment, one.Session, load, stop)));

            // The first build to be warm was idle since.
            open.ForEach(one => one.Session.Reconnect());
            var before = await Task.WhenAll(_deployments.Select(deployment => deployment.ReadCompilerTimesAsync(stop)));
            var builds = await Rounds.RunAsync(plan.Rounds, open, async one =>
            {
                await Pause.ForAsync(BetweenRounds, stop);
                return await one.Session.SendAsync(long.MaxValue, plan.Duration, stop);
            });
            var after = await Task.WhenAll(_deployments.Select(deployment => deployment.ReadCompilerTimesAsync(stop)));
            foreach (var (i, (_, session)) in open.Index())
            {
                await session.CheckAsync(stop);
                var all = LoadMeasurement.Of(builds[i]);
                var share = after[i].Zip(before[i], (now, then) => (now - then) / all.Cpu!.Value).Sum();
                await progress.WriteLineAsync(
                    $"{ClusterSpeed.Of($"{kind}, {load.Name}", all)}; the compiler took {share:P1} of the CPU time");
            }

            return builds;
        }
        finally
        {
            foreach (var (target, session) in open)
            {
                session.Dispose();
                await target.DisposeAsync();
            }
        }
    }

    private async Task WarmUpAsync(BenchDeployment deployment, LoadSession session, PaymentLoad load, CancellationToken stop)
    {
        var start = Stopwatch.GetTimestamp();
        var resting = load.Plan.Connections > 1 ? RestingShareUnderLoad : RestingShare;
        double share;
        bool isWarm;
        var quiet = 0;
        do
        {
            var sent = session.Next;
            share = await CompilerShareAsync(deployment, () => session.SendAsync(long.MaxValue, WarmUpRound, stop), stop);
            deployment.Requests += (session.Next - sent) / load.Plan.Batch;
            quiet = share > resting ? 0 : quiet + 1;

            // More load would only take the processors from a compiler that has a backlog.
            for (var backlog = share; backlog > BackloggedShare;)
            {
                backlog = await CompilerShareAsync(deployment, () => Pause.ForAsync(WarmUpRound / 2, stop), stop);
            }

            // Where ledgers may sleep, a new one gets its standby at the next full minute.
            isWarm = quiet >= QuietRounds && deployment.Requests >= LeastRequests
                && (!HasQuietTenants || Stopwatch.GetElapsedTime(start) > QuietTenants.Minute);
        }
        while (!isWarm && Stopwatch.GetElapsedTime(start) < plan.LongestWarmUp);

        await session.ForgetAsync(stop);
        await progress.WriteLineAsync(
            $"{kind}, {load.Name}: {(isWarm ? "warm" : "NOT WARM")} after {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s,"
            + $" with the compiler at {share:P1}, and {deployment.Requests:N0} requests since its start");
    }

    // Idle builds do not compete, so they share their rounds.
    private async Task<IReadOnlyList<IReadOnlyList<double>>> MeasureIdleAsync(CancellationToken stop)
    {
        var builds = _deployments.ConvertAll(_ => new List<double>());
        await Pause.ForAsync(BeforeIdle, stop);
        for (var round = 0; round < plan.Rounds; round++)
        {
            var (start, before) = (Stopwatch.GetTimestamp(), _deployments.ConvertAll(one => one.Usage().Cpu));
            await Pause.ForAsync(IdleRound, stop);
            foreach (var (i, deployment) in _deployments.Index())
            {
                builds[i].Add((deployment.Usage().Cpu - before[i]) / Stopwatch.GetElapsedTime(start));
            }
        }

        return builds;
    }
}
