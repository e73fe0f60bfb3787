using System.Numerics;

namespace Synod.Ledger;

/// <summary>The messages of all refusals, in one place, so that the same refusal always reads the same.</summary>
/// <remarks>The findings of an audit quote the details that a replay meets, so those stay as they were released.</remarks>
internal static class Refusals
{
    public static Refusal AccountNotFound(AccountId id) =>
        new(RefusalCode.AccountNotFound, $"There is no account '{id}'.");

    public static Refusal AccountConflict(AccountId id, string what) =>
        new(RefusalCode.AccountConflict, $"The account '{id}' exists with another {what}.");

    public static Refusal AssetMismatch(Account debit, Account credit) => new(
        RefusalCode.AssetMismatch,
        $"The account '{debit.Id}' counts {debit.Asset} and the account '{credit.Id}' counts {credit.Asset}.");

    public static Refusal AssetMismatch(Account account, Asset asset) =>
        new(RefusalCode.AssetMismatch, $"The account '{account.Id}' counts {account.Asset} and is to move {asset}.");

    public static Refusal InsufficientFunds(Account account, Shortfall shortfall, bool isHeld) => new(
        RefusalCode.InsufficientFunds,
        $"The account '{account.Id}' would pass its overdraft of {account.Overdraft} {account.Asset}."
        + (shortfall.UnusableGrants > 0 ? " Its grants do not count: " + Explanations.GrantRule : ""))
    {
        Held = isHeld ? account.Id : null,
        Lacking = account.Id,
        Explanation = Explanations.InsufficientFunds(account, shortfall),
    };

    /// <summary>Completes the refusal of a transaction that lowers a debt, which a consortium's rules do not allow.</summary>
    public static Refusal WithAdviceToNet(Refusal refusal)
    {
        const string Advice =
            " Give it only the net amount, and take nothing from it: a consortium ledger takes nothing from an account in debt.";
        return refusal with { Detail = refusal.Detail + Advice, Explanation = refusal.Explanation + Advice };
    }

    /// <summary>Completes the refusal of a pending leg that passes through an account.</summary>
    public static Refusal WithAdviceOnPassing(Refusal refusal)
    {
        const string Advice = " A reservation passes through an account without funds only on the shard of its first debited account. "
            + "Give this account an overdraft, or keep the accounts on one shard.";
        return refusal with { Detail = refusal.Detail + Advice, Explanation = refusal.Explanation + Advice };
    }

    public static Refusal TakesFromPassing(AccountId id, TransactionId reservation) => new(
        RefusalCode.InsufficientFunds,
        $"The reservation '{reservation}' only passes through the account '{id}', which lacks the funds for other amounts. "
        + "Credit that account as much as you debit it.");

    public static Refusal Overflow(AccountId id, string side, bool isHeld) =>
        new(RefusalCode.Overflow, $"The {side} of the account '{id}', posted and pending, would pass 2^128 - 1.")
        {
            Held = isHeld ? id : null,
        };

    public static Refusal TransactionNotFound(TransactionId id) =>
        new(RefusalCode.TransactionNotFound, $"There is no transaction '{id}'.");

    public static Refusal TransactionConflict(TransactionId id, string what) =>
        new(RefusalCode.TransactionConflict, $"The transaction '{id}' exists with {what}.");

    /// <summary>The id exists with the same terms, as for a retry that has looked up a later step to replace.</summary>
    public static Refusal DidNotReplace(TransactionId id, TransactionId open) =>
        TransactionConflict(id, $"other terms: it did not replace '{open}'") with
        {
            Explanation = $"The transaction '{id}' exists, and did not replace '{open}', which is still pending. "
                + "If this is a retry, its first attempt has succeeded: do not send it again. A further step needs an id of its own.",
        };

    public static Refusal NotPending(TransactionId id) =>
        new(RefusalCode.NotPending, $"The transaction '{id}' is not pending.");

    public static Refusal AlreadyPosted(TransactionId id) =>
        new(RefusalCode.AlreadyPosted, $"The reservation '{id}' is posted already.");

    public static Refusal AlreadyVoided(TransactionId id) =>
        new(RefusalCode.AlreadyVoided, $"The reservation '{id}' is voided already.");

    public static Refusal AlreadyReplaced(TransactionId id, TransactionId by) =>
        new(RefusalCode.AlreadyReplaced, $"The reservation '{id}' was replaced by '{by}'.") { ReplacedBy = by };

    public static Refusal ReplacedRefund(TransactionId id) =>
        new(RefusalCode.NotReplaceable, $"The reservation '{id}' is a refund, which cannot be replaced. Void it, and refund again.");

    public static Refusal ReplacedOverdue(TransactionId id) => new(
        RefusalCode.NotReplaceable, $"The reservation '{id}' is due, and waits for the end of a freeze. Post or void it instead.");

    public static Refusal Captured(Reservation reservation) => new(
        RefusalCode.RemainingChanged,
        $"A part of the reservation '{reservation.Id}' is captured, and stays posted. Leave it out of the new amounts, and send the "
        + "remaining amounts as ifRemaining (--if-remaining in the CLI).")
    {
        Remaining = new([.. reservation.Transfers.Select(transfer => transfer.Amount)]),
    };

    public static Refusal RemainingChanged(Reservation reservation, IReadOnlyList<Amount> read, Asset?[] assets) =>
        new(RefusalCode.RemainingChanged, $"The reservation '{reservation.Id}' has other remaining amounts than ifRemaining.")
        {
            Remaining = new([.. reservation.Transfers.Select(transfer => transfer.Amount)]),
            Explanation = Explanations.RemainingChanged(reservation.Id, reservation.Transfers, read, assets),
        };

    public static Refusal AlreadyExpired(TransactionId id) =>
        new(RefusalCode.AlreadyExpired, $"The reservation '{id}' has expired.");

    public static Refusal AmountExceedsPending(TransactionId id, string how, string? explanation = null) =>
        new(RefusalCode.AmountExceedsPending, $"The reservation '{id}' cannot be posted like that: {how}.") { Explanation = explanation };

    public static Refusal NotNextPart(TransactionId reservation) =>
        new(RefusalCode.NotPending, $"That is not what comes next of the reservation '{reservation}'.");

    public static Refusal NotPosted(TransactionId id) =>
        new(RefusalCode.NotPosted, $"The transaction '{id}' is not posted, so there is nothing to reverse.");

    /// <summary>The same for a reservation whose money may have moved under other ids.</summary>
    public static Refusal NotPosted(TransactionId id, TransactionId? successor, bool hasCaptures)
    {
        if (successor is null && !hasCaptures)
        {
            return NotPosted(id);
        }

        var detail = $"The transaction '{id}' is not posted itself."
            + (successor is null ? "" : $" It was replaced by '{successor}': read that transaction, and reverse it if it is posted.")
            + (hasCaptures ? " Its captures are posted: reverse each by its own id." : "");
        return new(RefusalCode.NotPosted, detail) { Explanation = detail };
    }

    public static Refusal AlreadyReversed(TransactionId id, TransactionId by) =>
        new(RefusalCode.AlreadyReversed, $"The transaction '{id}' is reversed already, by '{by}'.");

    public static Refusal AmountExceedsOriginal(TransactionId id, string how, string? explanation) =>
        new(RefusalCode.AmountExceedsOriginal, explanation ?? $"The transaction '{id}' cannot be refunded. {how}");

    public static Refusal ShardFull(AccountId id, ShardKey shard, int accounts) =>
        new(RefusalCode.ShardFull, $"The account '{id}' belongs on shard {shard}, which has the most accounts possible, {accounts}.");

    public static Refusal TooLarge() => new(
        RefusalCode.TooLarge,
        $"The transaction and the accounts that it opens do not fit in one block of {Block.MaxBytes >> 10} KiB. Split it.");

    public static Refusal TooManyPendingRefunds(TransactionId id) => new(
        RefusalCode.LimitReached, $"The transaction '{id}' has {Refund.MaxPending} reserved refunds: post or void one of them first.");

    public static Refusal RefundInParts(TransactionId id) => new(
        RefusalCode.AmountExceedsPending, $"Transaction '{id}' is a pending refund, which is posted only once. Post it without a new id.");

    public static Refusal AmountCount(TransactionId id, int transfers, int amounts) =>
        new(RefusalCode.AmountExceedsPending, Explanations.AmountCount(id, transfers, amounts));

    public static Refusal NoTotal(TransactionId id) =>
        new(RefusalCode.AmountExceedsPending, $"Transaction '{id}' was reserved without a total. Give amounts instead of a total.");

    public static Refusal TotalExceedsPending(TransactionId id, BigInteger reserved, Amount total, Asset? asset) =>
        new(RefusalCode.AmountExceedsPending, Explanations.MoreThanReserved(id, reserved, total, asset));

    public static Refusal MetadataChanged(TransactionId id, int revision) =>
        new(RefusalCode.MetadataChanged, $"The metadata of the transaction '{id}' was changed: its revision is {revision}.");

    public static Refusal MetadataLimit(TransactionId id, string limit) =>
        new(RefusalCode.LimitReached, $"The metadata of the transaction '{id}' cannot be changed. {limit}");

    public static Refusal OutOfBounds(Bound bound, Account after, Held held) =>
        new(RefusalCode.OutOfBounds, $"The account '{bound.Account}' would be outside {bound.AtLeast}..{bound.AtMost} {after.Asset}.")
        {
            Explanation = Explanations.OutOfBounds(bound, after, held),
        };

    public static Refusal MixedTotal() => new(RefusalCode.AssetMismatch, "The transfers of a total have one asset.");

    public static Refusal AgainstChart(AccountId id, ChartRule? rule) => new(
        RefusalCode.AgainstChart,
        rule is null
            ? $"The chart has no rule for the account '{id}'."
            : $"By the chart's rule '{rule.Accounts}', the account '{id}' counts {rule.Asset} on the "
                + $"{(rule.NormalSide == NormalSide.Debit ? "debit" : "credit")} side.");

    public static Refusal AgainstChart(Transfer transfer) =>
        new(RefusalCode.AgainstChart, $"The chart allows no transfer between '{transfer.Debit}' and '{transfer.Credit}'.");

    public static Refusal EmptyPart(AccountId id) =>
        new(RefusalCode.AgainstChart, $"The account '{id}' cannot be opened: its id has an empty part where the chart expects a name.");

    public static Refusal ChartChanged(Chart chart) =>
        new(RefusalCode.ChartChanged, $"The chart was changed: its revision is {chart.Revision}.");

    public static Refusal BooksOpen(Timestamp before) => new(RefusalCode.BooksOpen, $"The books are not closed before {before}.");

    public static Refusal NothingToMove() =>
        new(
            RefusalCode.NothingToMove,
            "All amounts of the transaction are 0, because the accounts of its formulas have no available balance.");

    public static Refusal Unsettled(AccountId account) => new(
        RefusalCode.Unsettled, $"Transactions of the account '{account}' are being decided, and its balance is needed.")
    {
        Held = account,
    };

    public static Refusal EstimateTooLow() => new(RefusalCode.EstimateTooLow, "It comes to more than other shards hold for it.");

    public static Refusal CrossShard(AccountId id, int other, ShardKey shard) => new(
        RefusalCode.CrossShard,
        $"The account '{id}' is on shard {other}, and the transaction on shard {shard.Number}.");

    public static Refusal Undecided(TransactionId id, string why) =>
        new(RefusalCode.Undecided, $"The transaction '{id}' is being decided: {why}.");

    public static Refusal SettingChanged(string name) =>
        new(RefusalCode.Undecided, $"The setting '{name}' has changed: read it again.");

    public static Refusal EffectiveInFuture(Timestamp date, Timestamp time) => new(
        RefusalCode.EffectiveInFuture,
        $"It would take effect at {date}, and it is {time}. Reserve what is promised for later, and post it then.");

    public static Refusal EffectiveBeforeOriginal(Timestamp date, TransactionId original, Timestamp paid) => new(
        RefusalCode.EffectiveBeforeOriginal,
        $"The refund would take effect at {date}, on an earlier day than the transaction '{original}', which is effective at {paid}. "
        + "Give a later date.");

    public static Refusal PeriodClosed(Timestamp date, Timestamp closedBefore) => new(
        RefusalCode.PeriodClosed,
        $"It would take effect at {date}, and the books are closed before {closedBefore}. Date a correction later, and let its reference "
        + "name what it corrects.");

    public static Refusal YearEndClosed(TransactionId id, Timestamp date, Timestamp closedBefore) => new(
        RefusalCode.PeriodClosed,
        $"The transaction '{id}' took effect at {date}, and the books are closed before {closedBefore}. Adding or removing its "
        + "year-end=true would change a final report. Leave the key 'year-end' out of this update.");

    public static Refusal ClosedFurther(Timestamp closedBefore) => new(
        RefusalCode.PeriodClosed, $"The books are closed before {closedBefore} already, and never open again.");

    public static Refusal NotClosed(Timestamp before) => new(
        RefusalCode.PeriodClosed, $"The books are not closed before {before} yet, and so cannot be settled.");

    public static Refusal AccountChanged(Account account) => new(
        RefusalCode.AccountChanged, $"The account '{account.Id}' was changed: its revision is {account.Revision}.");

    public static Refusal AccountFrozen(AccountId id) =>
        new(RefusalCode.AccountFrozen, $"The account '{id}' is frozen: nothing is taken from it.");

    public static Refusal AccountClosed(AccountId id) => new(RefusalCode.AccountClosed, $"The account '{id}' is closed.");

    public static Refusal AccountNotEmpty(Account account, bool isHeld) => new(
        RefusalCode.AccountNotEmpty,
        $"Only an empty account is closed. The balance of '{account.Id}' is {account.Totals.Balance(account.NormalSide)} {account.Asset}, "
        + "or some of it is reserved or held.")
    {
        Held = isHeld ? account.Id : null,
        Explanation = Explanations.AccountNotEmpty(account),
    };

    public static Refusal Overtaken(LedgerName ledger, int step) =>
        new(RefusalCode.Undecided, $"The deletion of the ledger '{ledger}' is at step {step}.");

    public static Refusal NameIsSpent(LedgerName ledger) =>
        new(RefusalCode.LedgerConflict, $"The ledger '{ledger}' was deleted, and its name cannot be used again.");

    public static Refusal NameIsSealed(LedgerName ledger) => new(
        RefusalCode.LedgerSealed,
        $"The ledger '{ledger}' is sealed for deletion, and still has its books. Give a new ledger another name. To go on with these "
        + $"books, run 'synod ledger undelete {ledger}'.");

    public static Refusal LedgerConflict(LedgerCreated ledger) => new(
        RefusalCode.LedgerConflict,
        ledger.Additions?.Members is { } list
            ? $"The ledger '{ledger.Name}' exists as that of a consortium, whose member list has the hash {list}."
            : $"The ledger '{ledger.Name}' exists with {ledger.Layout} and the time zone {ledger.TimeZone}.");
}
