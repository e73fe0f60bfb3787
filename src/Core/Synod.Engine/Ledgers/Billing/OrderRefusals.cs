namespace Synod.Engine.Ledgers;

/// <summary>The refusals of settlements and corrections.</summary>
internal static class OrderRefusals
{
    public static Refusal InConsortium { get; } =
        Of(RefusalCode.LedgerConflict, "A consortium ledger does not support settlements or corrections. Post, void or refund instead.");

    public static Refusal Apart { get; } = Of(
        RefusalCode.BatchApart,
        "This correction needs several transactions, and its accounts are on several shards. Correct the order in steps, each of which "
        + "either raises amounts, or lowers them by no more than the newest charge.");

    public static Refusal NotFound(TransactionId id) => Of(RefusalCode.TransactionNotFound, $"There is no transaction '{id}'.");

    public static Refusal TooManySteps(TransactionId id) => Of(
        RefusalCode.LimitReached, $"The order of '{id}' has too many captures or replacements to add up. Post, void or refund instead.");

    public static Refusal LongId(TransactionId id) => Of(
        RefusalCode.LimitReached,
        $"The id '{id}' is too long for a correction, whose own id contains it. Use ids of at most {StepIds.MaxLength} "
        + "characters. For this one, refund or charge the difference instead.");

    public static Refusal NeverPending(TransactionId id) => Of(
        RefusalCode.NotPending, $"Transaction '{id}' was posted at once, so there is nothing to settle. To change its price, correct it.");

    public static Refusal SettledRefund(TransactionId id) =>
        Of(RefusalCode.NotReplaceable, $"The pending transaction '{id}' is a refund, which has no price. Post or void it.");

    public static Refusal AmountCount(TransactionId id, int transfers, int amounts) => Of(
        RefusalCode.AmountExceedsPending,
        $"The pending transaction '{id}' has {transfers} transfers. Give one amount for each, not {amounts}.");

    public static Refusal NoChain(TransactionId id) => Of(
        RefusalCode.AmbiguousRequest,
        $"The transfers of '{id}' do not pass one amount from account to account, so one price does not say what each should move. "
        + "Give amounts instead, one for each transfer.");

    public static Refusal Voided(TransactionId id) => Of(
        RefusalCode.AlreadyVoided, $"The pending transaction '{id}' was voided, so it is never charged. To pay, submit a new transaction.");

    public static Refusal NothingDue(TransactionId id) => Of(
        RefusalCode.AlreadyExpired,
        $"The pending transaction '{id}' has expired, and nothing is left to charge at this price. No further request is needed.");

    public static Refusal OtherPrice(TransactionId id) =>
        Of(RefusalCode.TransactionConflict, $"The pending transaction '{id}' was settled at another price. To change that, correct it.");

    public static Refusal OtherReference(TransactionId id) => Of(
        RefusalCode.TransactionConflict,
        $"The pending transaction '{id}' was settled at this price, but with another reference, which cannot be changed. "
        + "To get its charge, repeat the request without a reference.");

    public static Refusal BelowCaptures(TransactionId id) => Of(
        RefusalCode.AmountExceedsPending,
        $"The price does not include all that was captured for '{id}'. Void the rest if it is still pending, and refund the excess.");

    public static Refusal CorrectedRefund(TransactionId id, TransactionId original) => Of(
        RefusalCode.AmbiguousRequest, $"Transaction '{id}' is a refund, which has no price. Reverse it, or correct '{original}' instead.");

    public static Refusal StillOpen(TransactionId id) =>
        Of(RefusalCode.NotPosted, $"Transaction '{id}' is still pending. Settle it at the right price, or void it before you correct it.");

    public static Refusal Unsettled(TransactionId id) => Of(
        RefusalCode.NotPosted,
        $"Transaction '{id}' has expired, and may still be settled. To charge more, settle it. To charge less, refund its captures.");

    public static Refusal NothingPosted(TransactionId id) =>
        Of(RefusalCode.NotPosted, $"Nothing was posted for '{id}', so there is nothing to correct. To pay, submit a new transaction.");

    public static Refusal SettledGrant(TransactionId id) =>
        Of(RefusalCode.AgainstGrant, $"Transaction '{id}' is a scheduled grant, which has no price. Post, void or replace it.");

    public static Refusal CorrectedGrant(TransactionId id) => Of(
        RefusalCode.AgainstGrant,
        $"Transaction '{id}' gave or ended a grant, and a correction would move permanent money. Reverse a part, or give another grant.");

    public static Refusal PayeeHasGrants(TransactionId id, AccountId payee) => Of(
        RefusalCode.AgainstGrant,
        $"To correct '{id}', '{payee}' would have to pass money on, and its grants would pay for that. Refund the order, and pay again.");

    public static Refusal CorrectedMeanwhile(TransactionId id, int revision) => Of(
        RefusalCode.TransactionConflict, $"The corrections of '{id}' are at revision {revision}. Read them, and repeat your correction.");

    public static Refusal BelowRefunds(TransactionId id, AccountId debit, AccountId credit) => Of(
        RefusalCode.AmountExceedsOriginal,
        $"The order '{id}' cannot charge less from '{debit}' to '{credit}' than was refunded. Give a higher amount, or undo a refund.");

    public static Refusal TooManyCorrections(TransactionId id) => Of(
        RefusalCode.LimitReached,
        $"At most {CorrectTransaction.MaxPerOrder} transactions can correct the order '{id}'. Refund or charge the difference instead.");

    public static Refusal LargeDifference(TransactionId id) =>
        Of(RefusalCode.LimitReached, $"The difference to the order '{id}' does not fit in one transaction. Correct it in steps.");

    // Each text has its own advice. As the explanation, it replaces the gateway's general advice for the code.
    private static Refusal Of(RefusalCode code, string text) => new(code, text) { Explanation = text };
}
