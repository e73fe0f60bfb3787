namespace Synod.Client;

/// <summary>A version of a transaction's metadata. It was current from its timestamp to that of the next version.</summary>
/// <param name="Revision">0 for the metadata that the transaction was made with, then the number of the change.</param>
/// <param name="Metadata">All pairs of this version; null if erased.</param>
/// <param name="MetadataSalt">The salt of its hash in the chain, 32 bytes; null if there is none.</param>
/// <param name="Height">The block of its entry.</param>
/// <param name="Index">The position of its entry in the tree of the transaction's shard.</param>
/// <param name="Timestamp">The time of its block.</param>
/// <param name="By">The author of the change.</param>
public sealed record MetadataVersionDetails(
    int Revision, Metadata? Metadata, byte[]? MetadataSalt, ulong Height, ulong Index, Timestamp Timestamp, AuthorDetails By)
{
    /// <summary>True if a receipt proves these pairs with this revision, position and time. An erased version has no proof.</summary>
    /// <param name="receipt">The transaction's receipt, of <see cref="ReceiptSubject.Metadata"/>.</param>
    public bool IsProvenBy(LedgerReceipt receipt)
    {
        ArgumentNullException.ThrowIfNull(receipt);
        return Metadata is not null && receipt.MetadataVersions.ElementAtOrDefault(Revision) is { } proven
            && (proven.Proof.Index, proven.Entry.Timestamp) == (Index, Timestamp)
            && MetadataCommitment.Holds(proven.Entry, Metadata, MetadataSalt);
    }
}

/// <summary>All versions of a transaction's metadata.</summary>
/// <param name="Versions">The versions, oldest first.</param>
public sealed record MetadataHistory(IReadOnlyList<MetadataVersionDetails> Versions);
