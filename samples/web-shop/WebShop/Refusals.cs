using Microsoft.EntityFrameworkCore;
using Synod.EntityFrameworkCore;
using Synod.Ledger;

namespace WebShop;

/// <summary>Handles the commands that the ledger refuses after the shop has saved them.</summary>
public static class Refusals
{
    public static async Task<bool> HandleAsync(PaymentDifference refused, IServiceProvider services, CancellationToken stop)
    {
        var db = services.GetRequiredService<ShopDb>();
        switch (refused.Command)
        {
            case PostPending post when refused.Refusal?.ReplacedBy is { } successor:
                db.SubmitAfterCommit(Books.Name, post with { Id = successor });
                break;
            case VoidPending when refused.Refusal?.ReplacedBy is { } successor:
                db.SubmitAfterCommit(Books.Name, new VoidPending(successor));
                break;
            case ReverseTransaction refund
                when await db.Orders.FindAsync([Guid.Parse(refund.Reference.Value)], stop) is { Status: OrderStatus.Refunding } order:
                order.Status = order.ChargedStatus;
                order.Refusal = refused.Refusal?.Code;
                break;
        }

        await db.SaveChangesAsync(stop);

        // OrderEvents records how a reservation has ended. Only an order that has lost its reservation needs staff.
        return refused.Command is not SubmitTransaction;
    }
}
