namespace Synod.Engine.Shards;

/// <summary>
/// Confirms that the shard's state is current, so that any later read sees all writes that completed before this operation. Returns the
/// shard's height afterwards.
/// </summary>
[WireName("confirm-leadership")]
public sealed record ConfirmLeadership : ShardOperation<ulong>
{
    /// <summary>The one instance that callers need, since the operation has no arguments.</summary>
    public static ConfirmLeadership Instance { get; } = new();

    /// <inheritdoc/>
    public override bool ConfirmsHeight => true;

    /// <inheritdoc/>
    public override bool IsSmall => true;

    internal override async ValueTask<ulong> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ConfirmAsync(cancellationToken);
        return shard.Chain.Observe(state => state.Height);
    }
}
