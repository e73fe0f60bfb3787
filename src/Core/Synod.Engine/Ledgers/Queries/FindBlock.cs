using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>Reads the bytes of a committed block; null if the shard has no block at that height, or there is no such shard.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Height">The block's height.</param>
[WireName("find-block")]
public sealed record FindBlock([Field(1)] int Shard, [Field(2)] ulong Height)
    : ShardOperation<ReadOnlyMemory<byte>?>, ILedgerQuery<ReadOnlyMemory<byte>?>
{
    /// <inheritdoc/>
    public string Kind => "find-block";

    /// <summary>False: an audit sends this query to every ledger, and that must not keep idle ledgers awake.</summary>
    public override bool IsUse => false;

    async ValueTask<ReadOnlyMemory<byte>?> ILedgerQuery<ReadOnlyMemory<byte>?>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger.FindShard(Shard) is { } shard ? await shard.RunAsync(this, cancellationToken) : null;

    internal override async ValueTask<ReadOnlyMemory<byte>?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        return (await shard.Reads.Blocks.AtAsync(Height, cancellationToken))?.Bytes;
    }
}
