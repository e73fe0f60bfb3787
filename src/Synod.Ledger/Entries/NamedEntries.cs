namespace Synod.Ledger;

/// <summary>References to entries of other shards: a decision names its votes, and the end of a hold names its decision.</summary>
public static class NamedEntries
{
    /// <summary>The entries that an entry names, each by the number of its shard and its position in that shard's tree.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="homeOf">Finds the home of the hold that an entry ends; null if there is none.</param>
    public static IEnumerable<(int Shard, ulong Position)> Of(Entry entry, Func<HoldEnded, int?> homeOf) =>
        LinksOf(entry, homeOf).Select(link => (link.Shard, link.Entry.Position));

    /// <summary>The same, with the hash that each entry must have.</summary>
    /// <inheritdoc cref="Of" path="/param"/>
    public static IEnumerable<(int Shard, EntryReference Entry)> LinksOf(Entry entry, Func<HoldEnded, int?> homeOf) => entry switch
    {
        TransactionEntry { Agreement.Votes: var votes } => votes.Select(vote => (vote.Shard, vote.Prepared)),
        HoldEnded ended when homeOf(ended) is { } home => [(home, ended.Decision)],
        _ => [],
    };
}
