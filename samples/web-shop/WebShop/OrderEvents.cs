using System.Data;
using Microsoft.EntityFrameworkCore;
using Synod.Client;
using Synod.Ledger;

namespace WebShop;

/// <summary>Applies each event to its order exactly once. That includes expiries, and refunds that support makes in the console.</summary>
public sealed class OrderEvents(ShopDb db) : ISynodEventHandler
{
    private IQueryable<Position> OwnPosition => db.Positions.Where(position => position.Id == nameof(OrderEvents));

    public Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        OwnPosition.Select(position => position.Cursor).SingleAsync(cancellationToken);

    public async Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken)
    {
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        var moved = await OwnPosition.Where(position => position.Cursor == happened.PreviousCursor)
            .ExecuteUpdateAsync(set => set.SetProperty(position => position.Cursor, happened.Cursor), cancellationToken);
        if (moved == 0)
        {
            throw new DBConcurrencyException("Another instance is ahead.");
        }

        if (happened.Data.Transaction is { } payment
            && Guid.TryParse(payment.OriginalReference ?? payment.Reference, out var id)
            && await db.Orders.FindAsync([id], cancellationToken) is { } order)
        {
            Apply(order, happened.Type, payment);
            await db.SaveChangesAsync(cancellationToken);
        }

        await transaction.CommitAsync(cancellationToken);
    }

    private void Apply(Order order, EventType type, MovedTransaction payment)
    {
        switch (type, order.Status)
        {
            case (EventType.Reserved, OrderStatus.Placed):
                order.Status = OrderStatus.Reserved;
                break;

            // A slow attempt has reserved the money after the shop gave up the order.
            case (EventType.Reserved, OrderStatus.Declined or OrderStatus.Cancelled):
                db.Outbox.Add(new OutboxMessage { OrderId = order.Id, Step = PaymentStep.Release });
                break;

            case (EventType.PendingVoided or EventType.PendingExpired, OrderStatus.Reserved or OrderStatus.Shipping):
                order.Status = OrderStatus.Cancelled;
                break;

            case (EventType.Posted or EventType.PendingPosted, _) when payment.Transfers.Sum(SalesOf) is not 0 and var amount:
                order.Charged += amount;
                order.Status = order.Charged > 0 ? OrderStatus.Paid : OrderStatus.Refunded;
                break;
        }
    }

    private static decimal SalesOf(Transfer transfer) =>
        transfer.Credit == Books.Sales ? Books.Euro.ToDecimal(transfer.Amount)
        : transfer.Debit == Books.Sales ? -Books.Euro.ToDecimal(transfer.Amount)
        : 0;
}
