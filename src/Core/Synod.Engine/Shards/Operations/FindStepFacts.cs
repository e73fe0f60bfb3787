namespace Synod.Engine.Shards;

/// <summary>
/// Reads what the router needs from one shard before it starts a batch of cross-shard transactions: the asset of each leg (the shard's part
/// of a transaction), and the number of each transaction's last aborted attempt.
/// </summary>
/// <param name="Transfers">The shard's legs: first those of the transactions that it coordinates, then the others.</param>
/// <param name="Decided">How many of the legs belong to transactions that this shard coordinates.</param>
[WireName("find-step-facts")]
internal sealed record FindStepFacts([Field(1)] TransactionBatch Transfers, [Field(2)] int Decided) : ShardOperation<StepFacts>
{
    public override bool IsSmall => Transfers.Count <= LinkLimits.MaxItems;

    internal override async ValueTask<StepFacts> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        // A read-only shard refuses now, before other shards set money aside for a decision that this shard could not write.
        shard.Life.ThrowIfUnavailable();
        var assets = shard.Read(AssetsIn);
        var ids = new TransactionId[Decided];
        for (var i = 0; i < ids.Length; i++)
        {
            ids[i] = Transfers.IdOf(i);
        }

        return new StepFacts(assets, Decided == 0 ? [] : await shard.Reads.LastAbortsAsync(ids, cancellationToken));
    }

    private Asset[] AssetsIn(ShardState state)
    {
        var assets = new Asset[Transfers.Count];
        for (var i = 0; i < assets.Length; i++)
        {
            assets[i] = state.CommonAssetOf(Transfers, i);
        }

        return assets;
    }
}

/// <summary>The result of <see cref="FindStepFacts"/>, read from the shard's local state.</summary>
/// <param name="Assets">
/// For each leg, the asset of its accounts on this shard; the default value if an account is missing, or if their assets differ.
/// </param>
/// <param name="LastAborts">For each transaction that this shard coordinates, the number of its last aborted attempt; 0 for none.</param>
public sealed record StepFacts(IReadOnlyList<Asset> Assets, IReadOnlyList<int> LastAborts);
