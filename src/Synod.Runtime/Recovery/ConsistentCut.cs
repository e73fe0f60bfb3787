namespace Synod.Runtime;

/// <summary>
/// Finds where the shards of a ledger have to end, so that none names an entry that another one lacks. Then no transaction is half done. A
/// backup of outdated acceptors may need such a cut.
/// </summary>
internal static class ConsistentCut
{
    /// <summary>The height of the last block of each shard.</summary>
    /// <param name="read">The backup, whose blocks were audited.</param>
    /// <param name="shards">All shards of the ledger.</param>
    public static IReadOnlyDictionary<ShardKey, ulong> Find(Func<ShardKey, IEnumerable<FoundBlock>> read, IReadOnlyList<ShardKey> shards)
    {
        var ends = shards.ToDictionary(shard => shard, _ => new ChainEnd(ulong.MaxValue, ulong.MaxValue));
        var sizes = shards.ToDictionary(shard => shard.Number, _ => ulong.MaxValue);

        // Dropping a block may force others that name its entries to be dropped too.
        for (var isDone = false; !isDone;)
        {
            isDone = true;
            foreach (var shard in shards)
            {
                var end = EndOf(read(shard), sizes);
                isDone &= end == ends[shard];
                (ends[shard], sizes[shard.Number]) = (end, end.TreeSize);
            }
        }

        return ends.ToDictionary(end => end.Key, end => end.Value.Height);
    }

    private static ChainEnd EndOf(IEnumerable<FoundBlock> blocks, Dictionary<int, ulong> sizes)
    {
        var (end, homes) = (new ChainEnd(0, 0), new Dictionary<ulong, int>());
        foreach (var (bytes, _) in blocks)
        {
            var block = BlockCodec.Decode(bytes);
            for (var i = 0; i < block.Entries.Count; i++)
            {
                if (block.IsPosting(i))
                {
                    continue;
                }

                var entry = block.Entries[i];
                if (entry is TransactionPrepared prepared)
                {
                    homes.Add(end.TreeSize + (ulong)i, prepared.Home);
                }
                else if (NamedEntries.Of(entry, ended => homes[ended.Position]).Any(named => named.Position >= sizes[named.Shard]))
                {
                    return end;
                }
            }

            end = new ChainEnd(block.Header.Height, block.Header.TreeSize);
        }

        return end;
    }

    private readonly record struct ChainEnd(ulong Height, ulong TreeSize);
}
