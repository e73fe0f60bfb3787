namespace Synod.Engine.Shards;

/// <summary>
/// Returns, for each cross-shard transaction, the number of the latest attempt that this shard has aborted as its coordinator, or 0 if
/// there is none. Leadership is not confirmed.
/// </summary>
[WireName("find-last-aborts")]
public sealed record FindLastAborts([Field(1)] IReadOnlyList<TransactionId> Ids) : ShardOperation<IReadOnlyList<int>>
{
    /// <inheritdoc/>
    public override bool IsSmall => Ids.Count <= LinkLimits.MaxItems;

    internal override async ValueTask<IReadOnlyList<int>> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        shard.Life.ThrowIfUnavailable();
        return await shard.Reads.LastAbortsAsync(Ids, cancellationToken);
    }
}
