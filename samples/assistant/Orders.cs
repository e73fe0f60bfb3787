using Microsoft.EntityFrameworkCore;
using Synod.Ledger;

namespace Assistant;

public sealed record NewOrder(string Item);

public static class Orders
{
    private static readonly Dictionary<string, decimal> Prices = new() { ["export"] = 3.00m, ["fine-tuning"] = 25.00m };

    /// <summary>The caller chooses the id, so a retry or a double click places one order.</summary>
    public static async Task<IResult> PlaceAsync(Guid id, NewOrder wanted, Caller caller, AppDb db, CancellationToken stop)
    {
        if (!Prices.TryGetValue(wanted.Item, out var price))
        {
            return Results.Problem($"Order one of: {string.Join(", ", Prices.Keys)}.", statusCode: 400);
        }

        var transfer = new Transfer(Books.Credits, Books.Sales, Books.Usd.ToAmount(price));
        db.Orders.Add(new Order(caller.Business.Id, id, wanted.Item, price));
        db.Pay(caller.Ledger.Name, new(TransactionId.Parse($"order:{id}"), transfer) { Reference = Reference.Parse(wanted.Item) });
        await db.SaveOnceAsync(stop);
        return Results.NoContent();
    }

    public static Task<List<Order>> ListAsync(Caller caller, AppDb db, CancellationToken stop) =>
        db.Orders.Where(order => order.BusinessId == caller.Business.Id).ToListAsync(stop);
}
