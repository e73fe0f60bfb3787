using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http.HttpResults;
using Synod.Client;
using Synod.Ledger;

namespace WebShop;

public sealed record TopUp(decimal Amount);

[JsonNumberHandling(JsonNumberHandling.WriteAsString)]
public sealed record Wallet(decimal Balance, decimal Available);

/// <summary>These requests change nothing in the shop's database, so they call the ledger directly.</summary>
public static class Wallets
{
    public static void MapWallets(this IEndpointRouteBuilder app)
    {
        app.MapGet("/wallets/{customer}", ReadAsync);
        app.MapPut("/wallets/{customer}/top-ups/{id}", TopUpAsync);
    }

    private static async Task<Wallet> ReadAsync(int customer, LedgerClient books)
    {
        var account = await books.FindAccountAsync(Books.WalletOf(customer));
        return new Wallet(Books.Euro.ToDecimal(account?.Balance ?? 0), Books.Euro.ToDecimal(account?.Available ?? 0));
    }

    private static async Task<Results<NoContent, ProblemHttpResult>> TopUpAsync(int customer, Guid id, TopUp topUp, LedgerClient books)
    {
        if (topUp.Amount is <= 0 or > 10_000 || topUp.Amount != decimal.Round(topUp.Amount, Books.Euro.Scale))
        {
            return TypedResults.Problem("Top up 0.01 to 10000.00 EUR, in whole cents.", statusCode: 400);
        }

        var transfer = new Transfer(Debit: Books.Bank, Credit: Books.WalletOf(customer), Books.Euro.ToAmount(topUp.Amount));
        await books.SubmitAsync(new SubmitTransaction(TransactionId.Parse($"top-up-{id}"), transfer));
        return TypedResults.NoContent();
    }
}
