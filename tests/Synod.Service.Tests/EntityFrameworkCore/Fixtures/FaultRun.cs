using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Synod.Client;
using Synod.Ledger;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>
/// Plays each way to save with each fault at each step, for a new customer. After each, a new instance recovers, and the two stores must
/// agree. The seed chooses the steps of a sample, the funds, and whether the customer tries again.
/// </summary>
public sealed class FaultRun
{
    private const uint Price = 25;

    private readonly Shop _shop;
    private readonly Random _random;
    private int _customers;

    private FaultRun(Shop shop, int seed)
    {
        _shop = shop;
        _random = new Random(seed);
    }

    private enum Story
    {
        Save,
        SaveAgainAfterFailure,
        ReserveAndPost,
        Refund,
        Commit,
        Rollback,
        Dispose,
        RollbackToSavepoint,
    }

    private enum Fault
    {
        /// <summary>The process dies.</summary>
        Kill,

        /// <summary>One request or response is lost. After a commit, its outcome is unknown.</summary>
        Loss,

        /// <summary>A request to the ledger times out, and arrives after the first sweep.</summary>
        Delay,

        /// <summary>The process stalls for two minutes, and another instance sweeps.</summary>
        Stall,
    }

    /// <summary>For a world with a seeded bug: runs all steps on SQLite.</summary>
    public static string? FindViolation(int seed) =>
        Task.Run(() => FindViolationAsync(ShopDatabase.Sqlite, seed, stride: 1)).GetAwaiter().GetResult();

    /// <summary>Describes the first case that ends wrongly; null if none does.</summary>
    /// <param name="stride">1 for a fault at every step, 2 for every second one, and so on.</param>
    internal static async Task<string?> FindViolationAsync(string provider, int seed, int stride)
    {
        await using var shop = await Shop.CreateAsync(provider);
        var run = new FaultRun(shop, seed);
        foreach (var story in Enum.GetValues<Story>())
        {
            foreach (var fault in Enum.GetValues<Fault>())
            {
                var isReached = true;
                for (var step = 1 + run._random.Next(stride); isReached; step += stride)
                {
                    (isReached, var violation) = await run.PlayAsync(story, fault, step);
                    if (violation is not null)
                    {
                        return $"{story} with {fault} at step {step}, seed {seed}: {violation}";
                    }
                }
            }
        }

        return null;
    }

    private static async Task SaveAsync(ShopDb db, Story story, SubmitTransaction payment)
    {
        switch (story)
        {
            case Story.Refund:
                (await db.Purchases.FindAsync(payment.Id.Value))!.IsRefunded = true;
                db.SubmitAfterCommit(Shop.Books, Shop.RefundOf(payment.Id.Value));
                break;
            case Story.ReserveAndPost:
                ShopInstance.Place(db, payment with { Pending = new PendingTerms(TimeoutSeconds: null) });
                db.SubmitAfterCommit(Shop.Books, new PostPending(payment.Id, Amounts: null));
                break;
            default:
                ShopInstance.Place(db, payment);
                break;
        }

        try
        {
            await db.SaveChangesAsync();
        }
        catch (Exception) when (story == Story.SaveAgainAfterFailure)
        {
            await db.SaveChangesAsync();
        }
    }

    private static async Task SaveInTransactionAsync(ShopDb db, Story story, SubmitTransaction payment)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        await transaction.CreateSavepointAsync("empty");
        db.Pay(Shop.Books, payment);
        await db.SaveChangesAsync();
        if (story == Story.RollbackToSavepoint)
        {
            await transaction.RollbackToSavepointAsync("empty");
            await transaction.CommitAsync();
            return;
        }

        db.Purchases.Add(new Purchase { Id = payment.Id.Value });
        await db.SaveChangesAsync();
        if (story == Story.Commit)
        {
            await transaction.CommitAsync();
        }
        else if (story == Story.Rollback)
        {
            await transaction.RollbackAsync();
        }
    }

    private async Task<(bool IsReached, string? Violation)> PlayAsync(Story story, Fault fault, int step)
    {
        // The funds suffice for exactly one payment, or for a wrong second one too.
        var customer = $"customer-{++_customers}";
        var funds = Price * (uint)_random.Next(1, 3);
        var payment = Shop.PaymentOf(customer, Price);
        await _shop.TopUpAsync(customer, funds);
        await using var other = new ShopInstance(_shop);
        if (story == Story.Refund)
        {
            await other.BuyAsync(payment);
            await other.Payments.SweepAsync();
        }

        await using var victim = new ShopInstance(_shop);
        var strike = new Strike(_shop, victim, other, fault, step);
        var failure = await Record.ExceptionAsync(
            () => victim.UseAsync(db => story < Story.Commit ? SaveAsync(db, story, payment) : SaveInTransactionAsync(db, story, payment)));

        var mayCommit = story <= Story.Commit;
        var isConfirmed = mayCommit && failure is (null or PaymentAlreadySavedException);
        if (!strike.IsReached && await CheckAsync(story, customer, funds, isConfirmed) is { } early)
        {
            return (false, $"before any sweep, {early}");
        }

        if (!strike.IsReached && failure is not null)
        {
            return (false, $"it failed without a fault: {failure}");
        }

        if (mayCommit && story != Story.Refund && _random.Next(2) == 0)
        {
            isConfirmed |= await Record.ExceptionAsync(() => other.BuyAsync(payment)) is null or PaymentAlreadySavedException;
        }

        var health = await RecoverAsync(strike);
        var violation = await CheckAsync(story, customer, funds, isConfirmed);
        return (strike.IsReached, violation ?? (health == HealthStatus.Healthy ? null : "the health check is degraded"));
    }

    private async Task<HealthStatus> RecoverAsync(Strike strike)
    {
        await using var restarted = new ShopInstance(_shop);
        _shop.Time.Advance(TimeSpan.FromSeconds(90));
        await restarted.Payments.SweepAsync();
        if (strike.LateRequest is { } late)
        {
            // The ledger may refuse it by now.
            await Record.ExceptionAsync(late);
            _shop.Time.Advance(TimeSpan.FromSeconds(90));
            await restarted.Payments.SweepAsync();
        }

        return await restarted.CheckHealthAsync();
    }

    /// <param name="isConfirmed">True if the application was told that its change is saved.</param>
    private async Task<string?> CheckAsync(Story story, string customer, uint funds, bool isConfirmed)
    {
        var purchase = await _shop.Database.FindAsync(customer);
        var isSaved = story == Story.Refund ? purchase!.IsRefunded : purchase is not null;
        if (isSaved ? story > Story.Commit : isConfirmed)
        {
            return isSaved ? "a rollback has saved the order" : "a confirmed change is lost";
        }

        var isDue = purchase is { IsRefunded: false };
        var left = isDue ? funds - Price : funds;
        var wallet = await _shop.ReadWalletAsync(customer);
        return wallet == $"{left} {left}" ? null : $"{(isDue ? "one payment" : "no payment")} is due, but {funds} has become {wallet}";
    }

    /// <summary>One fault at one step of an instance.</summary>
    private sealed class Strike
    {
        public Strike(Shop shop, ShopInstance victim, ShopInstance other, Fault fault, int step)
        {
            var steps = 0;
            victim.AtStep = async reached =>
            {
                if ((fault == Fault.Delay && reached != Step.Request) || ++steps != step)
                {
                    return;
                }

                IsReached = true;
                victim.IsDead = fault == Fault.Kill;
                LateRequest = fault == Fault.Delay ? victim.NewestRequest : null;
                if (fault != Fault.Stall)
                {
                    throw reached >= Step.Request ? new SynodOutcomeUnknownException("No response.") : (Exception)new TimeoutException();
                }

                // On SQLite the sweeper would only wait for the lock. On PostgreSQL it gives up on the rows that are locked.
                shop.Time.Advance(TimeSpan.FromMinutes(2));
                if (!victim.LocksSqlite)
                {
                    await Record.ExceptionAsync(() => other.Payments.SweepAsync());
                }
            };
        }

        public bool IsReached { get; private set; }

        public Func<Task>? LateRequest { get; private set; }
    }
}
