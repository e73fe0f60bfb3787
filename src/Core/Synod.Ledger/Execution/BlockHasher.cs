using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Decodes consecutive blocks, and computes the hashes that depend only on their bytes. A small block has too few messages to fill the
/// lanes of a vector, so many blocks are hashed together.
/// </summary>
/// <remarks>It checks nothing: <see cref="ShardState.Replay(HashedBlock)"/> does. It may run ahead of that on another thread.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BlockHasher
{
    // A batch fills all lanes, and stays in the processor's cache.
    internal const int MaxBlocks = 64;
    private const int EnoughBytes = 64 << 10;

    private readonly Func<ReadOnlyMemory<byte>, Block> _decode;

    // The tree after the last block that was hashed.
    private MerkleFrontier _frontier;
    private Hash256 _root;

    /// <summary>Creates a hasher for the blocks that follow a state. The state may change afterwards.</summary>
    public BlockHasher(ShardState state)
        : this(state, BlockCodec.Decode)
    {
    }

    internal BlockHasher(ShardState state, Func<ReadOnlyMemory<byte>, Block> decode)
    {
        _frontier = state.Frontier;
        _root = state.TreeRoot;
        _decode = decode;
    }

    /// <summary>Returns each item with its block. It reads one batch ahead of the caller.</summary>
    /// <param name="items">The next blocks of the chain.</param>
    /// <param name="bytesOf">Returns an item's block.</param>
    public IEnumerable<(T Item, HashedBlock Block)> Hash<T>(IEnumerable<T> items, Func<T, ReadOnlyMemory<byte>> bytesOf) =>
        Batches.Of(items, item => bytesOf(item).Length, MaxBlocks, EnoughBytes)
            .SelectMany(batch => batch.Zip(Hash(batch.ConvertAll(item => bytesOf(item)))));

    /// <summary>The bytes that the commitments to some attachments hash.</summary>
    internal static ReadOnlyMemory<byte>[] InputsOf(IReadOnlyList<Attachment> attachments)
    {
        var inputs = new ReadOnlyMemory<byte>[attachments.Count];
        Span<byte> buffer = stackalloc byte[512];
        Span<byte> salt = stackalloc byte[MetadataSalt.Size];
        for (var i = 0; i < inputs.Length; i++)
        {
            var writer = new ByteWriter(buffer);
            attachments[i].Salt.CopyTo(salt);
            MetadataCommitment.WriteInput(ref writer, attachments[i].Metadata, salt);
            inputs[i] = writer.Written.ToArray();
        }

        return inputs;
    }

    private HashedBlock[] Hash(List<ReadOnlyMemory<byte>> batch)
    {
        var blocks = batch.Select(TryDecode).TakeWhile(block => block is not null).Cast<Block>().ToArray();
        var entries = new List<ReadOnlyMemory<byte>>();
        var attachments = new List<Attachment>();
        foreach (var block in blocks)
        {
            entries.AddRange(block.EntryBytes);
            attachments.AddRange(block.Attachments);
        }

        var headers = Hash256.OfEach([.. batch.Take(blocks.Length).Select(BlockCodec.HeaderBytesOf)]);
        var leaves = MerkleHash.Leaves([.. entries]);
        var commitments = Hash256.OfEach(InputsOf(attachments));
        var trees = _frontier.After(leaves, Array.ConvertAll(blocks, block => block.EntryBytes.Count));
        var roots = MerkleFrontier.Roots(Array.ConvertAll(trees, one => one.Tree));
        var hashed = new HashedBlock[batch.Count];
        var leaf = 0;
        var commitment = 0;
        for (var i = 0; i < blocks.Length; i++)
        {
            var hashes = new BlockHashes(
                headers[i], Take(commitments, ref commitment, blocks[i].Attachments.Count),
                Take(leaves, ref leaf, blocks[i].EntryBytes.Count), _root, roots[i], trees[i].Tree, trees[i].Tiles);
            hashed[i] = new HashedBlock(batch[i], blocks[i], hashes);
            _frontier = hashes.Frontier;
            _root = hashes.Root;
        }

        for (var i = blocks.Length; i < hashed.Length; i++)
        {
            hashed[i] = new HashedBlock(batch[i], null, default);
        }

        return hashed;
    }

    private Block? TryDecode(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return _decode(bytes);
        }
        catch (FormatException)
        {
            // The replay reports it, after the blocks before it.
            return null;
        }
    }

    private static Hash256[] Take(Hash256[] hashes, ref int next, int count)
    {
        next += count;
        return hashes[(next - count)..next];
    }
}

/// <summary>A block that a <see cref="BlockHasher"/> has read. It is not checked yet.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HashedBlock
{
    internal HashedBlock(ReadOnlyMemory<byte> bytes, Block? block, in BlockHashes hashes)
    {
        Bytes = bytes;
        Block = block;
        Hashes = hashes;
    }

    /// <summary>Its bytes.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>The decoded block; null if it is unreadable, or an earlier block of its batch is.</summary>
    public Block? Block { get; }

    internal BlockHashes Hashes { get; }
}

/// <summary>The hashes that follow from a block's bytes and the tree before it. None is taken from a header.</summary>
/// <param name="Header">The hash of its header.</param>
/// <param name="Commitments">The commitments to its attachments.</param>
/// <param name="Leaves">The leaf hashes of its entries.</param>
/// <param name="RootBefore">The root of the tree to which the leaves were appended.</param>
/// <param name="Root">The root of the tree after it.</param>
/// <param name="Frontier">The tree after it.</param>
/// <param name="Tiles">The hashes that it adds to the tiles.</param>
internal readonly record struct BlockHashes(
    Hash256 Header, Hash256[] Commitments, Hash256[] Leaves, Hash256 RootBefore, Hash256 Root, MerkleFrontier Frontier,
    IReadOnlyList<TileRun> Tiles);
