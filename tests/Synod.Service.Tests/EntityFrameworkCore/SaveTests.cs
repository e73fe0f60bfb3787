using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Ledger;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>What a request sees when it saves a payment.</summary>
public class SaveTests
{
    private static readonly SubmitTransaction Ada = Shop.PaymentOf("ada");
    private static readonly SubmitTransaction Bob = Shop.PaymentOf("bob");

    [Fact]
    public async Task The_payment_is_the_one_that_a_plain_call_makes_and_its_metadata_is_nowhere_else()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada");

        await app.BuyAsync(Ada);

        Assert.False((await shop.Staff.SubmitAsync(Shop.Books, Ada)).IsNew);
        var withMetadata = await shop.Staff.ListTransactionsAsync(Shop.Books, new() { Search = "street" }).ToListAsync();
        Assert.Equal(Ada.Id, Assert.Single(withMetadata).Id);
        await app.Payments.SweepAsync();
        Assert.All(
            (await shop.Database.ReadAsync()).Rows,
            row => Assert.DoesNotContain("street", row.Command + row.Metadata, StringComparison.Ordinal));

        await app.SubmitAsync(Shop.RefundOf("ada"));
        Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));
    }

    [Fact]
    public async Task A_refusal_saves_and_reserves_nothing_and_the_same_context_can_try_again()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada");
        await shop.TopUpAsync("bob", 24);

        await app.UseAsync(async db =>
        {
            ShopInstance.Place(db, Ada);
            ShopInstance.Place(db, Bob);
            var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => db.SaveChangesAsync());

            Assert.Equal(ProblemCodes.InsufficientFunds, refusal.Problem.Code);
            Assert.Empty((await shop.Database.ReadAsync()).Purchases);
            Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));

            await shop.TopUpAsync("bob", 1);
            await db.SaveChangesAsync();
        });

        Assert.Equal(("0 0", "0 0"), (await shop.ReadWalletAsync("ada"), await shop.ReadWalletAsync("bob")));
    }

    [Fact]
    public async Task A_double_click_needs_the_money_once_and_the_slower_request_learns_that_it_is_saved()
    {
        await using var shop = await Shop.CreateAsync();
        await using var slow = new ShopInstance(shop);
        await using var fast = new ShopInstance(shop);
        await shop.TopUpAsync("ada");
        slow.AtFirst(Step.Response, () => fast.BuyAsync(Ada));

        await Assert.ThrowsAsync<PaymentAlreadySavedException>(() => slow.BuyAsync(Ada));

        Assert.Equal("0 0", await shop.ReadWalletAsync("ada"));
    }

    [Fact]
    public async Task An_id_is_saved_once_even_after_its_row_is_deleted_and_other_content_is_a_conflict()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada", 100);
        await app.BuyAsync(Ada);
        await app.SubmitAsync(Shop.RefundOf("ada") with { Amounts = [new Amount(1)] });

        await Assert.ThrowsAsync<PaymentAlreadySavedException>(() => PayAsync(Ada));
        await AssertConflictAsync(() => PayAsync(Shop.PaymentOf("ada", 26)));
        await AssertConflictAsync(() => app.SubmitAsync(Shop.RefundOf("ada")));

        shop.Time.Advance(TimeSpan.FromDays(36));
        await app.Payments.SweepAsync();
        Assert.DoesNotContain((await shop.Database.ReadAsync()).Rows, row => row.Command is not null);
        await Assert.ThrowsAsync<PaymentAlreadySavedException>(() => PayAsync(Ada));
        await AssertConflictAsync(() => PayAsync(Shop.PaymentOf("ada", 26)));
        Assert.Equal("76 76", await shop.ReadWalletAsync("ada"));

        // Without an order, whose own key would refuse it.
        Task PayAsync(SubmitTransaction payment) => app.UseAsync(db =>
        {
            db.Pay(Shop.Books, payment);
            return db.SaveChangesAsync();
        });

        static async Task AssertConflictAsync(Func<Task> save) =>
            Assert.Equal(ProblemCodes.TransactionConflict, (await Assert.ThrowsAsync<SynodProblemException>(save)).Problem.Code);
    }

    [Fact]
    public async Task SaveOnceAsync_drops_a_repeat_and_still_throws_for_other_content()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada", 100);
        var outcomes = new List<(bool IsSaved, bool HasChanges)>();

        await PayOnceAsync(Ada);
        await PayOnceAsync(Ada);

        await Assert.ThrowsAsync<SynodProblemException>(() => PayOnceAsync(Shop.PaymentOf("ada", 26)));
        Assert.Equal([(true, false), (false, false)], outcomes);
        Assert.Equal("75 75", await shop.ReadWalletAsync("ada"));

        Task PayOnceAsync(SubmitTransaction payment) => app.UseAsync(async db =>
        {
            db.Pay(Shop.Books, payment);
            outcomes.Add((await db.SaveOnceAsync(), db.ChangeTracker.HasChanges()));
        });
    }

    [Fact]
    public async Task A_concurrency_conflict_releases_the_reservation_at_once()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada");

        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => app.UseAsync(db =>
        {
            db.Purchases.Remove(new Purchase { Id = "gone" });
            db.Pay(Shop.Books, Ada);
            return db.SaveChangesAsync();
        }));

        Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));
    }

    [Fact]
    public async Task A_commit_that_comes_after_the_sweeper_fails_and_can_be_repeated()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await using var other = new ShopInstance(shop);
        await shop.TopUpAsync("ada");
        app.AtFirst(Step.Response, () =>
        {
            shop.Time.Advance(TimeSpan.FromSeconds(61));
            return other.Payments.SweepAsync();
        });

        var failure = await Assert.ThrowsAsync<DbUpdateException>(() => app.BuyAsync(Ada));

        Assert.EndsWith("Save again.", failure.Message, StringComparison.Ordinal);
        Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));
        await app.BuyAsync(Ada);
        Assert.Equal("0 0", await shop.ReadWalletAsync("ada"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_execution_strategy_that_repeats_pays_once(bool hasCommitted)
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop, addContext: (services, configure) => services.AddDbContext<ShopDb>(
            options => configure(options.UseSqlite(sqlite => sqlite.ExecutionStrategy(needs => new RetryOnce(needs))))));
        await shop.TopUpAsync("ada", 50);
        app.AtFirst(hasCommitted ? Step.Committed : Step.Commit, () => throw new TimeoutException());

        var failure = await Record.ExceptionAsync(() => app.BuyAsync(Ada));

        Assert.Equal(hasCommitted ? typeof(PaymentAlreadySavedException) : null, failure?.GetType());
        Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));
        Assert.Single((await shop.Database.ReadAsync()).Purchases);
    }

    [Fact]
    public async Task A_pooled_context_and_a_detached_entry_leave_no_payment_behind()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(
            shop, addContext: (services, configure) => services.AddPooledDbContextFactory<ShopDb>(configure));
        var factory = app.Services.GetRequiredService<IDbContextFactory<ShopDb>>();
        await shop.TopUpAsync("ada");
        await shop.TopUpAsync("bob");
        var first = await factory.CreateDbContextAsync();
        ShopInstance.Place(first, Ada);
        await first.DisposeAsync();

        await using var second = await factory.CreateDbContextAsync();
        second.Pay(Shop.Books, Shop.PaymentOf("bob", 1)).State = EntityState.Detached;
        ShopInstance.Place(second, Bob);
        second.Pay(Shop.Books, Bob);
        await second.SaveChangesAsync();

        Assert.Same(first, second);
        Assert.Equal(("25 25", "0 0"), (await shop.ReadWalletAsync("ada"), await shop.ReadWalletAsync("bob")));
    }

    [Fact]
    public async Task A_payment_that_the_ledger_would_refuse_after_the_commit_is_captured()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada", 30);
        app.AtFirst(Step.Committed, () => shop.Staff.SubmitAsync(Shop.Books, Shop.PaymentOf("ada", 5) with { Id = Shop.Id("tip") }));

        await app.BuyAsync(Ada with { Bounds = [new(Shop.WalletOf("ada"), AtLeast: new Amount(5))] });

        var paid = await shop.Staff.ReadTransactionAsync(Shop.Books, Ada.Id);
        Assert.NotNull(paid.PartOf);
        Assert.Equal(Ada.Reference.Value, paid.OriginalReference);
        Assert.Equal(Ada.Metadata, paid.Metadata);
        Assert.Equal("0 0", await shop.ReadWalletAsync("ada"));

        // Another instance sends the row again.
        await using var other = new ShopInstance(shop);
        await other.Payments.SweepAsync();
        var differences = await other.Payments.CompareAsync(Shop.Books, shop.Time.GetUtcNow());
        Assert.Equal(["tip", "top-up-0"], differences.Select(one => one.Id.Value).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_pending_payment_keeps_its_money_if_its_bound_fails_after_the_commit()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada", 30);
        var bound = new Bound(Shop.WalletOf("ada"), AtLeast: new Amount(5));
        app.AtFirst(Step.Committed, () => shop.Staff.SubmitAsync(Shop.Books, Shop.PaymentOf("ada", 5) with { Id = Shop.Id("tip") }));

        await app.BuyAsync(Ada with { Pending = new PendingTerms(TimeSpan.FromHours(1)), Bounds = [bound] });

        Assert.Equal(Ada.Id, await shop.FindPendingAsync());
        Assert.Equal("25 0", await shop.ReadWalletAsync("ada"));

        // Another instance sends the row again.
        await using var other = new ShopInstance(shop);
        await other.Payments.SweepAsync();
        Assert.Empty(await other.Payments.ListRefusedAsync());
    }

    // The payer on the other shard lacks the funds for a replacement. So the payment is captured, or reserved anew if it is pending.
    [Theory]
    [InlineData(false, "0 0")]
    [InlineData(true, "25 0")]
    public async Task Payers_on_two_of_four_shards_need_their_money_once(bool isPending, string wallet)
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        var ledger = LedgerName.Parse("sharded");
        var layout = new ShardLayout(4);
        var friend = Enumerable.Range(1, 100).Select(number => $"friend-{number}")
            .First(name => layout.ShardOf(Shop.WalletOf(name)) != layout.ShardOf(Shop.WalletOf("ada")));
        await shop.CreateLedgerAsync(ledger, layout.Shards);
        await shop.TopUpAsync("ada", ledger: ledger);
        await shop.TopUpAsync(friend, ledger: ledger);
        var payment = Ada with
        {
            Transfers = [Ada.Transfers[0], Shop.PaymentOf(friend).Transfers[0]],
            Pending = isPending ? new PendingTerms(TimeSpan.FromHours(1)) : null,
        };

        await app.BuyAsync(payment, ledger);

        var paid = await shop.Staff.ReadTransactionAsync(ledger, Ada.Id);
        Assert.Equal(isPending, paid.PartOf is null);

        // Another instance sends the row again.
        await using var other = new ShopInstance(shop);
        await other.Payments.SweepAsync();
        Assert.Empty(await other.Payments.ListRefusedAsync());
        Assert.Equal((wallet, wallet), (await shop.ReadWalletAsync("ada", ledger), await shop.ReadWalletAsync(friend, ledger)));
    }

    [Fact]
    public async Task A_void_does_not_overtake_a_capture_that_an_outage_has_held_back()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada");
        await app.BuyAsync(Ada with { Pending = new PendingTerms(TimeoutSeconds: null) });
        app.AtStep = step => step == Step.Request ? throw new SynodUnavailableException("Down.") : Task.CompletedTask;
        await app.SubmitAsync(new CapturePending(Shop.Id("deposit"), Ada.Id, [new Amount(5)]));
        app.AtStep = _ => Task.CompletedTask;

        await app.SubmitAsync(new VoidPending(Ada.Id));

        Assert.Equal("20 20", await shop.ReadWalletAsync("ada"));

        // Sent again, the reservation is refused as voided, which is no refusal of its row.
        await using var other = new ShopInstance(shop);
        await other.Payments.SweepAsync();
        Assert.Empty(await other.Payments.ListRefusedAsync());
    }

    [Fact]
    public async Task A_synchronous_commit_is_paid_by_the_sweeper()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada");

        await app.UseAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            ShopInstance.Place(db, Ada);
            await db.SaveChangesAsync();
            transaction.Commit();
        });

        Assert.Equal("25 0", await shop.ReadWalletAsync("ada"));
        await app.Payments.SweepAsync();
        Assert.Equal("0 0", await shop.ReadWalletAsync("ada"));
    }

    [TheoryIf(Has.Postgres), Trait("Tier", "Thorough")]
    [InlineData(true, "0 0")]
    [InlineData(false, "25 25")]
    public async Task An_ambient_transaction_decides_and_the_sweeper_follows(bool completes, string wallet)
    {
        await using var shop = await Shop.CreateAsync(ShopDatabase.Postgres);
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada");

        using (var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await app.BuyAsync(Ada);
            if (completes)
            {
                scope.Complete();
            }
        }

        Assert.Equal("25 0", await shop.ReadWalletAsync("ada"));
        await using var other = new ShopInstance(shop);
        shop.Time.Advance(TimeSpan.FromSeconds(61));
        await other.Payments.SweepAsync();
        Assert.Equal(wallet, await shop.ReadWalletAsync("ada"));
    }

    [FactIf(Has.Postgres), Trait("Tier", "Thorough")]
    public async Task The_commit_of_a_transaction_that_PostgreSQL_has_aborted_pays_nothing()
    {
        await using var shop = await Shop.CreateAsync(ShopDatabase.Postgres);
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada");

        await app.UseAsync(async db =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            ShopInstance.Place(db, Ada);
            await db.SaveChangesAsync();
            Assert.NotNull(await Record.ExceptionAsync(() => db.Database.ExecuteSqlRawAsync("select 1 / 0")));
            Assert.NotNull(await Record.ExceptionAsync(() => transaction.CommitAsync()));
        });

        Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));
    }

    [Fact]
    public async Task Misuse_is_refused_with_the_way_on()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await using var unregistered = shop.Database.Open();
        var grant = Ada with { Expiries = [new(0, Timestamp.Max)] };
        var opening = new OpenAccount(Shop.Bank, Asset.Parse("EUR/2"));

        AssertRefused<InvalidOperationException>("services.AddSynodPayments<ShopDb>()", () => unregistered.Pay(Shop.Books, Ada));
        await app.UseAsync(async db =>
        {
            AssertRefused<ArgumentException>("SubmitAfterCommit", () => db.Pay(Shop.Books, grant));
            AssertRefused<ArgumentException>("the amount is zero", () => db.Pay(Shop.Books, Shop.PaymentOf("ada", 0)));
            AssertRefused<ArgumentException>("ledger name", () => db.Pay(default, Ada));
            AssertRefused<ArgumentException>("Only Synod", () => db.Pay(Shop.Books, Ada with { Id = Shop.Id("synod:attempt:1") }));
            AssertRefused<ArgumentException>("ISynodClient", () => db.SubmitAfterCommit(Shop.Books, opening));

            ShopInstance.Place(db, Ada);
            AssertRefused<InvalidOperationException>("another id", () => db.Pay(Shop.Books, Shop.PaymentOf("ada", 1)));
            AssertRefused<InvalidOperationException>("SaveChangesAsync", () => db.SaveChanges());

            db.Database.SetConnectionString("Data Source=:memory:");
            var ofTenant = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
            Assert.Contains("a context type of its own", ofTenant.Message, StringComparison.Ordinal);

            db.Database.AutoTransactionBehavior = AutoTransactionBehavior.Never;
            var notAtomic = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
            Assert.Contains("begin a transaction", notAtomic.Message, StringComparison.Ordinal);
        });

        Assert.Empty(app.CalledLedgers);

        static void AssertRefused<T>(string text, Action call)
            where T : Exception => Assert.Contains(text, Assert.Throws<T>(call).Message, StringComparison.Ordinal);
    }

    private sealed class RetryOnce(ExecutionStrategyDependencies dependencies)
        : ExecutionStrategy(dependencies, maxRetryCount: 1, maxRetryDelay: TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }
}
