namespace Synod.Engine.Shards;

/// <summary>
/// Lists all ledgers, including deleted ones, ordered by name. Only the ledger list's shard has any. Leadership is not confirmed.
/// </summary>
[WireName("list-all-ledgers")]
public sealed record ListAllLedgers : ShardOperation<IReadOnlyList<LedgerInfo>>
{
    /// <summary>The one instance that callers need, since the operation has no arguments.</summary>
    public static ListAllLedgers Instance { get; } = new();

    internal override ValueTask<IReadOnlyList<LedgerInfo>> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.ReadStateAsync(LedgerInfo.ListedIn);
}
