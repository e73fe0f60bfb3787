using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>
/// A signed checkpoint of a shard, with the proof that its tree continues an earlier one, as the text of a
/// <see cref="CheckpointProof"/>; null if the ledger has no such shard.
/// </summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="OldSize">
/// How many entries the earlier tree has. If the checkpoint has fewer, the query throws a <see cref="NotYetException"/>.
/// </param>
/// <param name="Height">
/// The block whose checkpoint is wanted; null for the newest. If the shard has no such block yet, the query throws a
/// <see cref="NotYetException"/>.
/// </param>
[WireName("prove-checkpoint")]
public sealed record ProveCheckpoint([Field(1)] int Shard, [Field(2)] ulong OldSize, [Field(3)] ulong? Height = null)
    : ShardOperation<string?>, ILedgerQuery<string?>
{
    /// <inheritdoc/>
    public string Kind => "prove-checkpoint";

    /// <summary>False: a read replica sends this query to every ledger, and that must not keep idle ledgers awake.</summary>
    public override bool IsUse => false;

    async ValueTask<string?> ILedgerQuery<string?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger.FindShard(Shard) is { } shard ? await shard.RunAsync(this, cancellationToken) : null;

    internal override async ValueTask<string?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        // Confirm leadership first: a deposed leader may have a smaller tree than the caller has seen, which would look like lost entries.
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var note = SignedNote.Parse(await (Height is { } height
            ? shard.Reads.CheckpointAsync(height, cancellationToken)
            : shard.Reads.CheckpointAsync(cancellationToken)));
        var size = Checkpoint.Parse(note.Text).TreeSize;
        if (OldSize > size)
        {
            throw new NotYetException($"Shard {Shard} has only {size} entries, not {OldSize}.");
        }

        return new CheckpointProof(OldSize, await shard.Reads.ProveGrowthAsync(OldSize, size, cancellationToken), note).ToString();
    }
}
