namespace Synod.Engine.Shards;

/// <summary>
/// Returns the asset of each account. For an account that this process does not know, it returns the asset that the chart of accounts
/// prescribes, which may still change, or null if the chart has none.
/// </summary>
[WireName("find-assets")]
public sealed record FindAssets([Field(1)] IReadOnlyList<AccountId> Accounts) : ShardOperation<IReadOnlyList<Asset?>>
{
    /// <inheritdoc/>
    public override bool IsSmall => Accounts.Count <= LinkLimits.MaxItems;

    internal override ValueTask<IReadOnlyList<Asset?>> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.ReadStateAsync<IReadOnlyList<Asset?>>(state => Accounts.Select(state.AssetOf).ToArray());
}
