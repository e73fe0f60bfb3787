using Synod.Ledger;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>After a restore of either store, or a void by staff, each difference is listed, and nothing else.</summary>
public class RestoreTests
{
    private static readonly string[] Customers = ["ada", "bob", "cora", "dan", "eve"];
    private static readonly PendingTerms NoTimeout = new(TimeoutSeconds: null);

    [Fact]
    public Task The_ledger_is_restored_beside_SQLite() => RestoreLedgerAsync(ShopDatabase.Sqlite);

    [Fact]
    public Task SQLite_is_restored() => RestoreDatabaseAsync(ShopDatabase.Sqlite);

    [Fact]
    public Task Staff_void_beside_SQLite() => VoidAsync(ShopDatabase.Sqlite);

    [FactIf(Has.Postgres), Trait("Tier", "Thorough")]
    public async Task The_same_holds_on_PostgreSQL()
    {
        await RestoreLedgerAsync(ShopDatabase.Postgres);
        await RestoreDatabaseAsync(ShopDatabase.Postgres);
        await VoidAsync(ShopDatabase.Postgres);
    }

    [Fact]
    public async Task A_comparison_beyond_the_retention_is_refused()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop, new() { Retention = TimeSpan.FromDays(2) });

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
            () => app.Payments.CompareAsync(Shop.Books, shop.Time.GetUtcNow().AddDays(-3)));
    }

    private static async Task RestoreLedgerAsync(string provider)
    {
        await using var shop = await Shop.CreateAsync(provider);
        await using var app = new ShopInstance(shop);
        var since = await PlayBeforeBackupAsync(shop, app);

        // The backup has the reservation of the next payment, but not that payment.
        var backup = 0;
        app.AtFirst(Step.Response, () => Task.FromResult(backup = shop.LedgerBackup));
        await PlayAfterBackupAsync(app);
        Assert.Empty(await app.Payments.CompareAsync(Shop.Books, since));
        var wallets = await ReadWalletsAsync(shop);

        // The restored ledger dates all that it has at the time of the restore.
        await shop.RestoreLedgerAsync(backup);
        var restored = await ReadWalletsAsync(shop);
        var afterRestore = shop.Time.GetUtcNow().AddSeconds(30);
        shop.Time.Advance(TimeSpan.FromSeconds(61));
        await app.Payments.SweepAsync();
        var differences = await app.Payments.CompareAsync(Shop.Books, afterRestore);

        Assert.Equal(restored, await ReadWalletsAsync(shop));
        Assert.All(differences, one => Assert.Equal(PaymentDifferenceKind.MissingInLedger, one.Kind));
        Assert.Equal(["dan", "eve", "ada-refund", "bob", "cora", "gift"], differences.Select(one => one.Id.Value));
        foreach (var difference in differences.Concat(differences))
        {
            await app.Payments.RepeatAsync(difference);
        }

        Assert.Equal(wallets, await ReadWalletsAsync(shop));
        Assert.Empty(await app.Payments.CompareAsync(Shop.Books, afterRestore));
    }

    private static async Task RestoreDatabaseAsync(string provider)
    {
        await using var shop = await Shop.CreateAsync(provider);
        await using var app = new ShopInstance(shop);
        var since = await PlayBeforeBackupAsync(shop, app);
        var backup = await shop.Database.ReadAsync();
        await PlayAfterBackupAsync(app);
        var wallets = await ReadWalletsAsync(shop);

        await shop.Database.RestoreAsync(backup);
        await using var restarted = new ShopInstance(shop);
        await restarted.Payments.SweepAsync();
        var differences = await restarted.Payments.CompareAsync(Shop.Books, since);

        Assert.All(differences, one => Assert.Equal(PaymentDifferenceKind.MissingInDatabase, one.Kind));
        Assert.Equal(
            ["ada-refund", "bob", "cora", "dan", "eve", "gift"], differences.Select(one => one.Id.Value).Order(StringComparer.Ordinal));
        await Assert.ThrowsAsync<ArgumentException>(() => restarted.Payments.RepeatAsync(differences[0]));

        // The application saves the lost changes again, and nothing is paid twice.
        await PlayAfterBackupAsync(restarted);
        Assert.Equal(wallets, await ReadWalletsAsync(shop));
        Assert.Empty(await restarted.Payments.CompareAsync(Shop.Books, since));
    }

    private static async Task VoidAsync(string provider)
    {
        await using var shop = await Shop.CreateAsync(provider);
        await using var app = new ShopInstance(shop);
        var since = await PlayBeforeBackupAsync(shop, app);
        await shop.Staff.VoidAsync(Shop.Books, Shop.Id("bob"));
        await app.SubmitAsync(new CapturePending(Shop.Id("cora-parcel"), Shop.Id("cora"), Amounts: null));
        app.AtFirst(Step.Committed, async () => await shop.Staff.VoidAsync(Shop.Books, await shop.FindPendingAsync()));

        await app.BuyAsync(Shop.PaymentOf("dan"));
        await app.Payments.SweepAsync();

        var differences = await app.Payments.CompareAsync(Shop.Books, since);
        Assert.Equal(
            ["MissingInDatabase bob", "Refused dan"], differences.Select(one => $"{one.Kind} {one.Id}").Order(StringComparer.Ordinal));
    }

    // Returns a time after all that it has done.
    private static async Task<DateTimeOffset> PlayBeforeBackupAsync(Shop shop, ShopInstance app)
    {
        foreach (var customer in Customers)
        {
            await shop.TopUpAsync(customer, 50);
        }

        await app.BuyAsync(Shop.PaymentOf("ada"));
        await app.BuyAsync(Shop.PaymentOf("bob") with { Pending = NoTimeout });
        await app.BuyAsync(Shop.PaymentOf("cora") with { Pending = NoTimeout });
        await app.Payments.SweepAsync();
        var later = shop.Time.GetUtcNow().AddMinutes(1);
        shop.Time.Advance(TimeSpan.FromMinutes(2));
        return later;
    }

    private static async Task PlayAfterBackupAsync(ShopInstance app)
    {
        var gift = new Transfer(Shop.Bank, Shop.WalletOf("eve"), new Amount(7));
        var expiry = Timestamp.From(new DateTimeOffset(2099, 1, 1, 0, 0, 0, TimeSpan.Zero));
        await app.BuyAsync(Shop.PaymentOf("dan"));
        await app.BuyAsync(Shop.PaymentOf("eve"));
        await app.SubmitAsync(Shop.RefundOf("ada"));
        await app.SubmitAsync(new PostPending(Shop.Id("bob"), [new Amount(20)]));
        await app.SubmitAsync(new VoidPending(Shop.Id("cora")));
        await app.SubmitAsync(new SubmitTransaction(Shop.Id("gift"), gift) { Expiries = [new(0, expiry)] });
    }

    private static async Task<string> ReadWalletsAsync(Shop shop) =>
        string.Join(", ", await Task.WhenAll(Customers.Select(customer => shop.ReadWalletAsync(customer))));
}
