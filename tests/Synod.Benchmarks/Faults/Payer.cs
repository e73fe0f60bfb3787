using System.Diagnostics;
using Synod.EndToEnd;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>Pays ten times a second, and measures each payment from its first attempt to its answer.</summary>
internal sealed class Payer : IDisposable
{
    private readonly PeriodicTimer _pace = new(TimeSpan.FromMilliseconds(100));
    private readonly AnswerCount _answers = new();
    private readonly Lock _lock = new();
    private readonly IPaymentRoute _route;
    private readonly Task _running;

    // All guarded by _lock.
    private IReadOnlyList<LedgerName> _ledgers = [];
    private (long Began, Task Answered) _newest = (0, Task.CompletedTask);
    private TimeSpan _longest;
    private long _paid;

    /// <param name="payee">The account that gets one minor unit with each payment.</param>
    /// <param name="route">Carries the payments.</param>
    public Payer(string payee, IPaymentRoute route)
    {
        (Payee, _route) = (payee, route);
        _running = RunAsync();
    }

    public string Payee { get; }

    /// <summary>The payment under way: how long it has waited, and a task that ends with its answer. Zero if there is none.</summary>
    public (TimeSpan Waited, Task Answered) Open
    {
        get
        {
            lock (_lock)
            {
                return (_newest.Answered.IsCompleted ? TimeSpan.Zero : Stopwatch.GetElapsedTime(_newest.Began), _newest.Answered);
            }
        }
    }

    /// <summary>From now on pays in these ledgers, in all at the same time.</summary>
    public void PayIn(IReadOnlyList<LedgerName> ledgers)
    {
        lock (_lock)
        {
            _ledgers = ledgers;
        }
    }

    /// <summary>Waits until this many more payments are acknowledged in each ledger.</summary>
    public Task PayMoreAsync(int payments) => Task.WhenAny(_answers.MoreAsync(payments), _running).Unwrap();

    /// <summary>Returns the longest wait since the last call.</summary>
    public TimeSpan TakeLongest()
    {
        lock (_lock)
        {
            (var longest, _longest) = (_longest, TimeSpan.Zero);
            return longest;
        }
    }

    /// <summary>Finishes the payment under way.</summary>
    /// <returns>How many payments were acknowledged.</returns>
    public async Task<long> EndAsync()
    {
        _pace.Dispose();
        await _running;
        return _paid;
    }

    public void Dispose() => _pace.Dispose();

    private async Task RunAsync()
    {
        for (var number = 1; await _pace.WaitForNextTickAsync(); number++)
        {
            Task answered;
            lock (_lock)
            {
                var began = Stopwatch.GetTimestamp();
                answered = _ledgers.Count > 0 ? PayAsync(_ledgers, $"{Payee}-{number}", began) : Task.CompletedTask;
                _newest = (began, answered);
            }

            await answered;
        }
    }

    private async Task PayAsync(IReadOnlyList<LedgerName> ledgers, string id, long began)
    {
        await Task.WhenAll(ledgers.Select(ledger => _route.PayAsync(ledger, Payee, id)));
        var waited = Stopwatch.GetElapsedTime(began);
        lock (_lock)
        {
            _longest = waited > _longest ? waited : _longest;
            _paid += ledgers.Count;
        }

        _answers.Add();
    }
}

/// <summary>A way to the ledgers.</summary>
internal interface IPaymentRoute
{
    /// <summary>Pays one minor unit from the account <c>world</c>, and repeats the payment until it is acknowledged.</summary>
    /// <exception cref="BenchmarkException">The payment was refused.</exception>
    Task PayAsync(LedgerName ledger, string payee, string id);
}
