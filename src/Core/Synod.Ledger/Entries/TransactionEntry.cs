namespace Synod.Ledger;

/// <summary>An entry that gave a transaction its id.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction.</param>
/// <param name="Transfers">The transfers that it posts or reserves.</param>
/// <param name="Reference">The client's own reference.</param>
/// <param name="MetadataCommitment">The salted hash of its metadata; null for none.</param>
public abstract record TransactionEntry(
    Timestamp Timestamp, TransactionId Id, TransferList Transfers, Reference Reference, Hash256? MetadataCommitment)
    : Entry(Timestamp)
{
    /// <summary>The agreement of the other shards; null if all of its accounts are on this shard.</summary>
    public Agreement? Agreement { get; init; }

    /// <summary>The transaction that this one refunds, at once or by a reservation; null for none.</summary>
    public TransactionId? Original => (this as TransactionPosted)?.Reverses ?? Additions?.Reverses;

    /// <summary>The transaction that this one captures or refunds; null for none.</summary>
    public TransactionId? Parent => Additions?.Capture?.Reservation ?? Original;
}

/// <summary>A transaction was posted at once.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction.</param>
/// <param name="Transfers">The posted transfers.</param>
/// <param name="Reference">The client's own reference.</param>
/// <param name="MetadataCommitment">The salted hash of its metadata; null for none.</param>
/// <param name="Reverses">The transaction that this one undoes; null for none.</param>
public sealed record TransactionPosted(
    Timestamp Timestamp, TransactionId Id, TransferList Transfers, Reference Reference, Hash256? MetadataCommitment,
    TransactionId? Reverses) : TransactionEntry(Timestamp, Id, Transfers, Reference, MetadataCommitment)
{
    /// <summary>
    /// For the last part of a reservation: the end of that reservation, which itself posts nothing. Otherwise null.
    /// </summary>
    public PendingPosted? ToResolution() => Additions?.Capture is { IsLast: true } capture
        ? new PendingPosted(Timestamp, capture.Reservation, Transfers.Less(Transfers))
        {
            Additions = Additions with { GrantChanges = null },
        }
        : null;
}

/// <summary>A transaction reserved its amounts.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction.</param>
/// <param name="Transfers">The reserved transfers.</param>
/// <param name="Reference">The client's own reference.</param>
/// <param name="MetadataCommitment">The salted hash of its metadata; null for none.</param>
/// <param name="Expiry">The block time from which it counts as expired; null for never.</param>
public sealed record TransactionReserved(
    Timestamp Timestamp, TransactionId Id, TransferList Transfers, Reference Reference, Hash256? MetadataCommitment,
    Timestamp? Expiry) : TransactionEntry(Timestamp, Id, Transfers, Reference, MetadataCommitment);
