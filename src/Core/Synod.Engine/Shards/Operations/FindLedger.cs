namespace Synod.Engine.Shards;

/// <summary>
/// Finds a ledger, in any state, in the ledger list's shard; null if no ledger has that name. Leadership is not confirmed.
/// </summary>
[WireName("find-ledger")]
public sealed record FindLedger([Field(1)] LedgerName Name) : ShardOperation<LedgerInfo?>
{
    /// <inheritdoc/>
    public override bool IsSmall => true;

    internal override ValueTask<LedgerInfo?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.ReadStateAsync(state => LedgerInfo.FindIn(state, Name));
}
