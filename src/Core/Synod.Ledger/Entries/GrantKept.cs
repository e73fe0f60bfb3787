namespace Synod.Ledger;

/// <summary>
/// A grant has expired, and keeps an amount for the reservations that are open. Their postings draw it first, and its rest lapses as they
/// end. It touches no totals.
/// </summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction that gave the grant.</param>
/// <param name="Grant">The grant.</param>
/// <param name="Amount">The amount that it keeps.</param>
public sealed record GrantKept(Timestamp Timestamp, TransactionId Id, ChangedGrant Grant, Amount Amount) : Entry(Timestamp);
