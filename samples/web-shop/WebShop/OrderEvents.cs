using System.Data;
using Microsoft.EntityFrameworkCore;
using Synod.Client;
using Synod.Ledger;

namespace WebShop;

/// <summary>Applies each event to its order exactly once. That includes expiries, and the actions of staff in the console.</summary>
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

    private static void Apply(Order order, EventType type, MovedTransaction payment)
    {
        var amount = Books.SalesOf(payment.Transfers);
        order.Charged += type is EventType.Posted or EventType.PendingPosted ? amount : 0;
        if ((payment.PartOf ?? payment.Id) == order.NewestPayment)
        {
            // A replacement is no cancellation. Its successor, with the same reference, has the next event.
            if (payment.ReplacedBy is { } successor)
            {
                order.Successor = successor.Value;
                return;
            }

            order.Reserved = type switch
            {
                EventType.Reserved => amount,
                EventType.Posted => payment.PartOf is null ? 0 : order.Reserved - amount,
                EventType.PendingPosted or EventType.PendingVoided or EventType.PendingExpired => 0,
                _ => order.Reserved,
            };
        }

        // Staff can capture or refund any part, so the amounts decide, and not the event's type.
        order.Status = order switch
        {
            { Reserved: > 0, Status: OrderStatus.Reserved or OrderStatus.Shipping } => order.Status,
            { Charged: > 0 } => order.ChargedStatus,
            { Status: OrderStatus.Reserved or OrderStatus.Shipping } => OrderStatus.Cancelled,
            { Status: OrderStatus.PartlyPaid or OrderStatus.Paid or OrderStatus.Refunding } => OrderStatus.Refunded,
            _ => order.Status,
        };
    }
}
