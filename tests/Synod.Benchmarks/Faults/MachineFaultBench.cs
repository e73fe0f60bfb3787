using System.Diagnostics;
using System.Runtime.CompilerServices;
using Synod.EndToEnd;

namespace Synod.Benchmarks;

/// <summary>Lets one machine after the other fail and come back, while payers measure their waits and clients record a history.</summary>
/// <param name="machines">The machines.</param>
/// <param name="injector">Causes the faults.</param>
/// <param name="hold">How long each fault lasts.</param>
/// <param name="log">Gets a line at the beginning and the healing of each fault.</param>
internal sealed class MachineFaultBench(BenchMachines machines, FaultInjector injector, TimeSpan hold, Action<string> log)
    : IAsyncDisposable
{
    private const string Unanswered = "A client has no answer";

    // Payments of each payer before the first fault, while the code is compiled.
    private const int WarmUp = 30;

    private readonly PayerGroup _payers = new(machines);
    private readonly RecordedClients _recorded = new(machines.Urls);

    /// <summary>Runs the faults, and returns the cost of each when the machines are whole again.</summary>
    public async IAsyncEnumerable<FaultCost> RunAsync(
        IReadOnlyList<Strike> strikes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await _payers.CreateLedgersAsync(cancellationToken);
        await _recorded.StartAsync(cancellationToken);
        await machines.ExpectAsync(WarmUpAsync(strikes[0], cancellationToken), Unanswered, cancellationToken);
        await Task.WhenAll(_payers.ChooseGatewaysAsync(strikes[0]), machines.RecoverAsync(cancellationToken));
        foreach (var (number, strike) in strikes.Index())
        {
            await machines.ExpectAsync(
                _payers.AimAsync(strike, cancellationToken), "A client has no answer, or the victim does not lead,", cancellationToken);
            yield return await StrikeAsync(strike, strikes.ElementAtOrDefault(number + 1), cancellationToken);
        }
    }

    /// <summary>Ends all clients, and checks the counts, the history and the store.</summary>
    public async Task<IReadOnlyList<Finding>> CheckAsync(CancellationToken cancellationToken)
    {
        var counts = _payers.CheckAsync(cancellationToken);
        await machines.ExpectAsync(Task.WhenAll(counts, _recorded.EndAsync(cancellationToken)), Unanswered, cancellationToken);
        var audit = await machines.AuditAsync(cancellationToken);
        var history = _recorded.Check();
        return [await counts, new(!history.IsLinearizable, history.Text), new(audit is not null, audit ?? "The audit has passed.")];
    }

    public ValueTask DisposeAsync()
    {
        _recorded.Dispose();
        return _payers.DisposeAsync();
    }

    private async Task WarmUpAsync(Strike first, CancellationToken cancellationToken)
    {
        await _payers.AimAsync(first, cancellationToken);
        await _payers.PayMoreAsync(WarmUp);
    }

    private async Task<FaultCost> StrikeAsync(Strike strike, Strike? next, CancellationToken cancellationToken)
    {
        var restarts = machines.Restarts + (strike.Fault == MachineFault.Kill ? 1 : 0);
        log($"{strike.Name} of machine {strike.Victim + 1} begins.");
        var heal = await injector.BeginAsync(strike, cancellationToken);
        await machines.SuperviseAsync(Pause.ForAsync(hold, cancellationToken));

        var (open, healed) = (_payers.FindOpen(), Stopwatch.GetTimestamp());
        log($"{strike.Name} of machine {strike.Victim + 1} is healed.");
        await heal();
        await machines.ExpectAsync(Task.WhenAll(open.Select(payment => payment.Answered)), Unanswered, cancellationToken);

        // A payment that began just before the healing is not stuck.
        var stuck = open.Where(payment => payment.Waited.TotalSeconds >= Math.Min(1, hold.TotalSeconds / 2)).Select(one => one.Kind);
        PayerWait[] waits = [.. _payers.TakeLongest().Select(wait => new PayerWait(wait.Key, wait.Value, stuck.Contains(wait.Key)))];

        // The apps change their gateways during the recovery, which saves time. So their waits at the return mean nothing.
        var chosen = next is null ? Task.CompletedTask : _payers.ChooseGatewaysAsync(next);
        await machines.RecoverAsync(cancellationToken);
        var whole = Stopwatch.GetElapsedTime(healed);
        await machines.ExpectAsync(Task.WhenAll(chosen, _payers.PayMoreAsync(3)), Unanswered, cancellationToken);
        return new FaultCost(
            strike.Name, strike.Victim + 1, waits, _payers.TakeLongest()[PayerKind.SynodClient], whole.TotalSeconds,
            machines.Restarts - restarts);
    }
}
