using System.Numerics;
using Synod.Client;

namespace Synod.Gateway;

/// <content>Accounts, their sums and their statements.</content>
internal static partial class ResponseMapper
{
    public static AccountDetails Of(AccountView view)
    {
        var account = view.Account;
        var totals = view.Account.Totals;
        return new AccountDetails(
            account.Id, account.Asset, account.NormalSide, account.Overdraft, view.Metadata, SaltOf(view.MetadataSalt), view.OpenedAt,
            totals.DebitsPosted, totals.CreditsPosted, totals.DebitsPending, totals.CreditsPending, totals.Balance(account.NormalSide),
            Of(view.SumHeld()), Of(view.Seen))
        {
            Status = account.Status,
            Revision = account.Revision,
            Grants = view.Grants.Count == 0 ? null : [.. view.Grants.Select(Of)],
            DebitLimits = view.DebitLimits.Count == 0 ? null : view.DebitLimits,
        };
    }

    public static AccountSummary Of(ListedAccount listed)
    {
        var account = listed.Account;
        var totals = listed.Account.Totals;
        return new AccountSummary(
            account.Id, account.Asset, account.NormalSide, account.Overdraft, totals.DebitsPosted, totals.CreditsPosted,
            totals.DebitsPending, totals.CreditsPending, totals.Balance(account.NormalSide), Of(listed.SumHeld()))
        {
            Status = account.Status,
            Metadata = listed.Metadata,
            DebitLimits = listed.DebitLimits,
        };
    }

    public static GrantSummary Of(ListedGrant listed)
    {
        var (account, asset, grant) = listed;
        return new GrantSummary(account, asset, grant.Transaction, grant.ExpiresAt, grant.Left, grant.Reserved)
        {
            OriginalExpiresAt = grant.OriginalExpiresAt,
        };
    }

    public static GroupBalance Of(AccountSum sum) =>
        new(sum.Group, sum.Asset, sum.Accounts, sum.Debits, sum.Credits, sum.Balance);

    public static PeriodBalance OfPeriod(AccountSum sum) =>
        new(sum.Group, sum.Asset, sum.Accounts, sum.Opening, sum.Debits, sum.Credits, sum.Balance, sum.Closing);

    public static StatementSlice Of(StatementPage page, string? next) =>
        new(page.Account.Id, page.Account.Asset, [.. LinesOf(page)], next, Of(page.Seen))
        {
            Opening = page.Period?.Opening.Balance(page.Account.NormalSide),
            Debits = page.Period?.Debits,
            Credits = page.Period?.Credits,
            Closing = page.Period?.Closing.Balance(page.Account.NormalSide),
        };

    public static IEnumerable<StatementItem> LinesOf(StatementPage page) =>
        page.Lines.Select(line => Of(line, page.Account.NormalSide));

    public static IEnumerable<StatedBalanceDetails> StatedBalancesOf(StatementPage page) => page.Lines.Select(line =>
        new StatedBalanceDetails(line.Place.Index, line.Place.Height, line.Place.Timestamp, line.After.Balance(page.Account.NormalSide)));

    public static IEnumerable<HistoryBalance> StepsOf(BalanceHistory history) => history.Steps.Select(step =>
        new HistoryBalance(step.Period, step.Totals.Debits, step.Totals.Credits, step.Totals.Closing.Balance(history.Account.NormalSide)));

    private static StatementItem Of(StatementEntry line, NormalSide side)
    {
        var before = line.Before;
        var after = line.After;
        var (kind, transaction) = line.Entry switch
        {
            TransactionPosted posted => (StatementKind.Posted, posted.Id),
            TransactionReserved reserved => (StatementKind.Reserved, reserved.Id),
            PendingPosted posted => (StatementKind.PendingPosted, posted.Id),
            PendingVoided voided => (StatementKind.PendingVoided, voided.Id),
            PendingExpired expired => (StatementKind.PendingExpired, expired.Id),
            HoldCommitted committed => (StatementKind.Committed, committed.Id),
            _ => throw new InvalidOperationException($"An entry {line.Entry.GetType().Name} changes no account."),
        };

        // An entry that ends a reservation or a hold has no reference of its own.
        var reference = line.Entry is TransactionEntry creation ? creation.Reference.Value : "";
        return new StatementItem(
            line.Place.Index, line.Place.Height, line.Place.Timestamp, kind, transaction, reference,
            Difference(before.DebitsPosted, after.DebitsPosted), Difference(before.CreditsPosted, after.CreditsPosted),
            Difference(before.DebitsPending, after.DebitsPending), Difference(before.CreditsPending, after.CreditsPending),
            after.Balance(side))
        {
            EffectiveAt = EffectiveDates.Find(line.Entry),
            OtherSide = line.OtherSide,
            ReplacedBy = (line.Entry as PendingVoided)?.ReplacedBy,
            DroppedAccounts = line.DroppedAccounts,
        };
    }

    private static GrantDetails Of(Grant grant) =>
        new(grant.Transaction, grant.ExpiresAt, grant.Left, grant.Reserved) { OriginalExpiresAt = grant.OriginalExpiresAt };

    private static HeldAmounts Of(Held held) => new(new Amount(held.Debits), new Amount(held.Credits));

    private static BigInteger Difference(Amount before, Amount after) => (BigInteger)after.Value - before.Value;
}
