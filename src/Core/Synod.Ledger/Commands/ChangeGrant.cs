namespace Synod.Ledger;

/// <summary>
/// Moves the expiry of all unexpired grants that a transaction gave, spent ones included. An expired grant never changes. A change that
/// changes nothing is a repeat.
/// </summary>
/// <param name="Id">The transaction that gave the grants.</param>
/// <param name="ExpiresAt">The new expiry, not before the block's time.</param>
public sealed record ChangeGrant(TransactionId Id, Timestamp ExpiresAt) : Command
{
    /// <summary>Only the grants to this account; null for all.</summary>
    public AccountId? Account { get; init; }

    /// <summary>True if the new expiry is the block's time. <see cref="ExpiresAt"/> must then have its default value.</summary>
    public bool EndsNow { get; init; }

    /// <summary>Ends the grants that a transaction gave, permanently. Their rest lapses at once.</summary>
    public static ChangeGrant End(TransactionId id) => new(id, default) { EndsNow = true };
}
