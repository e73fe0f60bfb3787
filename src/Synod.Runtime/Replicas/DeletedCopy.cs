using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>A read replica's votes of a ledger whose tombstone it has verified. It reads a few slots of each shard, and no chain.</summary>
internal sealed class DeletedCopy(LedgerDeletion deletion, FollowerPorts ports)
{
    private IEnumerable<BlockHeader> Ends => deletion.Ends.Select(end => end.Header);

    private string Source => $"The ledger {deletion.Name}";

    // A stub after the end of shard 0 marks a complete purge, so that later starts need not repeat it.
    private (ShardKey Shard, ulong Height) Mark => (new(deletion.Name, 0), deletion.Ends[0].Header.Height + 1);

    /// <summary>True if nothing was copied, or the purge is complete.</summary>
    public async Task<bool> IsGoneAsync() => SlotStub.Is(await ReadAsync(Mark.Shard, Mark.Height))
        || (await Task.WhenAll(Ends.Select(end => ReadAsync(end.Shard, 1)))).All(state => state is null);

    /// <summary>True if a purge has begun. The rest of the copy is useless then.</summary>
    public async Task<bool> IsBrokenAsync() => SlotStub.Is(await ReadAsync(Mark.Shard, 1));

    /// <summary>True for the evidence of <see cref="FindContradictionAsync"/>.</summary>
    public bool IsNamedIn(Discrepancy evidence) => evidence.Source == Source;

    /// <summary>Evidence that the copy has another history than the tombstone; null if none shows.</summary>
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

    /// <summary>Destroys the copy's blocks, index and checkpoints. Its shards must have ended.</summary>
    /// <exception cref="StoreException">Some may be left.</exception>
    public async Task PurgeAsync(CancellationToken stop)
    {
        await new StubWriter(deletion, Timeout.InfiniteTimeSpan, ports.Time).WriteAsync(StoredAcceptor.Over(ports.Votes)!, stop);
        var beyond = await FindBeyondAsync();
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
        await (beyond.Contains(Mark) ? ports.Votes.DestroyReplacedAsync(stop) : default);
    }

    // Only a copy of another history has blocks after the ends.
    private async Task<List<(ShardKey Shard, ulong Height)>> FindBeyondAsync()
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
        await new StoredAcceptor(shard, ports.Votes).AskAsync(SlotStub.For(new Slot(height)), stop);

    // A read flushes buffered votes, the tombstone's among them. A damaged record exists, and proves nothing.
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
