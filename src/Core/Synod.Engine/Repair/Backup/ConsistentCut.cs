namespace Synod.Engine.Repair;

/// <summary>
/// Makes the copies of a ledger's shards consistent with each other. Shards are copied at different moments, so one copy may have a step of
/// a cross-shard transaction whose earlier step another copy lacks. To meet every such <see cref="Dependency"/>, this class either copies
/// more blocks (<see cref="ExtendAsync"/>) or finds the blocks to leave out (<see cref="Find"/>).
/// </summary>
internal static class ConsistentCut
{
    /// <summary>
    /// Copies further blocks of the shards that other shards depend on, until the copies are consistent or the store has no more blocks.
    /// </summary>
    /// <param name="copies">The copies of all shards of the ledger.</param>
    /// <param name="chainOf">Begins a new reading of a shard's chain.</param>
    /// <returns>
    /// False if an entry that another shard refers to is still missing. It is not a failure if, in the store itself, a closing of the books
    /// has reached only some shards: such a store still serves requests, so it must still be backed up.
    /// </returns>
    public static async Task<bool> ExtendAsync(IReadOnlyList<ChainCopy> copies, Func<ShardKey, ChosenChain> chainOf)
    {
        // An entry is committed before any entry that depends on it is proposed. So one further read of its shard finds it, and this loop
        // ends however fast the shards grow.
        var sought = new Dictionary<ChainCopy, ChainProgress>();
        while (copies.FirstOrDefault(IsBehind) is { } behind)
        {
            sought[behind] = NeededOf(behind);
            await behind.CopyAsync(chainOf(behind.Key), sought[behind]);
        }

        return copies.All(copy => copy.TreeSize >= NeededOf(copy).TreeSize);

        // Only blocks that are known to be chosen count here. If a needed block was copied without that certainty, its slot is read again,
        // because a different block may have been chosen there since.
        bool IsBehind(ChainCopy copy) => copy.Fault is null && !copy.Chosen.Join(sought.GetValueOrDefault(copy)).Covers(NeededOf(copy));

        ChainProgress NeededOf(ChainCopy copy) =>
            copies.Aggregate(default(ChainProgress), (needed, other) => needed.Join(other.Needs.GetValueOrDefault(copy.Key.Number)));
    }

    /// <summary>
    /// Finds the longest prefixes of the shards' chains in which no entry depends on a missing entry of another shard. Returns the height
    /// of the last block of each prefix.
    /// </summary>
    /// <param name="read">Reads a shard's audited blocks from the first on. It is called several times.</param>
    /// <param name="shards">All shards of the ledger.</param>
    /// <param name="skipped">
    /// The date of a closing of the books that some shard lacks, although the ledger continued to run. Dependencies on closings up to this
    /// date count as met.
    /// </param>
    public static IReadOnlyDictionary<ShardKey, ulong> Find(
        Func<ShardKey, IEnumerable<FoundBlock>> read, IReadOnlyList<ShardKey> shards, Timestamp skipped = default)
    {
        var ends = new ChainEnd?[shards.Count];

        // Dropping a block may force others that depend on it to be dropped too.
        for (var isDone = false; !isDone;)
        {
            isDone = true;
            foreach (var shard in shards)
            {
                var end = EndOf(read(shard), ends, skipped);
                isDone &= end == ends[shard.Number];
                ends[shard.Number] = end;
            }
        }

        return shards.ToDictionary(shard => shard, shard => ends[shard.Number]!.Height);
    }

    /// <summary>
    /// Finds consistent prefixes of the shards' chains like <see cref="Find"/>, but considers only the blocks up to a time. Each shard
    /// always keeps block 1, so a ledger that was created after that time comes out empty.
    /// </summary>
    public static IReadOnlyDictionary<ShardKey, ulong> FindAt(
        Timestamp time, Func<ShardKey, IEnumerable<FoundBlock>> read, IReadOnlyList<ShardKey> shards, Timestamp skipped = default) => Find(
        shard => read(shard).TakeWhile((one, i) => i == 0 || BlockCodec.FindHeader(one.Bytes.Span)!.Timestamp <= time), shards, skipped);

    private static ChainEnd EndOf(IEnumerable<FoundBlock> blocks, ChainEnd?[] ends, Timestamp skipped)
    {
        var end = new ChainEnd(0, new ChainProgress(0, skipped));
        var homes = new Dictionary<ulong, int>();
        foreach (var (bytes, _) in blocks)
        {
            var block = BlockCodec.Decode(bytes);
            for (var i = 0; i < block.Entries.Count; i++)
            {
                if (!block.OnlyPosts(i) && block.Entries[i] is TransactionPrepared prepared)
                {
                    homes.Add(end.Progress.TreeSize + (ulong)i, prepared.Home);
                }
            }

            if (Dependency.Of(block, ends.Length, ended => homes[ended.Position])
                .Any(dependency => ends[dependency.Shard] is { } other && !other.Progress.Covers(dependency.Needed)))
            {
                break;
            }

            end = new ChainEnd(block.Header.Height, end.Progress.After(block));
        }

        return end;
    }

    private sealed record ChainEnd(ulong Height, ChainProgress Progress);
}
