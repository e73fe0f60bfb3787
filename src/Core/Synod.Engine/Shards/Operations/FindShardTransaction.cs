namespace Synod.Engine.Shards;

/// <summary>Finds a transaction by its id; null if it has no entry in this shard.</summary>
[WireName("find-shard-transaction")]
public sealed record FindShardTransaction([Field(1)] TransactionId Id, [Field(2)] ReadConsistency Consistency)
    : ShardOperation<TransactionView?>
{
    /// <inheritdoc/>
    public override bool IsSmall => true;

    internal override async ValueTask<TransactionView?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        var reads = shard.Reads;
        await reads.ReadyAsync(Consistency, cancellationToken);
        var (seen, size) = reads.Read(state => (reads.SeenIn(state), state.TreeSize));
        if (await reads.PlaceOfAsync(Id, cancellationToken) is not { } place)
        {
            return null;
        }

        var view = await reads.ViewAsync(place, seen, size, cancellationToken);
        var original = await new OriginalReferences(reads).OfAsync(view.Creation, cancellationToken);
        return view with
        {
            Accounts = shard.Chain.AccountsOf(BlockAnswers.IdsOf(view.Creation.Transfers)),
            Assets = await reads.AssetsOfAsync(view.Creation, cancellationToken),
            OriginalReference = original,
        };
    }
}
