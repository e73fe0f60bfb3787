using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Finds the position from which a restored copy has written a chain itself. The entries before it are the original's. The result is 0 in
/// a store that is no copy.
/// </summary>
[WireName("find-copy-start")]
internal sealed record FindCopyStart : ShardOperation<ulong>
{
    /// <inheritdoc/>
    public override bool IsUse => false;

    internal override async ValueTask<ulong> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var signers = shard.Read(state => state.Signers);
        return signers.Zip(signers.Skip(1))
            .Where(change => !Timeline.AreOfOneShard(change.First.Origin, change.Second.Origin))
            .Select(change => change.Second.Position)
            .LastOrDefault();
    }
}
