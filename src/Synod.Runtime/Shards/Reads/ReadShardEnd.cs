namespace Synod.Runtime;

/// <summary>The origin and the encoded header of an ended shard's last block.</summary>
internal sealed record ReadShardEnd : ShardQuestion<(string Origin, byte[] Header)>
{
    internal override async ValueTask<(string Origin, byte[] Header)> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => state.Stage.HasEnded
            ? (state.Origin, state.Head!.Encode())
            : throw new UnavailableException(UnavailableReason.Stopped, $"{state.Key} has not ended: it is at step {state.Stage.Step}."));
    }
}
