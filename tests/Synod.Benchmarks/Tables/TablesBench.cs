using System.Diagnostics;

namespace Synod.Benchmarks;

/// <summary>What <c>tables</c> measures.</summary>
internal enum TablesPart
{
    /// <summary>The first payments of a silo that has just started.</summary>
    Fresh,

    /// <summary>The payments of a warm silo.</summary>
    Warm,

    /// <summary>A warm silo whose few callers suddenly become many.</summary>
    Burst,
}

/// <summary>The silos and the load of <c>tables</c>.</summary>
/// <param name="Programs">The builds, which get their rounds in turn.</param>
/// <param name="Acceptors">The number of acceptors, each with its own account.</param>
/// <param name="IsLate">True if the stand-in has Azure's latency.</param>
/// <param name="Directory">The directory for the silos' files; null for the system's temporary directory.</param>
internal sealed record TablesPlan(IReadOnlyList<string> Programs, int Acceptors, LoadPlan Load, bool IsLate, string? Directory)
{
    public required int Rounds { get; init; }

    /// <summary>The time of one round of a warm silo.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>The number of payments that count as a fresh silo's first.</summary>
    public required long FirstPayments { get; init; }

    /// <summary>The time after which a silo counts as warm, even if its compiler still works.</summary>
    public required TimeSpan LongestWarmUp { get; init; }
}

/// <summary>Measures one silo with one CPU on the stand-in for Azure's storage.</summary>
internal sealed class TablesBench(TablesPlan plan, TablesReport report, TextWriter progress) : IAsyncDisposable
{
    private const int CalmCallers = 8;

    // The compiler rests between its two passes over hot code, so one quiet round is not enough.
    private const int QuietRounds = 3;
    private const double RestingShare = 0.04;

    private static readonly TimeSpan WarmUpRound = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan BurstTime = TimeSpan.FromSeconds(2);

    private readonly List<TablesSilo> _warm = [];

    /// <exception cref="BenchmarkException">A silo did not do the work that it acknowledged.</exception>
    public async Task RunAsync(IReadOnlyList<TablesPart> parts, CancellationToken stop)
    {
        if (parts.Contains(TablesPart.Fresh))
        {
            report.WriteFresh(await Rounds.RunAsync(plan.Rounds, plan.Programs, program => MeasureFreshAsync(program, stop)));
        }

        if (parts.Contains(TablesPart.Warm) || parts.Contains(TablesPart.Burst))
        {
            await StartWarmAsync(stop);
        }

        if (parts.Contains(TablesPart.Warm))
        {
            report.WriteWarm(await Rounds.RunAsync(plan.Rounds, _warm, silo => silo.PayAsync(payments: null, plan.Duration, stop)));
        }

        if (parts.Contains(TablesPart.Burst))
        {
            report.WriteBursts(await Rounds.RunAsync(plan.Rounds, _warm, silo => MeasureBurstAsync(silo, stop)));
        }

        foreach (var silo in _warm)
        {
            await silo.CheckAsync(stop);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in _warm)
        {
            await silo.DisposeAsync();
        }
    }

    private async Task<TablesRound> MeasureFreshAsync(string program, CancellationToken stop)
    {
        await using var silo = await TablesSilo.StartAsync(program, plan, stop);
        var round = await silo.PayAsync(plan.FirstPayments, duration: null, stop);
        await silo.CheckAsync(stop);
        await progress.WriteLineAsync($"{program}: {round.Load.Cpu!.Value.TotalSeconds:0.0} s of CPU time");
        return round;
    }

    private async Task StartWarmAsync(CancellationToken stop)
    {
        foreach (var program in plan.Programs)
        {
            _warm.Add(await TablesSilo.StartAsync(program, plan, stop));
            await WarmUpAsync(program, _warm[^1], stop);
        }

        // The first silo was idle while the next one warmed up.
        _warm.ForEach(silo => silo.Session.Reconnect());
    }

    private async Task WarmUpAsync(string program, TablesSilo silo, CancellationToken stop)
    {
        var start = Stopwatch.GetTimestamp();
        var quiet = 0;
        while (quiet < QuietRounds && Stopwatch.GetElapsedTime(start) < plan.LongestWarmUp)
        {
            var round = await silo.PayAsync(payments: null, WarmUpRound, stop);
            var isResting = round.Work.Compiler < RestingShare * round.Load.Took && silo.Session.Next >= plan.FirstPayments;
            quiet = isResting ? quiet + 1 : 0;
        }

        await progress.WriteLineAsync(
            $"{program}: {(quiet == QuietRounds ? "warm" : "NOT WARM")} after {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s"
            + $" and {silo.Session.Next:N0} payments");
    }

    private async Task<Burst> MeasureBurstAsync(TablesSilo silo, CancellationToken stop)
    {
        silo.Storage.CloseConnections();
        silo.Session.Callers = Math.Min(CalmCallers, plan.Load.Connections);
        await silo.PayAsync(payments: null, CalmTime, stop);
        silo.Session.Callers = plan.Load.Connections;
        var first = await silo.PayAsync(payments: null, BurstTime, stop);

        // The steady rate is that with all connections open.
        await silo.PayAsync(payments: null, BurstTime, stop);
        return new Burst(first, await silo.PayAsync(payments: null, plan.Duration, stop));
    }
}

/// <summary>The first two seconds of a burst, and a later round with as many callers.</summary>
internal sealed record Burst(TablesRound First, TablesRound Steady);
