namespace Synod.Ledger;

/// <summary>A transaction got a new version of its metadata. It touches no account, so it may follow the closing of the books.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction.</param>
/// <param name="Creation">Position in the shard's tree of the entry that gave the transaction its id.</param>
/// <param name="Revision">The number of the change, 1 to <see cref="MaxRevision"/>.</param>
/// <param name="Before">Position in the shard's tree of the change before; <paramref name="Creation"/> for the first.</param>
/// <param name="MetadataCommitment">The salted hash of all of the new metadata; null for none.</param>
public sealed record MetadataChanged(
    Timestamp Timestamp, TransactionId Id, ulong Creation, int Revision, ulong Before, Hash256? MetadataCommitment) : Entry(Timestamp)
{
    /// <summary>How often a transaction's metadata can be changed: all versions fit one answer, and one receipt.</summary>
    public const int MaxRevision = 1_000;

    internal const string Rule = "its revision is 1 to 1,000, and the first change, and no other, follows the transaction's own entry";

    internal bool IsValid => Revision is >= 1 and <= MaxRevision && (Revision == 1 ? Before == Creation : Before > Creation);
}
