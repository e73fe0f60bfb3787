namespace Synod.Engine.Shards;

/// <summary>
/// Returns those of <paramref name="Ids"/> that have an entry in this shard. The result covers at least the blocks up to
/// <paramref name="Height"/>.
/// </summary>
[WireName("find-known-ids")]
public sealed record FindKnownIds([Field(1)] IReadOnlyList<TransactionId> Ids, [Field(2)] ulong Height)
    : ShardOperation<IReadOnlyList<TransactionId>>
{
    /// <inheritdoc/>
    public override bool IsSmall => Ids.Count <= LinkLimits.MaxItems;

    internal override async ValueTask<IReadOnlyList<TransactionId>> ExecuteAsync(
        LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.CatchUpToAsync(Height, cancellationToken);

        // The shard may have become unavailable during that wait.
        var places = await shard.WithShardFailure(shard.Reads.PlacesOfAsync(Ids, cancellationToken));
        return places.Keys.ToArray();
    }
}
