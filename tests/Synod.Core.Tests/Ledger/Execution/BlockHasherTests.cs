using Synod.Proofs;

namespace Synod.Ledger.Tests;

/// <summary>Blocks that are hashed in batches have the same results and the same faults as blocks that are replayed one by one.</summary>
public sealed class BlockHasherTests
{
    private const int Batch = BlockHasher.MaxBlocks;

    private static readonly List<byte[]> Blocks = MakeBlocks();

    /// <summary>The first, a middle and the last block of a batch, and the last of the chain.</summary>
    public static TheoryData<int> Places => [0, Batch - 1, Batch, Batch + (Batch / 2), (2 * Batch) - 1, Blocks.Count - 1];

    [Fact]
    public void Every_block_has_the_same_hashes()
    {
        var (plain, batched) = (new ShardState(Make.Shard), new ShardState(Make.Shard));
        foreach (var (bytes, hashed) in new BlockHasher(batched).Hash(Blocks, bytes => bytes))
        {
            var (expected, actual) = (plain.Replay(BlockCodec.Decode(bytes)), batched.Replay(hashed));
            Assert.Same(hashed.Block, actual.Block);
            Assert.Equal(expected.BlockHash, actual.BlockHash);
            Assert.Equal(expected.LeafHashes, actual.LeafHashes);
            Assert.Equal(HashesOf(expected.Tiles), HashesOf(actual.Tiles));
            plain.Commit(expected);
            batched.Commit(actual);
            Assert.Equal(plain.Frontier.Hashes, batched.Frontier.Hashes);
        }

        Assert.Equal(SnapshotCodec.Encode(plain), SnapshotCodec.Encode(batched));

        static IEnumerable<(TileId, int, Hash256)> HashesOf(IReadOnlyList<TileRun> runs) =>
            runs.SelectMany(run => run.Hashes, (run, hash) => (run.Tile, run.Offset, hash));
    }

    [Fact]
    public void Hashes_over_another_tree_are_not_used()
    {
        var state = new ShardState(Make.Shard);
        var stale = new BlockHasher(state);
        state.Commit(state.Replay(BlockCodec.Decode(Blocks[0])));
        foreach (var (_, hashed) in stale.Hash(Blocks.Skip(1), bytes => bytes))
        {
            state.Commit(state.Replay(hashed));
        }

        Assert.Equal(BlockCodec.Decode(Blocks[^1]).Header.TreeRoot, state.Frontier.Root());
    }

    [Fact]
    public void Large_blocks_are_not_read_ahead()
    {
        var read = 0;
        var large = Enumerable.Range(0, Batch).Select(_ => new byte[++read * 100_000]);
        _ = new BlockHasher(new ShardState(Make.Shard)).Hash(large, bytes => bytes).First();
        Assert.Equal(1, read);
    }

    [Theory]
    [MemberData(nameof(Places))]
    public void A_changed_block_has_the_same_fault(int place)
    {
        foreach (var chain in ChainsChangedAt(place))
        {
            var (plain, batched) = (new ShardState(Make.Shard), new ShardState(Make.Shard));
            var expected = Record.Exception(() => chain.ForEach(bytes => plain.Commit(plain.Replay(BlockCodec.Decode(bytes)))));
            var hashed = new BlockHasher(batched).Hash(chain, bytes => bytes).ToList();
            var actual = Record.Exception(() => hashed.ForEach(one => batched.Commit(batched.Replay(one.Block))));
            Assert.Equal((plain.Height, expected?.GetType(), expected?.Message), (batched.Height, actual?.GetType(), actual?.Message));
        }
    }

    [Theory]
    [MemberData(nameof(Places))]
    public void An_audit_in_stages_finds_the_same_fault(int place)
    {
        var faults = 0;
        foreach (var chain in ChainsChangedAt(place))
        {
            var (plain, staged) = (new ChainAuditor(Make.Shard, null), new ChainAuditor(Make.Shard, null));
            var expected = VerdictOf(plain, () => chain.ForEach(bytes => plain.Add(bytes)));

            // The second stage is as far ahead as it can be.
            var applied = ChainAuditor.CreateHasher(Make.Shard).Hash(chain, bytes => bytes)
                .Select(one => staged.TryApply(one.Block)).TakeWhile(block => block is not null).ToList();
            Assert.Equal(expected, VerdictOf(staged, () =>
            {
                applied.ForEach(block => staged.Book(block!));
                chain[applied.Count..].ForEach(bytes => staged.Add(bytes));
            }));
            faults += expected.Contains("sound", StringComparison.Ordinal) ? 0 : 1;
        }

        Assert.InRange(faults, 10, int.MaxValue);

        static string VerdictOf(ChainAuditor auditor, Action add)
        {
            try
            {
                add();
                return $"sound: {auditor.Finish().Transactions}";
            }
            catch (AuditException fault)
            {
                return fault.Message;
            }
        }
    }

    // The step is shorter than a hash, so every field of that size is changed once.
    private static IEnumerable<List<byte[]>> ChainsChangedAt(int place) =>
        Enumerable.Range(0, Blocks[place].Length).Where(at => at % 23 == 0).Select(at =>
        {
            var chain = Blocks[..Math.Min(place + 3, Blocks.Count)];
            chain[place] = [.. chain[place]];
            chain[place][at] ^= 1;
            return chain;
        });

    // Its entries fill more than one tile.
    private static List<byte[]> MakeBlocks()
    {
        var shard = new TestShard().Have(Make.Open("a", "unlimited"), Make.Open("b"));
        for (var block = 1; block < (2 * Batch) + 10; block++)
        {
            shard.Next(block + 1);
            for (var i = 0; i <= block % 4; i++)
            {
                var metadata = i == 1 ? Metadata.None : Make.MetadataOf(("order", $"{block}.{i}"));
                shard.Have(Make.Post($"t{block}.{i}", Make.Move("a", "b", 1)) with { Metadata = metadata });
            }
        }

        shard.Commit();
        return shard.Blocks;
    }
}
