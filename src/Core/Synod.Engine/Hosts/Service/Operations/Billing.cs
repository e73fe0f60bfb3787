using Synod.Engine.Ledgers;

namespace Synod.Engine.Hosts;

/// <summary>Ends a pending transaction at its real price. Repeating it is harmless.</summary>
/// <param name="Settlement">The pending transaction and its price.</param>
public sealed record SettleOrder(LedgerName Ledger, SettlePending Settlement) : LedgerWrite<OrderStep>("settle", Ledger)
{
    internal override async ValueTask<OrderStep> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        if (Settlement.Problem() is { } problem)
        {
            throw new ArgumentException(problem);
        }

        return await new OrderBilling(await service.FindBooksAsync(Ledger, cancellationToken)).SettleAsync(Settlement, cancellationToken);
    }
}

/// <summary>Changes what an order has charged. The result has an item for each transaction, or one refusal or failure.</summary>
/// <param name="Correction">The order and its correct transfers.</param>
/// <param name="IsPreview">True to change nothing.</param>
public sealed record CorrectOrder(LedgerName Ledger, CorrectTransaction Correction, bool IsPreview)
    : LedgerWrite<IReadOnlyList<OrderStep>>("correct", Ledger)
{
    internal override async ValueTask<IReadOnlyList<OrderStep>> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        if (Correction.Problem() is { } problem)
        {
            throw new ArgumentException(problem);
        }

        var billing = new OrderBilling(await service.FindBooksAsync(Ledger, cancellationToken));
        return await billing.CorrectAsync(Correction, IsPreview, cancellationToken);
    }
}
