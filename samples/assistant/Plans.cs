using System.Security.Claims;
using Microsoft.EntityFrameworkCore;
using Synod.Client;
using Synod.Ledger;

namespace Assistant;

/// <summary>Signs a business up, and gives its monthly allowance.</summary>
public static class Plans
{
    private const decimal Allowance = 2.00m;

    /// <summary>Returns the keys with which the business verifies its statements.</summary>
    public static async Task<string> SignUpAsync(
        ClaimsPrincipal user, AppDb db, ISynodClient ledgers, TimeProvider time, CancellationToken stop)
    {
        var id = Caller.BusinessOf(user);
        if (await db.Businesses.FindAsync([id], stop) is { } known)
        {
            return known.Keys;
        }

        await ledgers.CreateLedgerAsync(Books.Of(id), cancellationToken: stop);
        var business = new Business { Id = id, Keys = await ledgers.ReadKeyHistoryAsync(Books.Of(id), stop) };
        db.Businesses.Add(business);
        await RenewAsync(db, business, ThisMonth(time), stop);
        return business.Keys;
    }

    /// <summary>Schedules next month's allowance, so that it is there at midnight. It also gives this month's, if that is due.</summary>
    public static Task RenewAsync(AppDb db, Business business, DateOnly month, CancellationToken stop)
    {
        if (business.RenewedIn < month.AddMonths(-1))
        {
            db.SubmitAfterCommit(Books.Of(business.Id), AllowanceOf(month));
        }

        var next = month.AddMonths(1);
        db.SubmitAfterCommit(Books.Of(business.Id), AllowanceOf(next) with { Pending = new() { PostAt = StartOf(next) } });
        business.RenewedIn = month;
        return db.SaveOnceAsync(stop);
    }

    public static DateOnly ThisMonth(TimeProvider time)
    {
        var now = time.GetUtcNow();
        return new DateOnly(now.Year, now.Month, 1);
    }

    // It expires in the month's last microsecond, so that its unused rest lapses in that month's books.
    private static SubmitTransaction AllowanceOf(DateOnly month) => SubmitTransaction.OfGrant(
        TransactionId.Parse($"allowance:{month.Year}-{month.Month:00}"),
        new Transfer(Books.Allowances, Books.Credits, Books.Usd.ToAmount(Allowance)),
        expiresAt: StartOf(month.AddMonths(1)) - TimeSpan.FromMicroseconds(1));

    private static Timestamp StartOf(DateOnly day) => new DateTimeOffset(day, TimeOnly.MinValue, TimeSpan.Zero);
}
