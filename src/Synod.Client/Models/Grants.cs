namespace Synod.Client;

/// <summary>A credit that expires, in minor units.</summary>
/// <param name="Transaction">The transaction that gave it.</param>
/// <param name="ExpiresAt">When its unspent part lapses.</param>
/// <param name="Left">The amount that payments can still draw.</param>
/// <param name="Reserved">The amount that pending transactions have drawn.</param>
public sealed record GrantDetails(TransactionId Transaction, Timestamp ExpiresAt, Amount Left, Amount Reserved);

/// <summary>A transfer's effect on a grant.</summary>
/// <param name="Transfer">The number of the transfer, from 0.</param>
/// <param name="Kind">Whether the amount was given, drawn by a debit, returned by a refund, or has lapsed.</param>
/// <param name="Transaction">The transaction that gave the grant.</param>
/// <param name="ExpiresAt">The grant's expiry.</param>
/// <param name="Amount">The amount, in minor units.</param>
public sealed record GrantChangeDetails(int Transfer, GrantChangeKind Kind, TransactionId Transaction, Timestamp ExpiresAt, Amount Amount);
