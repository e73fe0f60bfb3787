namespace Synod.Benchmarks;

/// <summary>
/// Measures many tenants on three warm silos on PostgreSQL, and in the baseline, in turn. Each side has a database server of its own, with
/// the same settings. Both stay up throughout.
/// </summary>
/// <param name="cluster">The baseline's server.</param>
/// <param name="parent">The directory for the silos' store; null for the system's temporary directory.</param>
/// <param name="duration">The time of one round.</param>
internal sealed class TenantComparison(PostgresServer cluster, string? parent, TimeSpan duration, TextWriter log, CancellationToken stop)
{
    // The work that trails a round must not slow the other side down.
    private static readonly TimeSpan BetweenRounds = TimeSpan.FromSeconds(1);

    private readonly MachineReport _machine = MachineReport.Of(parent);

    /// <summary>Compares single transfers. The silos get one connection for each tenant, and each request goes to a random one.</summary>
    /// <param name="concurrencies">The numbers of connections to try for the baseline.</param>
    public async Task<CompareReport> RunAsync(int tenants, int rounds, WarmUpLimits warmUp, IReadOnlyList<int> concurrencies)
    {
        await PostgresRules.CheckAsync(cluster, stop);
        var usual = PaymentLoad.Of(LoadKind.Tenants);
        var load = usual with { Plan = usual.Plan with { IsReal = false, Ledgers = tenants, Connections = tenants } };
        await using var deployment = await BenchDeployment.StartAsync(DeploymentKind.Postgres, BenchBuild.Own, new(parent), stop);
        await using var silos = await DeployedLoad.PrepareAsync(deployment, load, "tenant", stop);
        await log.WriteLineAsync($"silos: {await silos.WarmUpAsync(warmUp, stop)}");

        await using var baseline = await PostgresTarget.StartAsync(cluster, load.Plan.Mix(), stop);
        await baseline.PrepareAsync(stop);
        var sqlPlan = load.Plan with { Connections = concurrencies.Max() };
        using var sql = new LoadSession(baseline, sqlPlan);
        sql.Callers = await FindBestAsync(sql, concurrencies);

        silos.Session.Reconnect();
        var measured = await Rounds.RunAsync(rounds, [silos.Session, sql], MeasureAsync);
        await silos.Session.CheckAsync(stop);
        await sql.CheckAsync(stop);
        var own = Summarize("three silos on postgres", load.Plan, measured[0]);
        var plain = Summarize(baseline.Name, sqlPlan with { Connections = sql.Callers }, measured[1]);
        return new CompareReport(
            _machine, BenchPostgres.Settings.ToDictionary(s => s.Name, s => s.Value), [own, plain], [Ratio.Between(own, plain)]);
    }

    private async Task<int> FindBestAsync(LoadSession session, IReadOnlyList<int> concurrencies)
    {
        // A warm-up, in which each connection prepares its statement.
        await MeasureAsync(session);
        var rates = new Dictionary<int, double>();
        foreach (var connections in concurrencies)
        {
            session.Callers = connections;
            rates[connections] = (await MeasureAsync(session)).PerSecond;
            await log.WriteLineAsync($"postgres, {connections} at a time: {rates[connections]:N0}/s");
        }

        return rates.MaxBy(rate => rate.Value).Key;
    }

    private async Task<LoadMeasurement> MeasureAsync(LoadSession session)
    {
        await Pause.ForAsync(BetweenRounds, stop);
        return await session.SendAsync(long.MaxValue, duration, stop);
    }

    private ComparedLoad Summarize(string target, LoadPlan plan, IReadOnlyList<LoadMeasurement> rounds) => ComparedLoad.Of(
        $"{target}, {plan.Ledgers} tenants, {plan.Connections} at a time",
        [.. rounds.Select(round => LoadReport.Of(_machine, target, acceptors: null, plan, round))]);
}
