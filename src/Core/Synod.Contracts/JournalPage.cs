namespace Synod.Runtime;

/// <summary>A page of the journal: postings, the oldest date first.</summary>
/// <param name="Entries">The postings.</param>
/// <param name="Next">The place after which the next page begins; null at the end.</param>
/// <param name="Heights">For each shard, the height of the newest block whose postings are included.</param>
public sealed record JournalPage(IReadOnlyList<JournalEntry> Entries, ChainPlace? Next, IReadOnlyList<ulong> Heights)
{
    private static readonly Comparer<ChainPlace> OldestFirst = Comparer<ChainPlace>.Create(
        (one, other) => (one.Time, one.Shard, one.Index).CompareTo((other.Time, other.Shard, other.Index)));

    /// <summary>Merges one page from each of a ledger's shards into one page, the oldest date first.</summary>
    internal static JournalPage Merge(IReadOnlyList<JournalPage> pages, int limit)
    {
        var sorted = pages.Select(page => new SortedPage<JournalEntry, ChainPlace>(page.Entries, page.Next)).ToArray();
        var merged = SortedPage<JournalEntry, ChainPlace>.Merge(sorted, entry => entry.Place, OldestFirst, limit, PageSize.Of);
        return new JournalPage(merged.Items, merged.Next, pages.SelectMany(page => page.Heights).ToArray());
    }
}

/// <summary>The posting of a transaction.</summary>
/// <param name="Place">The posting's effective date, and the position of its entry in the shard that decided the transaction.</param>
/// <param name="Id">The transaction.</param>
/// <param name="Transfers">The posted amounts. A transfer that a partial capture or a formula left out has the amount 0.</param>
/// <param name="Assets">The asset of each transfer.</param>
/// <param name="Reference">
/// The transaction's reference. A capture without a reference of its own has that of the original transaction.
/// </param>
/// <param name="Metadata">The transaction's metadata, the same as a read of the transaction returns; null if it was erased.</param>
public sealed record JournalEntry(
    ChainPlace Place, TransactionId Id, TransferList Transfers, ValueList<Asset> Assets, Reference Reference, Metadata? Metadata);
