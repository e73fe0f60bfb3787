using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>A backup in memory. The product's code takes it from a running service, cuts it, and repairs records from it.</summary>
/// <param name="chains">The blocks of the directory, and of the ledger's shards if it lists the ledger.</param>
internal sealed class SimBackup(Dictionary<ShardKey, ReadOnlyMemory<byte>[]> chains)
{
    private ShardKey[] Shards => [.. chains.Keys.Where(shard => shard != ShardKey.Directory)];

    /// <summary>Copies a store, with a pause before each reading of a chain.</summary>
    public static async Task<SimBackup> TakeAsync(ISlotStore votes, Func<Task> pause)
    {
        var store = new AuditedStore("disk", [new AuditedAcceptor("disk", votes, null)], null, null) { Set = default };
        var directory = new MemoryCopy(ShardKey.Directory, pause);
        await directory.CopyAsync(ChainOf(directory.Key));
        var shards = Enumerable.Range(0, directory.Ledgers.SingleOrDefault()?.Shards ?? 0)
            .Select(number => new MemoryCopy(new ShardKey(Topology.Ledger, number), pause)).ToArray();
        foreach (var shard in shards)
        {
            await shard.CopyAsync(ChainOf(shard.Key));
        }

        Require(await ConsistentCut.ExtendAsync(shards, ChainOf), "A backup does not find an entry that another one names.");
        CutChecker.Check(shards.Select(shard => shard.Blocks));
        return new SimBackup(shards.Prepend(directory).ToDictionary(copy => copy.Key, copy => copy.Blocks.ToArray()));

        ChosenChain ChainOf(ShardKey shard) => new(store, shard, fault => Require(false, fault), _ => { }, CancellationToken.None);
    }

    /// <summary>Loses the last blocks of some shards, and cuts the rest. Returns the whole backup if that drops a change of key.</summary>
    public SimBackup Cut(SimRandom random)
    {
        var left = Shards.ToDictionary(shard => shard, shard => chains[shard].SkipLast(random.Below(4)));
        var ends = ConsistentCut.Find(shard => left[shard].Select(block => new FoundBlock(block, IsInDoubt: false)), Shards);
        return EndAt(ends);
    }

    /// <summary>Goes back to a random moment after the last change of key. Returns the whole backup if there is none.</summary>
    public SimBackup GoBack(SimRandom random)
    {
        var times = Shards.SelectMany(shard => chains[shard]).Select(one => BlockCodec.Decode(one))
            .OrderByDescending(block => block.Header.Timestamp).TakeWhile(block => !block.Entries.Any(entry => entry is SignerChanged))
            .Select(block => block.Header.Timestamp).Distinct().Skip(1).ToList();
        if (times.Count == 0)
        {
            return this;
        }

        var time = random.Pick(times);
        var ends = ConsistentCut.FindAt(time, shard => chains[shard].Select(block => new FoundBlock(block, IsInDoubt: false)), Shards);
        var kept = ends.SelectMany(end => chains[end.Key].Take((int)end.Value).Skip(1));
        Require(kept.All(block => BlockCodec.FindHeader(block.Span)!.Timestamp <= time), $"A block after {time} is restored.");
        return EndAt(ends);
    }

    private SimBackup EndAt(IReadOnlyDictionary<ShardKey, ulong> ends)
    {
        var kept = chains.ToDictionary(one => one.Key, one => ends.TryGetValue(one.Key, out var end) ? one.Value[..(int)end] : one.Value);
        CutChecker.Check(Shards.Select(shard => kept[shard]));
        var dropped = Shards.SelectMany(shard => chains[shard].Skip(kept[shard].Length)).SelectMany(one => BlockCodec.Decode(one).Entries);
        return dropped.Any(entry => entry is ShardOpened or SignerChanged) ? this : new SimBackup(kept);
    }

    /// <summary>Writes a new disk. Some of its records rot, and are repaired from this backup.</summary>
    public async Task<SlotDisk> RestoreAsync(SimRandom random)
    {
        var (disk, rotten) = (new SlotDisk(0), 0);
        foreach (var (shard, blocks) in chains)
        {
            // Not the last block: without an index, only the next block names a block's hash.
            var rots = blocks.Length > 1 && random.Chance(0.3) ? random.Below(blocks.Length - 1) : -1;
            for (var i = 0; i < blocks.Length; i++)
            {
                var ballot = new Ballot(0, new ProposerId(BlockCodec.FindHeader(blocks[i].Span)!.Proposer));
                var record = SlotRecord.Encode(new SlotState(ballot, new Vote(ballot, blocks[i])));
                if (i == rots)
                {
                    record[^1] ^= 1;
                    rotten++;
                }

                disk.Rows.Write(shard, new Slot((ulong)i + 1), record, SlotVersion.None);
            }
        }

        var repair = new RepairFromCopy(
            [disk.Rows], null, (shard, height) => Task.FromResult<ReadOnlyMemory<byte>?>(chains[shard][height - 1]),
            new SimEntropy(random.Fork()), CancellationToken.None);
        await repair.RunAsync();
        Require(repair.Faults.Count == 0 && repair.Report.Mended == rotten, $"{repair.Report.Mended} of {rotten} records are repaired.");
        return disk;
    }

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new SimulationFailedException(Checkers.ChosenPrefix, otherwise);
        }
    }

    // With one sound acceptor no block is in doubt.
    private sealed class MemoryCopy(ShardKey key, Func<Task> pause) : ChainCopy(key)
    {
        public List<ReadOnlyMemory<byte>> Blocks { get; } = [];

        public override async Task CopyAsync(ChosenChain chain, ChainProgress? until = null)
        {
            await pause();
            await base.CopyAsync(chain, until);
            Require(Fault is null, $"The backup of {Key} fails: {Fault}");
        }

        protected override void Append(ReadOnlyMemory<byte> block) => Blocks.Add(block);
    }
}
