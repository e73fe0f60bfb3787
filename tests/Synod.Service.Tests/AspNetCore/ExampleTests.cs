using System.Data;
using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Ledger;

namespace Synod.AspNetCore.Tests;

/// <summary>The steps that docs/guides/dotnet.md adds to samples/wallets. The guide quotes this file.</summary>
public class ExampleTests
{
    [Fact]
    public async Task An_order_is_reserved_shipped_and_refunded_and_a_second_one_is_refused()
    {
        var euro = Asset.Parse("EUR/2");
        await using var app = CreateBuilder(euro).Build();
        app.MapPut("/wallets/{customer}/orders/{id}", async (int customer, int id, LedgerClient books) =>
        {
            var transfer = new Transfer(WalletOf(customer), AccountId.Parse("sales"), euro.ToAmount(20.00m));
            await books.SubmitAsync(new(TransactionId.Parse($"order-{id}"), transfer) { Pending = new(TimeSpan.FromDays(7)) });
        });
        app.MapPost("/orders/{id}/ship", async (int id, LedgerClient books) =>
        {
            await books.PostAsync(TransactionId.Parse($"order-{id}"));
        });
        app.MapPost("/orders/{id}/refund", async (int id, LedgerClient books) =>
        {
            var order = TransactionId.Parse($"order-{id}");
            await books.ReverseAsync(new ReverseTransaction(TransactionId.Parse($"{order}-refund"), reverses: order));
        });
        await StartWithMoneyAsync(app, euro);
        using var http = app.GetTestClient();

        using var first = await http.PutAsync("/wallets/1/orders/1", null);
        using var second = await http.PutAsync("/wallets/1/orders/2", null);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, second.StatusCode);
        Assert.Equal("2500 500", await ReadWalletAsync(app));

        using var shipment = await http.PostAsync("/orders/1/ship", null);
        Assert.Equal("500 500", await ReadWalletAsync(app));

        using var refund = await http.PostAsync("/orders/1/refund", null);
        Assert.Equal("2500 2500", await ReadWalletAsync(app));
    }

    [Fact]
    public async Task A_purchase_is_saved_and_paid_once_and_each_payment_gets_a_notice()
    {
        using var scratch = new Scratch();
        var shop = LedgerName.Parse("shop");
        var euro = Asset.Parse("EUR/2");
        var builder = CreateBuilder(euro);
        builder.Configuration["ConnectionStrings:shop"] = $"Data Source={scratch["shop.db"]};Pooling=False";

        builder.Services.AddDbContext<ShopDb>(db => db.UseSqlite(builder.Configuration.GetConnectionString("shop")));
        builder.Services.AddSynodPayments<ShopDb>();

        builder.Services.AddSynodEvents<Notifier>(shop, new() { Types = [EventType.Posted, EventType.PendingPosted] });

        await using var app = builder.Build();
        app.MapPut("/wallets/{customer}/purchases/{id}", async (int customer, int id, ShopDb db) =>
        {
            var purchase = new Purchase(id, customer, Price: 10.00m);
            var transfer = new Transfer(WalletOf(customer), AccountId.Parse("sales"), euro.ToAmount(purchase.Price));
            db.Purchases.Add(purchase);
            db.Pay(shop, new SubmitTransaction(TransactionId.Parse($"purchase-{id}"), transfer));
            await db.SaveOnceAsync();
        });
        await using (var scope = app.Services.CreateAsyncScope())
        {
            await scope.ServiceProvider.GetRequiredService<ShopDb>().Database.EnsureCreatedAsync();
        }

        app.MapGet("/notices", (ShopDb db) => db.Notices.Select(notice => notice.Text).OrderBy(text => text).ToListAsync());

        await StartWithMoneyAsync(app, euro);
        using var http = app.GetTestClient();

        using var first = await http.PutAsync("/wallets/1/purchases/1", null);
        using var repeat = await http.PutAsync("/wallets/1/purchases/1", null);
        using var withoutFunds = await http.PutAsync("/wallets/2/purchases/2", null);
        await app.Services.WaitForSynodEventsAsync();
        var notices = await http.GetStringAsync("/notices");

        Assert.Equal(HttpStatusCode.OK, repeat.StatusCode);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, withoutFunds.StatusCode);
        Assert.Equal("1500 1500", await ReadWalletAsync(app));
        Assert.Equal("""["Paid purchase-1","Paid top-up-1"]""", notices);
        await app.StopAsync();
    }

    private static WebApplicationBuilder CreateBuilder(Asset euro)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Services.AddSynodTestLedger().AddSynodProblemDetails();
        builder.Services.DeclareSynodLedger(new LedgerDeclaration(LedgerName.Parse("shop"))
        {
            Chart = [new("bank") { Asset = euro, NormalSide = NormalSide.Debit }, new("*") { Asset = euro }],
        });
        return builder;
    }

    private static async Task StartWithMoneyAsync(WebApplication app, Asset euro)
    {
        await app.StartAsync();
        var transfer = new Transfer(AccountId.Parse("bank"), WalletOf(1), euro.ToAmount(25.00m));
        await app.Services.GetRequiredService<LedgerClient>().SubmitAsync(new(TransactionId.Parse("top-up-1"), transfer));
    }

    private static async Task<string> ReadWalletAsync(WebApplication app)
    {
        var account = await app.Services.GetRequiredService<LedgerClient>().ReadAccountAsync(WalletOf(1));
        return $"{account.Balance} {account.Available}";
    }

    private static AccountId WalletOf(int customer) => AccountId.Parse($"wallets:{customer}");
}

public class WalletTests
{
    [Fact]
    public async Task A_repeated_top_up_counts_once()
    {
        await using var factory = new WebApplicationFactory<Wallet>().WithWebHostBuilder(host => host
            .UseSetting("ConnectionStrings:shop", $"Data Source={Guid.NewGuid()}.db")
            .ConfigureTestServices(services => services.AddSynodTestLedger()));
        using var http = factory.CreateClient();

        using var first = await http.PutAsync("/wallets/1/top-ups/1?euros=25.00", null);
        using var repeat = await http.PutAsync("/wallets/1/top-ups/1?euros=25.00", null);

        Assert.Equal(new Wallet("25.00", "25.00"), await http.GetFromJsonAsync<Wallet>("/wallets/1"));
    }
}

public sealed record Purchase(int Id, int Customer, decimal Price);

public sealed record Notice(string Id, string Text);

public sealed record Position(string Id, string? Cursor);

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Purchase> Purchases => Set<Purchase>();
    public DbSet<Notice> Notices => Set<Notice>();
    public DbSet<Position> Positions => Set<Position>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddSynodPayments();
        modelBuilder.Entity<Purchase>().Property(purchase => purchase.Id).ValueGeneratedNever();
        modelBuilder.Entity<Position>().HasData(new Position("notices", Cursor: null));
    }
}

public sealed class Notifier(ShopDb db) : ISynodEventHandler
{
    private IQueryable<Position> OwnPosition => db.Positions.Where(position => position.Id == "notices");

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

        db.Notices.Add(new Notice(happened.Id, $"Paid {happened.Subject}"));
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }
}
