using System.Diagnostics;
using Synod.Client;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.OverloadApp;

/// <summary>Makes the payments of one offer. It keeps nothing of a failed one, so its memory hardly grows with the load.</summary>
/// <param name="pay">Makes a payment, and throws unless it is acknowledged.</param>
internal sealed class OfferRun(Offer offer, Func<SubmitTransaction, Task> pay)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    private readonly Transfer _transfer = new(AccountId.Parse(Offer.Payer), AccountId.Parse(offer.Payee), new Amount(1));
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly List<float> _acknowledgedAt = [];
    private readonly List<double> _latencies = [];
    private long _refused;
    private long _unknown;

    private bool IsOver => _clock.Elapsed.TotalSeconds >= offer.Seconds;

    /// <summary>Returns when the last payment has ended.</summary>
    public async Task<OfferResult> RunAsync()
    {
        await (offer.Rate > 0 ? PayAtRateAsync() : Task.WhenAll(Enumerable.Range(0, offer.Callers).Select(_ => PayInTurnAsync())));
        _latencies.Sort();
        return new OfferResult([.. _acknowledgedAt], _latencies.ElementAtOrDefault(_latencies.Count / 2) * 1_000, _refused, _unknown);
    }

    private static bool HadNoEffect(Exception failure) =>
        failure is SynodUnavailableException or UnavailableException or SynodProblemException { Status: not 500 };

    private async Task PayInTurnAsync()
    {
        while (!IsOver)
        {
            await PayAsync();
        }
    }

    // A machine that cannot keep the rate starts fewer payments, and the result shows that.
    private async Task PayAtRateAsync()
    {
        using var timer = new PeriodicTimer(Tick);
        var started = 0L;
        while (await timer.WaitForNextTickAsync() && !IsOver)
        {
            for (var due = _clock.Elapsed.TotalSeconds * offer.Rate; started < due && !IsOver; started++)
            {
                _ = PayAsync();
            }
        }

        while (CountEnded() < started)
        {
            await timer.WaitForNextTickAsync();
        }
    }

    private long CountEnded()
    {
        lock (_lock)
        {
            return _acknowledgedAt.Count + _refused + _unknown;
        }
    }

    private async Task PayAsync()
    {
        var start = _clock.Elapsed;
        var paying = pay(new SubmitTransaction(TransactionId.Parse($"{Guid.NewGuid():N}"), _transfer));
        await paying.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            if (paying.IsCompletedSuccessfully)
            {
                _acknowledgedAt.Add((float)_clock.Elapsed.TotalSeconds);
                _latencies.Add((_clock.Elapsed - start).TotalSeconds);
            }
            else if (paying.Exception?.InnerException is { } failure && HadNoEffect(failure))
            {
                _refused++;
            }
            else
            {
                _unknown++;
            }
        }
    }
}
