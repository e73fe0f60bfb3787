namespace Synod.Engine.Shards;

/// <summary>
/// Reads the log name (origin) and the encoded last block header of a shard that has ended because its ledger is being deleted.
/// </summary>
[WireName("read-shard-end")]
internal sealed record ReadShardEnd : ShardOperation<(string Origin, byte[] Header)>
{
    internal override async ValueTask<(string Origin, byte[] Header)> ExecuteAsync(
        LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => state.Stage.HasEnded
            ? (state.Origin, state.Head!.Encode())
            : throw new UnavailableException(UnavailableReason.Stopped, $"{state.Key} has not ended: it is at step {state.Stage.Step}."));
    }
}
