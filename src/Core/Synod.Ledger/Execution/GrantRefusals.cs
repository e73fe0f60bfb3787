namespace Synod.Ledger;

/// <summary>The messages of the refusals that concern grants. Each names the rule and the alternative.</summary>
internal static class GrantRefusals
{
    public static Refusal SecondSwitch { get; } = Against("The shard's reservations are estimates already.");

    public static Refusal Expired(int transfer, Timestamp expiry, Timestamp time) =>
        Against($"Transfer {transfer} would expire at {expiry}, and it is {time}. Give a later expiresAt.");

    public static Refusal ExpiresBeforeStart(int transfer, Timestamp expiry, Timestamp start) =>
        Against($"Transfer {transfer} would expire at {expiry}, and is given at {start}. Give an expiresAt after postAt.");

    public static Refusal ReplacesPayment(TransactionId replaced) =>
        Against($"A scheduled grant can replace only another one, and '{replaced}' gives no grant. Void that, and send this by itself.");

    public static Refusal GiftInParts(TransactionId id) =>
        Against($"'{id}' is a scheduled grant, which cannot be posted in parts. Post it once, with all or some of its amounts.");

    public static Refusal NotGivenYet(TransactionId id) =>
        Against($"The transaction '{id}' is pending, so it has given no grant yet. Void or replace it.");

    public static Refusal DebitNormal(AccountId id) =>
        Against($"The account '{id}' has the normal side debit. Give the grant to an account whose normal side is credit.");

    public static Refusal Apart(AccountId id, ShardKey home) => Against(
        $"Both accounts of a grant must be on the transaction's home, shard {home.Number}, and '{id}' is not. Give through an account "
        + "on the receiver's shard, and put the grant first.");

    public static Refusal DrawApart(AccountId holder, int home) => Against(
        $"The grants of '{holder}' must pay first, and only its own shard can draw from them. Shard {home} decides this transaction. "
        + "Debit that account first, and keep any bounds or formulas on its shard. Or send one transaction for each payer.");

    public static Refusal GiverDraws(int transfer, AccountId giver) => Against(
        $"Transfer {transfer} has expiresAt, and would draw from the grants of '{giver}'. Give from an account without grants.");

    public static Refusal MoreThanLeft(Transfer reversal, Grant grant, Asset? asset) => Against(
        $"The grant '{grant.Transaction}' of '{reversal.Debit}' has {Explanations.Money(grant.Left.Value, asset)} left, and the reversal "
        + $"takes {Explanations.Money(reversal.Amount.Value, asset)}. "
        + "Add pastOverdraft to charge the used part, or end the grant first to forgive it.");

    public static Refusal ReversalOfExpired(AccountId holder, Grant grant) => Against(
        $"The grant '{grant.Transaction}' of '{holder}' has expired, so it cannot be reversed. Pass 0 for its transfer in amounts.");

    public static Refusal OnlyExpiredLeft(TransactionId original) =>
        Against($"Nothing is left to reverse of '{original}' but grants that have expired.");

    public static Refusal Irreversible(TransactionId original, int transfer) => Against(
        $"Transfer {transfer} of '{original}' is a lapse, or a refund that returned to a grant. It cannot be reversed: make a new payment "
        + "or a new grant.");

    public static Refusal NoGrant(TransactionId id, AccountId? holder) =>
        Against(holder is null ? $"The transaction '{id}' gave no grant." : $"The transaction '{id}' gave no grant to '{holder}'.");

    public static Refusal PastExpiry(Timestamp expiry, Timestamp time) =>
        Against($"The new expiry {expiry} has passed: it is {time}. To end the grant, use \"now\".");

    public static Refusal AllExpired(TransactionId id) =>
        Against($"The grants of '{id}' have expired, and an expired grant never changes. Give a new grant.");

    public static Refusal PendingRefund(TransactionId original, int transfer) => Against(
        $"Transfer {transfer} of '{original}' changed a grant, so its refund cannot be pending. Post the refund at once, or pass 0 for "
        + "that transfer in amounts.");

    public static Refusal TooManyGrants(AccountId id) => new(
        RefusalCode.LimitReached,
        $"The account '{id}' has the limit of {Grant.MaxGrantsPerAccount} grants. Scheduled ones count too. "
        + "Wait until one is spent or lapses.");

    public static Refusal TooManyDraws(int draws) => new(
        RefusalCode.LimitReached,
        $"The transaction would make {draws} draws from grants, and the limit is {Grant.MaxDrawsPerTransaction}. Split it.");

    public static Refusal HasGrants(AccountId id) => new(
        RefusalCode.AccountNotEmpty, $"The account '{id}' has grants. End them, or close it after they have lapsed.");

    public static Refusal GaveGrants(AccountId id) => new(
        RefusalCode.AccountNotEmpty, $"The account '{id}' gave grants that may still return to it. Close it after they have lapsed.");

    public static Refusal GiverClosed(GrantChange change) => new(
        RefusalCode.AccountClosed,
        $"The refund returns to the grant '{change.Transaction}', whose giver '{change.Giver}' is closed. Reopen that account first.");

    public static Refusal Overflow(AccountId id, string side, bool isHeld) =>
        new(RefusalCode.Overflow, $"The {side} of the account '{id}' would pass 2^128 - 1 when grants lapse.")
        {
            Held = isHeld ? id : null,
        };

    public static Refusal RepeatedChargeback(TransactionId original) =>
        Against($"'{original}' restored a grant, and the rules of this ledger do not allow its reversal.");

    // A leader never makes the following entries. Only a replayed block can have them.
    public static Refusal Due(AccountId holder, Grant grant) =>
        Against($"The grant '{grant.Transaction}' of '{holder}' has expired, and must lapse before the account is debited.");

    public static Refusal NoLapse(AccountId holder, Grant grant) =>
        Against($"It is not the lapse that is due for the grant '{grant.Transaction}' of '{holder}'.");

    public static Refusal NoKeep(GrantKept entry) =>
        Against($"It is not the amount that the grant '{entry.Id}' of '{entry.Grant.Holder}' keeps for open reservations.");

    public static Refusal NoReturn(int transfer) => Against($"Transfer {transfer} cannot return these amounts to grants.");

    public static Refusal NoReversal(int transfer) => Against($"Transfer {transfer} is not the reversal of that grant.");

    public static Refusal NoChange(AccountId holder, Grant grant) =>
        Against($"The grant '{grant.Transaction}' of '{holder}' has expired, or has that expiry already.");

    private static Refusal Against(string detail) => new(RefusalCode.AgainstGrant, detail);
}
