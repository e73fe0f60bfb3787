using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Lists transactions, newest first: by block time, or by effective date if the filter has a range of dates. A long search is cut short.
/// The page then has fewer than <paramref name="Limit"/> transactions, or none, and the next page continues the search.
/// </summary>
/// <param name="Filter">
/// Which transactions to list. For each page after the first, it must carry the previous page's <see cref="TransactionList.Heights"/>.
/// </param>
/// <param name="After">The <see cref="TransactionList.Next"/> of the page before; null for the first.</param>
/// <param name="Limit">At most this many transactions, 1 to 1,000.</param>
/// <param name="PartOf">Only the captures of this pending transaction; null for any transaction.</param>
/// <param name="PostedAmounts">
/// True to filter by the finally posted amounts (<see cref="TransactionView.PostedOrReserved"/>) instead of the original ones.
/// </param>
[WireName("list-transactions")]
public sealed record ListTransactions(
    [Field(1)] TransactionFilter Filter, [Field(2)] ChainPlace? After, [Field(3)] int Limit, [Field(4)] TransactionId? PartOf = null,
    [Field(5)] bool PostedAmounts = false)
    : ShardOperation<TransactionList>, ILedgerQuery<TransactionList>
{
    /// <inheritdoc/>
    public string Kind => "list-transactions";

    /// <inheritdoc/>
    public override bool ReadsHistory => true;

    async ValueTask<TransactionList> ILedgerQuery<TransactionList>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        ledger.RequireOnePerShard(Filter.Heights?.Count);
        return await TryListNearestAsync(ledger, cancellationToken) ?? Merge(await ledger.RunOnEachAsync(this, cancellationToken));
    }

    internal override ValueTask<TransactionList> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        // Posted amounts cost a lookup for each pending transaction, so they are used only by a filter on amounts.
        var hasAmounts = (Filter.MinAmount ?? Filter.MaxAmount ?? Filter.Sum) is not null;
        var filter = Filter with { PartOf = PartOf, PostedAmounts = PostedAmounts && hasAmounts };
        return new TransactionLists(shard.Reads).ListAsync(filter, After, Limit, cancellationToken);
    }

    // Returns null if the filter may reject transactions, or if a longer scan could make the page fuller.
    private async ValueTask<TransactionList?> TryListNearestAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.Shards.Count == 1 || PartOf is not null || Filter with { Dates = null, Heights = null } != new TransactionFilter())
        {
            return null;
        }

        var pages = await ledger.RunOnEachAsync(new ListNearestTransactions(Filter, After, Limit), cancellationToken);
        var merged = Merge(pages);
        var isShort = merged.Next is not null && merged.Transactions.Count < Limit && Array.Exists(
            pages, page => page.Next == merged.Next && page.Transactions.Sum(PageSize.Of) < PageSize.OfShard(pages.Length));
        return isShort ? null : merged;
    }

    private TransactionList Merge(TransactionList[] pages) => TransactionList.Merge(pages, isByDate: Filter.Dates is not null, Limit);
}
