namespace Synod.Engine.Shards;

/// <summary>Describes the shard's newest block, and reads its clock. Leadership is not confirmed.</summary>
[WireName("read-head")]
public sealed record ReadHead : ShardOperation<ShardHead>
{
    /// <summary>The one instance that callers need, since the operation has no arguments.</summary>
    public static ReadHead Instance { get; } = new();

    /// <inheritdoc/>
    public override bool IsSmall => true;

    internal override ValueTask<ShardHead> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        shard.Life.ThrowIfUnreadable();
        var clock = shard.Role.ReadClock();
        return new(shard.Read(state => new ShardHead(
            shard.Reads.SeenIn(state), state.TreeSize, state.TreeRoot, state.Digest, state.HeadTimestamp, state.AccountCount)
        {
            Closing = state.Closing,
            State = state.Stage.State,
            Timeline = state.Signers.TimelineOf(state.TreeSize),
            Now = clock.Time,
            AheadOfClock = clock.Ahead,
        }));
    }
}
