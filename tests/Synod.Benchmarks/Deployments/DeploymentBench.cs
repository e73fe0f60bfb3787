using System.Diagnostics;

namespace Synod.Benchmarks;

/// <summary>What is measured in each deployment.</summary>
/// <param name="Builds">The builds. All of them run throughout, and get short rounds in turn.</param>
/// <param name="Loads">The loads.</param>
/// <param name="Rounds">How often each build is measured with each load.</param>
/// <param name="Duration">The time of one round.</param>
/// <param name="Settling">The pause after a round, whose work counts towards it.</param>
internal sealed record DeploymentPlan(
    IReadOnlyList<BenchBuild> Builds, IReadOnlyList<LoadKind> Loads, int Rounds, TimeSpan Duration, TimeSpan Settling, WarmUpLimits WarmUp,
    DeploymentOptions Options);

/// <summary>Measures the loads in one deployment, each after its warm-up, and then the idle processes.</summary>
/// <param name="kind">The deployment.</param>
/// <param name="plan">The builds and the loads.</param>
/// <param name="progress">Gets each warm-up and result.</param>
internal sealed class DeploymentBench(DeploymentKind kind, DeploymentPlan plan, TextWriter progress) : IAsyncDisposable
{
    private static readonly TimeSpan BeforeIdle = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan IdleRound = TimeSpan.FromSeconds(3);

    private readonly LoadKind[] _loads = [.. plan.Loads.Where(load => PaymentLoad.RunsOn(load, kind))];
    private readonly List<BenchDeployment> _deployments = [];

    private bool HasQuietTenants => _loads.Contains(LoadKind.Quiet);

    /// <summary>Starts the builds, and measures them.</summary>
    /// <exception cref="BenchmarkException">A program does not start, or did not do the work that it acknowledged.</exception>
    public async Task<DeploymentResult> RunAsync(CancellationToken stop)
    {
        if (_loads is [])
        {
            throw new BenchmarkException("None of --loads runs on it.");
        }

        // Gateways forget unused ledgers only where ledgers may sleep.
        var options = plan.Options with { SleepAfter = HasQuietTenants ? "1h" : null, HasClientApp = _loads.Contains(LoadKind.AppTenants) };
        foreach (var build in plan.Builds)
        {
            _deployments.Add(await BenchDeployment.StartAsync(kind, build, options, stop));
        }

        // Quiet tenants get their standbys during the other loads, which also warm the processes for them.
        await using var quiet = HasQuietTenants ? new QuietTenants(_deployments, progress) : null;
        await (quiet?.PrepareAsync(stop) ?? Task.CompletedTask);

        // Many ledgers come first: every process leads some, and makes many blocks, which warms it soonest.
        var loads = new Dictionary<LoadKind, IReadOnlyList<IReadOnlyList<LoadMeasurement>>>();
        foreach (var load in _loads.Except([LoadKind.Idle, LoadKind.Quiet]).OrderBy(load => PaymentLoad.Of(load).Plan.Ledgers == 1))
        {
            loads[load] = await MeasureAsync(load, stop);
        }

        if (quiet is not null)
        {
            loads[LoadKind.Quiet] = await quiet.MeasureAsync(plan.Rounds, stop);
        }

        return new DeploymentResult(kind, loads, _loads.Contains(LoadKind.Idle) ? await MeasureIdleAsync(stop) : [], options.Silos);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var deployment in _deployments)
        {
            await deployment.DisposeAsync();
        }
    }

    private async Task<IReadOnlyList<IReadOnlyList<LoadMeasurement>>> MeasureAsync(LoadKind loadKind, CancellationToken stop)
    {
        var (load, open) = (PaymentLoad.Of(loadKind), new List<DeployedLoad>());
        try
        {
            foreach (var deployment in _deployments)
            {
                open.Add(await DeployedLoad.PrepareAsync(deployment, load, $"bench{(int)loadKind}", stop));
            }

            // Where ledgers may sleep, a new one gets its standby at the next full minute.
            var limits = plan.WarmUp with { Shortest = HasQuietTenants ? QuietTenants.Minute : TimeSpan.Zero };

            // Together, since one build leaves a processor idle while it waits for its storage.
            foreach (var end in await Task.WhenAll(open.Select(one => one.WarmUpAsync(limits, stop))))
            {
                await progress.WriteLineAsync($"{kind}, {load.Name}: {end}");
            }

            return await MeasureRoundsAsync(load, open, stop);
        }
        finally
        {
            foreach (var one in open)
            {
                await one.DisposeAsync();
            }
        }
    }

    private async Task<IReadOnlyList<LoadMeasurement>[]> MeasureRoundsAsync(
        PaymentLoad load, List<DeployedLoad> open, CancellationToken stop)
    {
        // The first build to be warm was idle since, and the last one still has work from its warm-up.
        await Pause.ForAsync(plan.Settling, stop);
        open.ForEach(one => one.Session.Reconnect());
        var before = await Task.WhenAll(_deployments.Select(deployment => deployment.ReadCompilerTimesAsync(stop)));
        var measured = await Rounds.RunAsync(plan.Rounds, open, one => one.MeasureAsync(plan.Duration, plan.Settling, stop));
        var after = await Task.WhenAll(_deployments.Select(deployment => deployment.ReadCompilerTimesAsync(stop)));
        var idle = await MeasureIdleSecondAsync(stop);
        var builds = new IReadOnlyList<LoadMeasurement>[open.Count];
        foreach (var (i, one) in open.Index())
        {
            await one.Session.CheckAsync(stop);
            builds[i] = [.. measured[i].Select(round => round with { CpuTimes = round.CpuTimes - (idle[i] * plan.Settling.TotalSeconds) })];
            var all = LoadMeasurement.Of(builds[i]);
            var share = after[i].Zip(before[i], (now, then) => (now - then) / all.Cpu!.Value).Sum();
            await progress.WriteLineAsync($"{ClusterSpeed.Of($"{kind}, {load.Name}", all)}; the compiler took {share:P1} of the CPU time");
        }

        return builds;
    }

    private async Task<IReadOnlyList<IReadOnlyList<double>>> MeasureIdleAsync(CancellationToken stop)
    {
        await Pause.ForAsync(BeforeIdle, stop);
        var rounds = new List<CpuTimes[]>();
        while (rounds.Count < plan.Rounds)
        {
            rounds.Add(await MeasureIdleSecondAsync(stop));
        }

        return [.. _deployments.Select((_, i) => rounds.ConvertAll(round => round[i].Synod.TotalSeconds))];
    }

    // The CPU time that each build takes in a second without a load. Idle builds do not compete, so they share the measurement.
    private async Task<CpuTimes[]> MeasureIdleSecondAsync(CancellationToken stop)
    {
        var (start, before) = (Stopwatch.GetTimestamp(), _deployments.ConvertAll(one => one.ReadCpuTimes()));
        await Pause.ForAsync(IdleRound, stop);
        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        return [.. _deployments.Zip(before, (one, then) => (one.ReadCpuTimes() - then) * (1 / seconds))];
    }
}
