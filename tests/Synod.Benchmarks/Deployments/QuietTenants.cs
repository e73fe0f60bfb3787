using System.Diagnostics;

namespace Synod.Benchmarks;

/// <summary>
/// Awake ledgers that get one payment a minute, each time through the next silo, which has forgotten the ledger by then. A round lasts the
/// whole minute, so that it includes the checkpoint and the standby's read. The builds hardly compete, and share their rounds.
/// </summary>
internal sealed class QuietTenants(IReadOnlyList<BenchDeployment> builds, TextWriter progress) : IAsyncDisposable
{
    public static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static readonly LoadPlan Plan = PaymentLoad.Of(LoadKind.Quiet).Plan;

    private readonly HttpTarget[] _targets = [.. builds.Select(TargetOf)];
    private long _preparedAt;

    /// <summary>Creates the ledgers.</summary>
    public async Task PrepareAsync(CancellationToken stop)
    {
        await Task.WhenAll(_targets.Select(target => target.PrepareAsync(stop)));
        _preparedAt = Stopwatch.GetTimestamp();
    }

    /// <summary>The rounds of each build. Their CPU time is without that of an idle minute.</summary>
    public async Task<IReadOnlyList<LoadMeasurement>[]> MeasureAsync(int rounds, CancellationToken stop)
    {
        await PassAsync(_preparedAt, 2 * Minute, stop);
        return await Task.WhenAll(builds.Select((_, number) => MeasureBuildAsync(number, rounds, stop)));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var target in _targets)
        {
            await target.DisposeAsync();
        }
    }

    // Each round opens one connection for each ledger.
    private static HttpTarget TargetOf(BenchDeployment build)
    {
        var silos = build.Addresses;
        var target = HttpTarget.At(Plan.Mix(), BodyKind.Json, silos[0], "quiet");
        target.GatewaysOf = number => [silos[((number % Plan.Ledgers) + (number / Plan.Ledgers)) % silos.Count]];
        return target;
    }

    private static Task PassAsync(long start, TimeSpan time, CancellationToken stop) =>
        time - Stopwatch.GetElapsedTime(start) is { TotalMilliseconds: >= 1 } left ? Pause.ForAsync(left, stop) : Task.CompletedTask;

    private async Task<IReadOnlyList<LoadMeasurement>> MeasureBuildAsync(int number, int rounds, CancellationToken stop)
    {
        using var session = new LoadSession(_targets[number], Plan);
        var paid = new List<LoadMeasurement>();
        for (var round = 0; round < rounds; round++)
        {
            session.Reconnect();
            paid.Add(await MeasureMinuteAsync(number, session, Plan.Ledgers, stop));
        }

        // The work for the last payments must be over.
        await Pause.ForAsync(paid[^1].Took, stop);
        var idle = await MeasureMinuteAsync(number, session, payments: 0, stop);
        await session.CheckAsync(stop);
        return paid.ConvertAll(round => round with { CpuTimes = round.CpuTimes - idle.CpuTimes });
    }

    private async Task<LoadMeasurement> MeasureMinuteAsync(int number, LoadSession session, int payments, CancellationToken stop)
    {
        var build = builds[number];
        var compiled = await build.ReadCompilerTimesAsync(stop);
        var (start, before) = (Stopwatch.GetTimestamp(), build.ReadCpuTimes());
        var sent = await session.SendAsync(session.Next + payments, null, stop);
        await PassAsync(start, Minute, stop);
        var cpu = build.ReadCpuTimes() - before;
        var compiler = (await build.ReadCompilerTimesAsync(stop)).Zip(compiled, (now, then) => (now - then).TotalMilliseconds).Sum();
        await progress.WriteLineAsync(
            $"Quiet tenants, build {number + 1}: a minute with {payments} payments took {cpu.Synod.TotalMilliseconds:0} ms of CPU time;"
            + $" the compiler ran for {compiler:0} ms");
        return sent with { CpuTimes = cpu };
    }
}
