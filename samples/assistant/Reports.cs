using System.Net.ServerSentEvents;
using System.Numerics;
using Microsoft.AspNetCore.Mvc;
using Microsoft.EntityFrameworkCore;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Assistant;

public sealed record CapWarning(string Account, int? ReachedPercent, bool HasRefused, DateTimeOffset ResetsAt);

/// <summary>A month of all businesses, in USD. The revenue includes what the allowances have paid for.</summary>
public sealed record Figures(string Revenue, string Allowances, string Losses, string Outstanding);

public static class Reports
{
    public static async Task<string> ReadBalanceAsync(Caller caller, CancellationToken stop)
    {
        var credits = await caller.Ledger.FindAccountAsync(Books.Credits, cancellationToken: stop);
        return Books.Usd.ToMajor(credits?.Available ?? 0);
    }

    /// <summary>The ledger keeps the warnings, so a client that sends the id of its last one misses none.</summary>
    public static IResult WatchWarnings([FromHeader(Name = "Last-Event-ID")] string? after, Caller caller, CancellationToken stop)
    {
        var warnings = caller.Ledger.WatchAsync(after, types: [EventType.LimitWarning], cancellationToken: stop);
        return TypedResults.ServerSentEvents(
            warnings.Select(one => new SseItem<CapWarning>(WarningOf(one.Data.DebitLimit!)) { EventId = one.Cursor }));
    }

    /// <summary>If the statement fails its verification halfway, the exception breaks off the download.</summary>
    public static async Task WriteStatementAsync(int year, int month, Caller caller, HttpResponse response, CancellationToken stop)
    {
        response.ContentType = "application/octet-stream";
        var keys = TrustedKeys.Parse(caller.Business.Keys);
        await caller.Ledger.ReadVerifiedStatementAsync(Books.Credits, new DateOnly(year, month, 1), response.Body, keys, stop);
    }

    public static async Task<Figures> SumMonthAsync(int year, int month, AppDb db, ISynodClient ledgers, CancellationToken stop)
    {
        var sums = new List<PeriodBalance>();
        foreach (var business in await db.Businesses.Select(one => one.Id).ToListAsync(stop))
        {
            var books = ledgers.ForLedger(Books.Of(business));
            var period = await books.ReadMonthAsync(new DateOnly(year, month, 1), stop);
            sums.AddRange(await books.SumPeriodBalancesAsync(period, new BalanceQuery { Group = 1 }, stop).ToListAsync(stop));
        }

        return new Figures(
            Revenue: Total("revenue", sum => sum.Credits - sum.Debits),
            Allowances: Total("allowances", sum => sum.Debits - sum.Credits),
            Losses: Total("losses", sum => sum.Debits - sum.Credits),
            Outstanding: Total("credits", sum => sum.Closing));

        string Total(string group, Func<PeriodBalance, BigInteger> amountOf) =>
            Books.Usd.ToMajor(sums.Where(sum => sum.Group == group).Select(amountOf).Aggregate(BigInteger.Zero, BigInteger.Add));
    }

    private static CapWarning WarningOf(AccountDebitLimit cap) =>
        new(cap.Account.Value, cap.ReachedPercent, cap.HasRefused, cap.ResetsAt.ToDateTimeOffset());
}
