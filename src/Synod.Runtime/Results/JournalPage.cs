namespace Synod.Runtime;

/// <summary>A page of the journal: postings, the oldest date first.</summary>
/// <param name="Entries">The postings.</param>
/// <param name="Next">The place after which the next page begins; null at the end.</param>
/// <param name="Heights">For each shard, the newest block that counts.</param>
public sealed record JournalPage(IReadOnlyList<JournalEntry> Entries, ChainPlace? Next, IReadOnlyList<ulong> Heights)
{
    private static readonly Comparer<ChainPlace> OldestFirst = Comparer<ChainPlace>.Create(
        (one, other) => (one.Time, one.Shard, one.Index).CompareTo((other.Time, other.Shard, other.Index)));

    /// <summary>Joins the pages of a ledger's shards.</summary>
    internal static JournalPage Merge(IReadOnlyList<JournalPage> pages, int limit)
    {
        var sorted = pages.Select(page => new SortedPage<JournalEntry, ChainPlace>(page.Entries, page.Next)).ToArray();
        var merged = SortedPage<JournalEntry, ChainPlace>.Merge(sorted, entry => entry.Place, OldestFirst, limit, PageSize.Of);
        return new JournalPage(merged.Items, merged.Next, pages.SelectMany(page => page.Heights).ToArray());
    }
}

/// <summary>The posting of a transaction.</summary>
/// <param name="Place">Its effective date, and the entry that posted it in the chain of its home.</param>
/// <param name="Id">The transaction.</param>
/// <param name="Transfers">The posted amounts. A transfer that a reservation's part or a formula left out has 0.</param>
/// <param name="Assets">The asset of each transfer.</param>
/// <param name="Reference">The transaction's reference. A capture has that of the first transaction.</param>
/// <param name="Metadata">Its metadata, as a read of it shows; null if it was erased.</param>
public sealed record JournalEntry(
    ChainPlace Place, TransactionId Id, TransferList Transfers, ValueList<Asset> Assets, Reference Reference, Metadata? Metadata);
