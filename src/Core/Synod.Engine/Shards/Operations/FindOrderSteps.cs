namespace Synod.Engine.Shards;

/// <summary>
/// Reads a transaction together with the reservations that it replaced, its own successors, and the captures of them all. They are all on
/// one shard. The list has the steps from the first to the newest, each after its captures. It is empty for an unknown id, and has a
/// <see cref="TransactionList.Next"/> if it was cut off for its size.
/// </summary>
/// <param name="Id">Any of those transactions.</param>
[WireName("find-order-steps")]
internal sealed record FindOrderSteps([Field(1)] TransactionId Id) : ShardOperation<TransactionList>
{
    private const int BytesPerView = 512;

    internal override async ValueTask<TransactionList> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var views = new List<TransactionView>();
        var bytes = 0L;
        await foreach (var view in shard.Reads.StepsAroundAsync(Id, cancellationToken))
        {
            views.Add(view);
            bytes += BytesPerView + Footprint.Of(view.Creation) + Footprint.Of(view.Resolution) + Footprint.Of(view.Metadata);
            if (bytes > EarlierTransactions.MaxBytes)
            {
                return new TransactionList([], ChainPlace.Of(view.CreatedIn));
            }
        }

        return new TransactionList(views, Next: null);
    }
}
