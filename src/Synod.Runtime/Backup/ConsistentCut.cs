namespace Synod.Runtime;

/// <summary>Makes copies of a ledger's chains meet every <see cref="Dependency"/>: by reading on, or by leaving blocks out.</summary>
internal static class ConsistentCut
{
    /// <summary>Extends copies that were made one after another, until they are consistent or the store has no more.</summary>
    /// <param name="copies">The copies of all shards of the ledger.</param>
    /// <param name="chainOf">Begins a new reading of a shard's chain.</param>
    /// <returns>
    /// False if a named entry is still missing. A closing that the store itself lacks does not count: such a store serves, and needs
    /// its backups.
    /// </returns>
    public static async Task<bool> ExtendAsync(IReadOnlyList<ChainCopy> copies, Func<ShardKey, ChosenChain> chainOf)
    {
        // A dependency is chosen before its dependent is proposed. So one reading finds it, and the loop ends however fast shards grow.
        var sought = new Dictionary<ChainCopy, ChainProgress>();
        while (copies.FirstOrDefault(IsBehind) is { } behind)
        {
            sought[behind] = NeededOf(behind);
            await behind.CopyAsync(chainOf(behind.Key), sought[behind]);
        }

        return copies.All(copy => copy.TreeSize >= NeededOf(copy).TreeSize);

        // A block in doubt is read again: another block may have been chosen in its slot since.
        bool IsBehind(ChainCopy copy) => copy.Fault is null && !copy.Chosen.Join(sought.GetValueOrDefault(copy)).Covers(NeededOf(copy));

        ChainProgress NeededOf(ChainCopy copy) =>
            copies.Aggregate(default(ChainProgress), (needed, other) => needed.Join(other.Needs.GetValueOrDefault(copy.Key.Number)));
    }

    /// <summary>Finds the latest consistent cut within some chains, and returns the height of each shard's last block in it.</summary>
    /// <param name="read">Reads a shard's audited blocks from the first on. It is called several times.</param>
    /// <param name="shards">All shards of the ledger.</param>
    /// <param name="skipped">The date of a closing that the ledger went on without. Closings up to it cause no cut.</param>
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

    /// <summary>Like <see cref="Find"/>, within the blocks up to a time. A shard keeps block 1, so a later ledger is empty.</summary>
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
