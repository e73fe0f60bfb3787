using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Ledger;

namespace Synod.AspNetCore.Tests;

/// <summary>A shop whose routes call the ledger directly. The guide to .NET quotes this code.</summary>
public class ExampleTests
{
    [Fact]
    public async Task A_customer_tops_up_orders_and_is_refused_a_second_order()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Services.AddSynodTestLedger().DeclareSynodLedger(Books.Ledger).AddSynodProblemDetails();
        await using var app = builder.Build();
        app.MapPut("/wallets/{customer}/top-ups/{id}", TopUpAsync);
        app.MapGet("/wallets/{customer}", ReadAsync);
        app.MapPut("/wallets/{customer}/orders/{order}", ReserveAsync);
        app.MapPost("/orders/{order}/ship", ShipAsync);
        await app.StartAsync();
        using var http = app.GetTestClient();

        using var topUp = await http.PutAsync("/wallets/1/top-ups/1?euros=30.00", null);
        using var first = await http.PutAsync("/wallets/1/orders/first?price=25.00", null);
        using var second = await http.PutAsync("/wallets/1/orders/second?price=25.00", null);
        var reserved = await http.GetFromJsonAsync<Wallet>("/wallets/1");
        using var shipment = await http.PostAsync("/orders/first/ship", null);

        Assert.Equal(HttpStatusCode.UnprocessableEntity, second.StatusCode);
        Assert.Equal(new Wallet(30, 5), reserved);
        Assert.Equal(new Wallet(5, 5), await http.GetFromJsonAsync<Wallet>("/wallets/1"));
    }

    private static async Task TopUpAsync(int customer, string id, decimal euros, LedgerClient books)
    {
        var transfer = new Transfer(Debit: Books.Bank, Credit: Books.WalletOf(customer), Books.Euro.ToAmount(euros));
        await books.SubmitAsync(new(TransactionId.Parse($"top-up-{id}"), transfer));
    }

    private static async Task<Wallet> ReadAsync(int customer, LedgerClient books)
    {
        var account = await books.FindAccountAsync(Books.WalletOf(customer));
        return new Wallet(Books.Euro.ToDecimal(account?.Balance ?? 0), Books.Euro.ToDecimal(account?.Available ?? 0));
    }

    private static async Task ReserveAsync(int customer, TransactionId order, decimal price, LedgerClient books)
    {
        var transfer = new Transfer(Books.WalletOf(customer), Books.Sales, Books.Euro.ToAmount(price));
        await books.SubmitAsync(new(order, transfer) { Pending = new(TimeSpan.FromDays(7)) });
    }

    private static async Task ShipAsync(TransactionId order, LedgerClient books)
    {
        await books.PostAsync(order);
    }

    public sealed record Wallet(decimal Balance, decimal Available);

    private static class Books
    {
        public static readonly Asset Euro = Asset.Parse("EUR/2");
        public static readonly AccountId Bank = AccountId.Parse("bank");
        public static readonly AccountId Sales = AccountId.Parse("sales");

        public static readonly LedgerDeclaration Ledger = new(LedgerName.Parse("shop"))
        {
            Chart = [new("bank") { Asset = Euro, NormalSide = NormalSide.Debit }, new("*") { Asset = Euro }],
        };

        public static AccountId WalletOf(int customer) => AccountId.Parse($"wallets:{customer}");
    }
}
