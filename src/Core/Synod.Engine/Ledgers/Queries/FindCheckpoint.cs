using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>The newest signed checkpoint of a shard; null if the ledger has no such shard.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Log">
/// The timeline (branch of history, begun by a recovery with data loss) that the checkpoint must belong to; null for any. If that timeline
/// has ended, the query throws a <see cref="HistoryLostException"/>.
/// </param>
[WireName("find-checkpoint")]
public sealed record FindCheckpoint([Field(1)] int Shard, [Field(2)] Timeline? Log = null)
    : ShardOperation<string?>, ILedgerQuery<string?>
{
    /// <inheritdoc/>
    public string Kind => "find-checkpoint";

    /// <summary>False: an audit sends this query to every ledger, and that must not keep idle ledgers awake.</summary>
    public override bool IsUse => false;

    async ValueTask<string?> ILedgerQuery<string?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger.FindShard(Shard) is { } shard ? await shard.RunAsync(this, cancellationToken) : null;

    internal override async ValueTask<string?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        if (Log is { } timeline)
        {
            shard.Reads.RequireInLog(timeline, _ => false);
        }

        return await shard.Reads.CheckpointAsync(cancellationToken);
    }
}
