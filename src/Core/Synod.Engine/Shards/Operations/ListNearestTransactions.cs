namespace Synod.Engine.Shards;

/// <summary>
/// Lists a shard's transactions for a page of the ledger's list, but examines only as many entries as a full page usually takes. A
/// shard that has mostly legs would otherwise scan far beyond the place where the other shards have filled the page.
/// </summary>
/// <param name="Filter">A filter that has no conditions but dates.</param>
/// <param name="After">The place after which the page begins; null for the first page.</param>
/// <param name="Limit">At most this many transactions.</param>
[WireName("list-nearest-transactions")]
internal sealed record ListNearestTransactions([Field(1)] TransactionFilter Filter, [Field(2)] ChainPlace? After, [Field(3)] int Limit)
    : ShardOperation<TransactionList>
{
    // A participant has two entries for a transaction, and a block may have one for its authors.
    private const int EntriesPerTransaction = 3;
    private const int SpareEntries = 32;

    public override bool ReadsHistory => true;

    internal override ValueTask<TransactionList> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        new TransactionLists(shard.Reads) { MaxEntries = (EntriesPerTransaction * Limit) + SpareEntries }
            .ListAsync(Filter, After, Limit, cancellationToken);
}
