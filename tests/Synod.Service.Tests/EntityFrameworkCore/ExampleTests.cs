using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Ledger;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>The code of docs/guides/entity-framework.md that the web shop lacks.</summary>
public class ExampleTests
{
    [Fact]
    public async Task An_order_is_paid_and_refunded_and_both_are_repeated_after_a_restore()
    {
        await using var shop = await Shop.CreateAsync();
        await shop.TopUpAsync("ada");
        var backup = shop.LedgerBackup;
        var services = new ServiceCollection();
        services.AddSingleton<TimeProvider>(shop.Time).AddSingleton(shop.Staff).AddDbContext<ShopDb>(shop.Database.Configure);
        services.AddSynodPayments<ShopDb>();
        await using var provider = services.BuildServiceProvider();
        await using var scope = provider.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        var payments = provider.GetRequiredService<SynodPayments<ShopDb>>();
        var (books, purchase) = (Shop.Books, new Purchase { Id = "1" });
        var transfer = new Transfer(Shop.WalletOf("ada"), Shop.Sales, new Amount(25));

        var id = TransactionId.Parse($"purchase-{purchase.Id}");
        db.Purchases.Add(purchase);
        db.Pay(books, new SubmitTransaction(id, transfer));
        await db.SaveChangesAsync();

        Assert.Equal("0 0", await shop.ReadWalletAsync("ada"));

        purchase.IsRefunded = true;
        db.SubmitAfterCommit(books, new ReverseTransaction(TransactionId.Parse($"{id}-refund"), reverses: id));
        await db.SaveChangesAsync();

        await shop.RestoreLedgerAsync(backup);
        var restoredTo = shop.Time.GetUtcNow();
        foreach (var difference in await payments.CompareAsync(books, since: restoredTo))
        {
            if (difference.Kind == PaymentDifferenceKind.MissingInLedger)
            {
                await payments.RepeatAsync(difference);
            }
        }

        Assert.NotNull((await shop.Staff.FindTransactionAsync(books, id))?.ReversedBy);
    }
}
