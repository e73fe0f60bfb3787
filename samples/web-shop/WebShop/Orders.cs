using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.EntityFrameworkCore;
using Synod.Client;
using Synod.Ledger;

namespace WebShop;

public sealed record NewOrder(int Customer, string Item);

/// <summary>Each request saves the change of an order together with its command for the ledger.</summary>
public static class Orders
{
    private static readonly Dictionary<string, decimal> Prices = new() { ["atlas"] = 25.00m, ["novel"] = 12.50m };

    public static void MapOrders(this IEndpointRouteBuilder app)
    {
        var order = app.MapGroup("/orders/{id}");
        order.MapGet("", ReadAsync);
        order.MapPut("", PlaceAsync);
        order.MapPost("/ship", ShipAsync);
        order.MapPost("/cancel", CancelAsync);
        order.MapPost("/refund", RefundAsync);
    }

    private static async Task<Results<Ok<Order>, NotFound>> ReadAsync(Guid id, ShopDb db) =>
        await db.Orders.FindAsync(id) is { } order ? TypedResults.Ok(order) : TypedResults.NotFound();

    // The caller chooses the id, so a retry or a double click places one order.
    private static async Task<Results<Created, ProblemHttpResult>> PlaceAsync(Guid id, NewOrder wanted, ShopDb db)
    {
        if (!Prices.TryGetValue(wanted.Item, out var price))
        {
            return TypedResults.Problem($"The shop sells only: {string.Join(", ", Prices.Keys)}.", statusCode: 400);
        }

        var order = new Order { Id = id, Customer = wanted.Customer, Item = wanted.Item, Price = price, Reserved = price };
        var transfer = new Transfer(Books.WalletOf(order.Customer), Books.Sales, Books.Euro.ToAmount(order.Price));
        var reservation = new SubmitTransaction(order.Payment, transfer)
        {
            Pending = new PendingTerms(TimeSpan.FromDays(7)),
            Reference = order.Reference,
            Metadata = Metadata.Of(("item", order.Item)),
        };
        db.Orders.Add(order);
        db.Pay(Books.Name, reservation);
        await db.SaveOnceAsync();
        return TypedResults.Created($"/orders/{id}");
    }

    private static async Task<Results<Accepted, ProblemHttpResult>> ShipAsync(Guid id, ShopDb db)
    {
        var order = await db.Orders.FindAsync(id);
        return order is { Status: OrderStatus.Reserved }
            ? await ChangeAsync(db, order, OrderStatus.Shipping, [new PostPending(order.NewestPayment, Amounts: null)])
            : Refuse(order);
    }

    private static async Task<Results<Accepted, ProblemHttpResult>> CancelAsync(Guid id, ShopDb db)
    {
        var order = await db.Orders.FindAsync(id);
        return order is { Status: OrderStatus.Reserved }
            ? await ChangeAsync(db, order, OrderStatus.Cancelled, [new VoidPending(order.NewestPayment)])
            : Refuse(order);
    }

    private static async Task<Results<Accepted, ProblemHttpResult>> RefundAsync(Guid id, ShopDb db, LedgerClient books)
    {
        var order = await db.Orders.FindAsync(id);
        return order is { Status: OrderStatus.PartlyPaid or OrderStatus.Paid }
            ? await ChangeAsync(db, order, OrderStatus.Refunding, await Refunds.PlanAsync(books, order))
            : Refuse(order);
    }

    // The status is a concurrency token: of a shipment and a cancellation at the same moment, only one is saved and sent.
    private static async Task<Results<Accepted, ProblemHttpResult>> ChangeAsync(
        ShopDb db, Order order, OrderStatus next, Command[] commands)
    {
        order.Status = next;
        order.Refusal = null;
        foreach (var command in commands)
        {
            db.SubmitAfterCommit(Books.Name, command);
        }

        try
        {
            await db.SaveChangesAsync();
            return TypedResults.Accepted($"/orders/{order.Id}");
        }
        catch (DbUpdateConcurrencyException)
        {
            return TypedResults.Problem("The order's status has just changed.", statusCode: 409);
        }
    }

    private static Results<Accepted, ProblemHttpResult> Refuse(Order? order) => order is null
        ? TypedResults.Problem("There is no such order.", statusCode: 404)
        : TypedResults.Problem($"The order's status is {order.Status}.", statusCode: 409);
}
