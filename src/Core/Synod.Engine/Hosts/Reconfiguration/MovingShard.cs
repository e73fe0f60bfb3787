using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>
/// A shard's chain as <see cref="AcceptorChange"/> accesses it. Calls go to the shard's leader, in whichever process that runs.
/// </summary>
/// <param name="findAsync">Finds the shard's ledger, and may wake it if it is asleep.</param>
internal sealed class MovingShard(ShardKey key, Func<LedgerName, CancellationToken, ValueTask<LedgerShards>> findAsync) : IMovingChain
{
    public ShardKey Key => key;

    /// <summary>
    /// The height that the ledger stored when it fell asleep; null if it does not seem to be asleep. It may be out of date, and does not
    /// prove which slots are decided.
    /// </summary>
    public ulong? StoredHeight { get; init; }

    public async ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var ledger = await findAsync(key.Ledger, cancellationToken);
        return await ledger.Shards[key.Number].RunAsync(new MoveShard(plan.Revision, plan.Set + 1), cancellationToken);
    }
}

/// <summary>The query that runs <see cref="IMovingChain.MoveAsync"/> on a shard's leader.</summary>
/// <param name="Revision">The revision of the <see cref="AcceptorPlan"/> that describes the change.</param>
/// <param name="Set">The number of the set of acceptors that the change leads to.</param>
[WireName("move-shard")]
internal sealed record MoveShard([Field(1)] int Revision, [Field(2)] int Set) : ShardOperation<(ulong Slot, Hash256 Hash)>
{
    public override bool IsUse => false;

    internal override ValueTask<(ulong Slot, Hash256 Hash)> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.MoveAsync(Revision, Set, cancellationToken);
}
