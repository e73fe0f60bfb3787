using Synod.Client;
using Synod.Ledger;

namespace Synod.Drill;

/// <summary>Races a capture of an order with a raise that has <c>ifRemaining</c>. Each order must cost its newest amount.</summary>
internal sealed class CaptureRaces(FaultyCluster cluster, int shards) : IDisposable
{
    private const uint Ordered = 20;
    private const uint Captured = 15;
    private const uint Raised = 24;

    private static readonly AccountId Customer = AccountId.Parse("customer");

    private readonly LedgerName _ledger = LedgerName.Parse($"orders-{shards}");
    private readonly AccountId _shop = Enumerable.Range(0, 100).Select(number => AccountId.Parse($"shop-{number}"))
        .First(id => shards == 1 || Placement.ShardOf(id, shards) != Placement.ShardOf(Customer, shards));

    private readonly PeriodicTimer _pace = new(cluster.Plan.RacePause);
    private readonly Random _random = new(cluster.Plan.Seed + shards);
    private Task _racing = Task.CompletedTask;
    private int _orders;
    private int _refusedRaises;
    private int _refusedCaptures;

    public async Task StartAsync()
    {
        OpenAccount[] accounts =
            [.. new[] { Customer, _shop }.Select(id => new OpenAccount(id, Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited })];
        await cluster.CallAsync(client => client.CreateLedgerAsync(_ledger, shards));
        await cluster.CallAsync(client => client.OpenAccountsAsync(_ledger, accounts));
        _racing = RaceAsync();
    }

    public Task EndAsync()
    {
        _pace.Dispose();
        return _racing;
    }

    public override string ToString() =>
        $"In {_ledger}, {_orders} orders cost their newest amount, with {_refusedRaises} raises and {_refusedCaptures} captures refused.";

    public void Dispose() => _pace.Dispose();

    private async Task RaceAsync()
    {
        while (await _pace.WaitForNextTickAsync())
        {
            var order = Reservation($"order-{++_orders}", Ordered);
            var read = (await cluster.CallAsync(client => client.SubmitAsync(_ledger, order))).Value;
            var raise = RaiseAsync(order.Id, read.Remaining!);
            await Task.WhenAll(raise, CaptureAsync(order.Id));

            var successor = await raise;
            await cluster.CallAsync(client => client.PostAsync(_ledger, new PostPending(successor, null)));
            var shop = await cluster.CallAsync(client => client.ReadAccountAsync(_ledger, _shop));
            Assert.Equal((_orders * Raised, 0L), ((long)shop.CreditsPosted.Value, (long)shop.CreditsPending.Value));
        }
    }

    private async Task<TransactionId> RaiseAsync(TransactionId order, IReadOnlyList<Amount> remaining)
    {
        var raise = Reservation($"{order}-b", remaining[0].Value + Raised - Ordered) with { Replaces = order, IfRemaining = remaining };
        try
        {
            return (await cluster.CallAsync(client => client.SubmitAsync(_ledger, raise))).Value.Id;
        }
        catch (SynodProblemException refused) when (refused.Problem.Remaining is { } now && !now.SequenceEqual(remaining))
        {
            _refusedRaises++;
            return await RaiseAsync(order, now);
        }
    }

    private async Task CaptureAsync(TransactionId order)
    {
        // A raise has more steps, and would hardly ever come first without these reads.
        for (var reads = _random.Next(4); reads > 0; reads--)
        {
            await cluster.CallAsync(client => client.ReadTransactionAsync(_ledger, order));
        }

        try
        {
            var capture = new CapturePending(TransactionId.Parse($"{order}-parcel"), order, [new Amount(Captured)]);
            await cluster.CallAsync(client => client.CaptureAsync(_ledger, capture));
        }
        catch (SynodProblemException lost) when (lost.Problem.Code == "already-replaced")
        {
            _refusedCaptures++;
        }
    }

    private SubmitTransaction Reservation(string id, UInt128 amount) =>
        new(TransactionId.Parse(id), new Transfer(Customer, _shop, new Amount(amount))) { Pending = new PendingTerms(null) };
}
