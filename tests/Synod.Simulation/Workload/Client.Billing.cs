using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>Settlements and corrections: by the chosen entries, an order costs the one price that was acknowledged.</content>
internal sealed partial class Client
{
    /// <summary>Two prices race with each other, with two captures and with the timeout. Then two corrections race.</summary>
    /// <param name="payer">An account that may owe.</param>
    private async Task RacePricesAsync(AccountId payer, AccountId payee)
    {
        var order = new SubmitTransaction(NewId(), new Transfer(payer, payee, new Amount(10)))
        {
            Pending = new PendingTerms(_random.Chance(0.3) ? 1 : null),
        };
        await DecideAsync(order);
        var captures = Task.WhenAll(Enumerable.Range(0, 2).Select(_ => DecideAsync(new CapturePending(NewId(), order.Id, [new(1)]))));

        // Both are above the captures, and may be on either side of the estimate.
        var lower = (ulong)_random.Between(3, 12);
        var price = await WinningPriceAsync(order.Id, [lower, lower + 1], SettleAsync);
        await captures;
        RequireCost(order.Id, price);

        var corrected = await WinningPriceAsync(order.Id, [price - 1, price + 5], CorrectAsync);
        RequireCost(order.Id, corrected);

        async ValueTask<CommandResult> SettleAsync(ILedgerService service, Amount asked) =>
            (await service.RunAsync(new SettleOrder(Topology.Ledger, new(order.Id, asked)), CancellationToken.None)).Result;

        async ValueTask<CommandResult> CorrectAsync(ILedgerService service, Amount asked)
        {
            var correction = new CorrectTransaction(order.Id, [new Transfer(payer, payee, asked)]) { Revision = 0 };
            var steps = await service.RunAsync(new CorrectOrder(Topology.Ledger, correction, IsPreview: false), CancellationToken.None);
            return steps[0].Result;
        }
    }

    /// <summary>Asks for each price until it is answered. Exactly one must be accepted, and the others must conflict with it.</summary>
    private async Task<ulong> WinningPriceAsync(
        TransactionId order, ulong[] prices, Func<ILedgerService, Amount, ValueTask<CommandResult>> ask)
    {
        var results = await Task.WhenAll(prices.Select(InsistAsync));
        return prices.Where((_, i) => results[i] is CommandResult.Done).ToArray() is [var winner]
            && results.OfType<CommandResult.Refused>().All(lost => lost.Why.Code == RefusalCode.TransactionConflict)
                ? winner
                : throw new SimulationFailedException(
                    Checkers.BooksBalance, $"The order {order} has no single price: {string.Join<object>("; ", results)}");

        async Task<CommandResult> InsistAsync(ulong price)
        {
            while (true)
            {
                await ThinkAsync();
                var reply = await CallAsync($"price {order} at {price}", service => ask(service, new Amount(price)));
                if (reply.Value is CommandResult.Done or CommandResult.Refused)
                {
                    return reply.Value;
                }
            }
        }
    }

    private void RequireCost(TransactionId order, ulong price)
    {
        var cost = _deployment.Chains.SelectMany(chain => chain.Entries).Sum(entry => entry switch
        {
            PendingPosted posted when posted.Id == order => (long)posted.Transfers[0].Amount.Value,
            TransactionPosted posted when IsStep(posted) => (posted.Reverses is null ? 1 : -1) * (long)posted.Transfers[0].Amount.Value,
            _ => 0,
        });
        if (cost != (long)price)
        {
            throw new SimulationFailedException(Checkers.BooksBalance, $"The order {order} has the price {price}, and costs {cost}.");
        }

        bool IsStep(TransactionPosted posted) => posted.Additions?.Capture?.Reservation == order
            || (posted.Id.Value.StartsWith("synod:", StringComparison.Ordinal)
                && posted.Id.Value.EndsWith($":{order}", StringComparison.Ordinal));
    }
}
