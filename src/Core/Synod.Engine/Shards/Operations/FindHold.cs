namespace Synod.Engine.Shards;

/// <summary>Finds this shard's prepared leg of a cross-shard transaction; null if it has none.</summary>
[WireName("find-hold")]
public sealed record FindHold([Field(1)] TransactionId Id) : ShardOperation<Hold?>
{
    internal override ValueTask<Hold?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.ReadStateAsync(state => state.TryGetHold(Id, out var hold) ? hold : null);
}
