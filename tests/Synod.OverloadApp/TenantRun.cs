using System.Diagnostics;
using Synod.Client;
using Synod.Ledger;

namespace Synod.OverloadApp;

/// <summary>Makes the payments of one <see cref="TenantOffer"/>. Each has a fee, a reference and metadata.</summary>
internal sealed class TenantRun(TenantOffer offer, ISynodClient client)
{
    private const int MaxAmount = 9_999;
    private const uint Fee = 50;

    private readonly LedgerName[] _ledgers = Array.ConvertAll(offer.Ledgers, name => LedgerName.Parse(name));
    private readonly AccountId[] _accounts = Array.ConvertAll(offer.Accounts, name => AccountId.Parse(name));
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Random _random = new(offer.Seed);
    private readonly List<float> _latencies = [];
    private int _started;
    private ulong _amount;

    /// <summary>Returns when the last payment has ended.</summary>
    /// <param name="runCaller">Runs <see cref="PayUntilEndAsync"/> for the caller with this number, in a grain or on the pool.</param>
    public async Task<TenantResult> RunAsync(Func<int, Task> runCaller)
    {
        await Task.WhenAll(Enumerable.Range(0, offer.Callers).Select(runCaller));
        return new TenantResult(_amount, [.. _latencies]);
    }

    /// <summary>Makes one payment after another. It resumes on the caller's scheduler, as a grain's code does.</summary>
    public async Task PayUntilEndAsync()
    {
        while (_clock.Elapsed is var start && start.TotalSeconds < offer.Seconds)
        {
            var (ledger, payment) = DrawPayment();
            await client.SubmitAsync(ledger, payment);
            lock (_lock)
            {
                _latencies.Add((float)(_clock.Elapsed - start).TotalMilliseconds);
            }
        }
    }

    private (LedgerName Ledger, SubmitTransaction Payment) DrawPayment()
    {
        var order = $"{Guid.NewGuid():N}";
        lock (_lock)
        {
            var payer = _random.Next(_accounts.Length);
            var payee = (payer + _random.Next(1, _accounts.Length)) % _accounts.Length;
            var amount = (uint)_random.Next(MaxAmount) + 1;
            var price = new Transfer(_accounts[payer], _accounts[payee], new Amount(amount));
            var fee = new Transfer(_accounts[payer], _accounts[payer == 0 ? 1 : 0], new Amount(Fee));
            var payment = new SubmitTransaction(TransactionId.Parse(order), price, fee)
            {
                Reference = Reference.Parse(order),
                Metadata = Metadata.Of(("channel", "web"), ("order", order)),
            };
            _amount += amount + Fee;
            return (_ledgers[_started++ % _ledgers.Length], payment);
        }
    }
}
