using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Replicas;

/// <summary>
/// Inspects and destroys the blocks that a read replica still stores for a deleted ledger. The replica has already verified the record of
/// the deletion. This class reads a few slots of each shard directly, and never loads the ledger's chains.
/// </summary>
internal sealed class ReplicaDeletion(LedgerDeletion deletion, ReplicaPorts ports)
{
    private IEnumerable<BlockHeader> Ends => deletion.Ends.Select(end => end.Header);

    private string Source => $"The ledger {deletion.Name}";

    // The slot after the last block of shard 0. A purge (the destruction of the ledger's blocks) writes a placeholder record there as its
    // final step. Later starts then know that the purge is complete, and do not repeat it.
    private (ShardKey Shard, ulong Height) Mark => (new(deletion.Name, 0), deletion.Ends[0].Header.Height + 1);

    /// <summary>Returns true if the replica stores no blocks of the ledger: it never replicated any, or has destroyed them all.</summary>
    public async Task<bool> IsGoneAsync() => SlotStub.Is(await ReadAsync(Mark.Shard, Mark.Height))
        || (await Task.WhenAll(Ends.Select(end => ReadAsync(end.Shard, 1)))).All(state => state is null);

    /// <summary>
    /// Returns true if a purge (the destruction of a deleted ledger's blocks) has already overwritten block 1 of shard 0. The ledger's
    /// remaining blocks are useless then.
    /// </summary>
    public async Task<bool> IsBrokenAsync() => SlotStub.Is(await ReadAsync(Mark.Shard, 1));

    /// <summary>Returns true if the given evidence was produced by <see cref="FindContradictionAsync"/> for this ledger.</summary>
    public bool IsNamedIn(Discrepancy evidence) => evidence.Source == Source;

    /// <summary>
    /// Compares the replicated blocks with each shard's last block header in the tombstone (the record of the ledger's deletion). Returns
    /// evidence if they belong to different histories, and null if no contradiction is found.
    /// </summary>
    public async Task<Discrepancy?> FindContradictionAsync()
    {
        foreach (var end in Ends)
        {
            foreach (var (height, hash) in new[] { (end.Height + 1, default), (end.Height, end.Hash()), (end.Height - 1, end.Previous) })
            {
                if (await ReadAsync(end.Shard, height) is { Vote: { } vote }
                    && BlockCodec.TryReadHash(vote.Value, out var own) && own != hash)
                {
                    return new Discrepancy(
                        Source, end.Shard.ToString(),
                        $"Its tombstone ends {end.Shard} with block {end.Height}, {end.Hash()}. That contradicts block {height} of this "
                        + "copy, which is therefore not purged.",
                        (await ports.Index.BlockAsync(end.Shard, height, CancellationToken.None))?.Checkpoint ?? "", "");
                }
            }
        }

        return null;
    }

    /// <summary>
    /// Destroys the ledger's blocks, index and checkpoints on this replica. The ledger's shards must have been shut down first.
    /// </summary>
    /// <exception cref="StoreException">The purge failed, and some of the data may be left.</exception>
    public async Task PurgeAsync(CancellationToken stop)
    {
        await new StubWriter(deletion, Timeout.InfiniteTimeSpan, ports.Time).WriteAsync(StoredAcceptor.Over(ports.Votes)!, stop);
        var beyond = await FindSlotsAfterEndAsync();
        foreach (var (shard, height) in beyond.Where(slot => slot != Mark))
        {
            await StubAsync(shard, height, stop);
        }

        await ports.Votes.DestroyReplacedAsync(stop);
        foreach (var end in Ends)
        {
            await ports.Index.DropAsync(end.Shard, stop);
            await ports.Notes.KeepCheckpointsAsync(end.Shard, []);
        }

        await StubAsync(Mark.Shard, Mark.Height, stop);
        if (beyond.Contains(Mark))
        {
            await ports.Votes.DestroyReplacedAsync(stop);
        }
    }

    // Finds the slots that this replica stores beyond each shard's last block, as the record of the ledger's deletion gives it. Such slots
    // have blocks only if the replica has followed a forked history.
    private async Task<List<(ShardKey Shard, ulong Height)>> FindSlotsAfterEndAsync()
    {
        var found = new List<(ShardKey, ulong)>();
        foreach (var end in Ends)
        {
            for (var height = end.Height + 1; await ReadAsync(end.Shard, height) is not null; height++)
            {
                found.Add((end.Shard, height));
            }
        }

        return found;
    }

    private async Task StubAsync(ShardKey shard, ulong height, CancellationToken stop) =>
        await new StoredAcceptor(shard, ports.Votes).HandleAsync(SlotStub.For(new Slot(height)), stop);

    // Reading a slot also flushes the buffered blocks, so the block that records the deletion is durable before any data is destroyed. A
    // damaged record is returned as an empty slot state: it counts as existing, but cannot prove a contradiction.
    private async Task<SlotState?> ReadAsync(ShardKey shard, ulong height)
    {
        try
        {
            return (await ports.Votes.ReadAsync(shard, new Slot(height), CancellationToken.None))?.State;
        }
        catch (CorruptRecordException e) when (e.Record is not null)
        {
            return SlotState.Empty;
        }
    }
}
