using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Synod.Proofs;

/// <summary>
/// The hashes of a Merkle tree as RFC 6962 §2.1 defines them. The first byte distinguishes a leaf from a node, so that a node
/// cannot pass for an entry.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class MerkleHash
{
    private const byte LeafPrefix = 0;
    private const byte NodePrefix = 1;

    // Most entries are smaller than this and are hashed without touching the heap.
    private const int StackBytes = 512;

    /// <summary>The root of a tree without entries: SHA-256 of nothing.</summary>
    public static Hash256 EmptyRoot { get; } = Hash256.Of([]);

    /// <summary>The hash of a leaf: SHA-256(0x00 || entry).</summary>
    public static Hash256 Leaf(ReadOnlySpan<byte> entry)
    {
        var input = entry.Length < StackBytes ? stackalloc byte[1 + entry.Length] : new byte[1 + entry.Length];
        input[0] = LeafPrefix;
        entry.CopyTo(input[1..]);
        return Hash256.Of(input);
    }

    /// <summary>The hash of an inner node: SHA-256(0x01 || left || right).</summary>
    public static Hash256 Node(Hash256 left, Hash256 right)
    {
        Span<byte> input = stackalloc byte[1 + (2 * Hash256.Size)];
        input[0] = NodePrefix;
        left.CopyTo(input[1..]);
        right.CopyTo(input[(1 + Hash256.Size)..]);
        return Hash256.Of(input);
    }

    /// <summary>The hashes of many leaves, in order: many times faster than one by one.</summary>
    public static Hash256[] Leaves(ReadOnlySpan<ReadOnlyMemory<byte>> entries)
    {
        var hashes = GC.AllocateUninitializedArray<Hash256>(entries.Length);
        ManySha256.Hash(new Messages<ReadOnlyMemory<byte>, LeafForm>(entries), hashes);
        return hashes;
    }

    /// <summary>The hashes of many inner nodes, one for each pair of children.</summary>
    /// <exception cref="ArgumentException">The number of children is odd.</exception>
    public static Hash256[] Nodes(ReadOnlySpan<Hash256> children)
    {
        if (children.Length % 2 != 0)
        {
            throw new ArgumentException("A node has two children.", nameof(children));
        }

        var hashes = GC.AllocateUninitializedArray<Hash256>(children.Length / 2);
        ManySha256.Hash(new Messages<Hash256, NodeForm>(children), hashes);
        return hashes;
    }

    /// <summary>The root over a power of two of hashes, leaf hashes or roots of complete subtrees of one height.</summary>
    internal static Hash256 CompleteRoot(ReadOnlySpan<Hash256> hashes)
    {
        while (hashes.Length > 1)
        {
            hashes = Nodes(hashes);
        }

        return hashes[0];
    }

    /// <summary>The root over neighbouring complete subtrees, the largest first; the empty root for none.</summary>
    internal static Hash256 RightEdgeRoot(IReadOnlyList<Hash256> subtrees)
    {
        if (subtrees.Count == 0)
        {
            return EmptyRoot;
        }

        var root = subtrees[^1];
        for (var i = subtrees.Count - 2; i >= 0; i--)
        {
            root = Node(subtrees[i], root);
        }

        return root;
    }

    /// <summary>The input of a leaf's hash: the prefix and an entry.</summary>
    private readonly struct LeafForm : IMessageForm<ReadOnlyMemory<byte>>
    {
        public static int Items => 1;

        public static int LengthOf(ReadOnlySpan<ReadOnlyMemory<byte>> items) => checked(1 + items[0].Length);

        public static void Write(ReadOnlySpan<ReadOnlyMemory<byte>> items, Span<byte> destination)
        {
            destination[0] = LeafPrefix;
            items[0].Span.CopyTo(destination[1..]);
        }
    }

    /// <summary>The input of an inner node's hash: the prefix and two children.</summary>
    private readonly struct NodeForm : IMessageForm<Hash256>
    {
        public static int Items => 2;

        public static int LengthOf(ReadOnlySpan<Hash256> items) => 1 + (2 * Hash256.Size);

        public static void Write(ReadOnlySpan<Hash256> items, Span<byte> destination)
        {
            destination[0] = NodePrefix;
            MemoryMarshal.AsBytes(items).CopyTo(destination[1..]);
        }
    }
}
