namespace Synod.Ledger;

/// <summary>Grants of one transaction got another expiry. It touches no totals, so freezes and closed books do not refuse it.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction that gave the grants.</param>
/// <param name="ExpiresAt">Their new expiry, not before <paramref name="Timestamp"/>.</param>
/// <param name="Grants">The grants, 1 to 1,000. Each was unexpired, and had another expiry.</param>
public sealed record GrantExpiryChanged(Timestamp Timestamp, TransactionId Id, Timestamp ExpiresAt, ValueList<ChangedGrant> Grants)
    : Entry(Timestamp)
{
    internal const string Rule = "it names 1 to 1,000 grants, and their new expiry is not before its own time";

    internal bool IsValid => Grants.Count is >= 1 and <= Transfer.MaxPerTransaction && ExpiresAt >= Timestamp;
}

/// <summary>One of the grants that a transaction gave.</summary>
/// <param name="Holder">The account that got it.</param>
/// <param name="OriginalExpiresAt">The expiry that it was given with.</param>
/// <param name="Giver">The account that it debited.</param>
public readonly record struct ChangedGrant(AccountId Holder, Timestamp OriginalExpiresAt, AccountId Giver);
