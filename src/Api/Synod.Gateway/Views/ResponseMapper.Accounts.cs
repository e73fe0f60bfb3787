using System.Numerics;
using Riok.Mapperly.Abstractions;
using Synod.Client;

namespace Synod.Gateway;

/// <content>Accounts, their sums and their statements.</content>
internal static partial class ResponseMapper
{
    public static AccountDetails Of(AccountView view) => Map(view, held: Of(view.SumHeld()));

    public static AccountSummary Of(ListedAccount listed) =>
        Map(listed, balance: listed.Account.Totals.Balance(listed.Account.NormalSide), held: Of(listed.SumHeld()));

    [MapNestedProperties(nameof(ListedGrant.Grant))]
    public static partial GrantSummary Of(ListedGrant listed);

    [MapperIgnoreSource(nameof(AccountSum.Opening)), MapperIgnoreSource(nameof(AccountSum.Closing))]
    public static partial GroupBalance Of(AccountSum sum);

    public static partial PeriodBalance OfPeriod(AccountSum sum);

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

    // The holds and legs are summed in held.
    [MapNestedProperties(nameof(AccountView.Account)), MapNestedProperties(nameof(@AccountView.Account.Totals))]
    [MapProperty(nameof(AccountView.Grants), nameof(AccountDetails.Grants), Use = nameof(GrantsOrNull))]
    [MapProperty(nameof(AccountView.DebitLimits), nameof(AccountDetails.DebitLimits), Use = nameof(LimitsOrNull))]
    [MapperIgnoreSource(nameof(AccountView.Holds)), MapperIgnoreSource(nameof(AccountView.Reserved))]
    [MapperIgnoreSource(nameof(AccountView.Legs))]
    private static partial AccountDetails Map(AccountView view, HeldAmounts held);

    [MapNestedProperties(nameof(ListedAccount.Account)), MapNestedProperties(nameof(@ListedAccount.Account.Totals))]
    [MapperIgnoreSource(nameof(ListedAccount.Holds)), MapperIgnoreSource(nameof(ListedAccount.Legs))]
    [MapperIgnoreSource(nameof(ListedAccount.Shard))]
    private static partial AccountSummary Map(ListedAccount listed, BigInteger balance, HeldAmounts held);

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

    [MapperIgnoreSource(nameof(Grant.Giver))]
    private static partial GrantDetails Of(Grant grant);

    private static IReadOnlyList<GrantDetails>? GrantsOrNull(IReadOnlyList<Grant> grants) =>
        grants.Count == 0 ? null : [.. grants.Select(Of)];

    private static IReadOnlyList<DebitLimitUsage>? LimitsOrNull(IReadOnlyList<DebitLimitUsage> limits) => limits.Count == 0 ? null : limits;

    private static HeldAmounts Of(Held held) => new(new Amount(held.Debits), new Amount(held.Credits));

    private static BigInteger Difference(Amount before, Amount after) => (BigInteger)after.Value - before.Value;
}
