namespace Synod.Runtime;

/// <summary>The facts of one shard that postings across shards need before their first step.</summary>
/// <param name="Transfers">The shard's legs: first those of the transactions that it decides, then the others.</param>
/// <param name="Decided">How many of them it decides.</param>
internal sealed record FindStepFacts(TransactionBatch Transfers, int Decided) : ShardQuestion<StepFacts>
{
    public override bool IsSmall => Transfers.Count <= CallBatcher.Few;

    internal override async ValueTask<StepFacts> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        // A read-only shard refuses now, before other shards hold money for a decision that it cannot write.
        shard.ThrowIfUnavailable();
        var assets = shard.Read(AssetsIn);
        var ids = new TransactionId[Decided];
        for (var i = 0; i < ids.Length; i++)
        {
            ids[i] = Transfers.IdOf(i);
        }

        return new StepFacts(assets, Decided == 0 ? [] : await shard.LastAbortsAsync(ids, cancellationToken));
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

/// <summary>A shard's facts about its legs, as far as its process knows them.</summary>
/// <param name="Assets">For each leg, the asset of its accounts on the shard; the default value if one is missing, or they differ.</param>
/// <param name="LastAborts">For each transaction that the shard decides, the last aborted attempt; 0 for none.</param>
public sealed record StepFacts(IReadOnlyList<Asset> Assets, IReadOnlyList<int> LastAborts);
