using System.ComponentModel;

namespace Synod.Ledger;

/// <content>From the last entry to a block: the hashes of the leaves, the tree, the state digest and the header.</content>
public sealed partial class BlockDraft
{
    private readonly List<LeafHashing> _hashing = [];
    private int _hashed;
    private Hash256[]? _leafHashes;
    private IReadOnlyList<TileRun>? _tiles;
    private Block? _block;

    /// <summary>The entries' leaf hashes, in order.</summary>
    /// <exception cref="InvalidOperationException">The draft is not sealed.</exception>
    public IReadOnlyList<Hash256> LeafHashes => _leafHashes ?? throw NotSealed();

    /// <summary>The hashes that the entries add to the tree's tiles: as <see cref="MerkleFrontier.Append"/> gives them.</summary>
    /// <exception cref="InvalidOperationException">The draft is not sealed.</exception>
    public IReadOnlyList<TileRun> Tiles => _tiles ?? throw NotSealed();

    /// <summary>The sealed block.</summary>
    /// <exception cref="InvalidOperationException">The draft is not sealed.</exception>
    public Block Block => _block ?? throw NotSealed();

    /// <summary>The hash of the sealed block's header.</summary>
    public Hash256 BlockHash { get; private set; }

    internal MerkleFrontier Frontier { get; private set; } = new();

    /// <summary>
    /// The leaves that were added since the last call; null if there are fewer than <paramref name="atLeast"/>. The caller must hash them
    /// before the block is sealed, and may execute more commands meanwhile.
    /// </summary>
    /// <param name="atLeast">The fewest that are worth the hand-over.</param>
    public LeafHashing? TakeLeaves(int atLeast)
    {
        if (EntryCount - _hashed < atLeast)
        {
            return null;
        }

        var leaves = new LeafHashing(_entries.BytesFrom(_hashed).ToArray());
        _hashing.Add(leaves);
        _hashed = EntryCount;
        return leaves;
    }

    /// <summary>Closes the block: computes the tree's root, the state digest and the header.</summary>
    /// <exception cref="InvalidOperationException">The block is empty, sealed already, or after the shard's last.</exception>
    public Block Seal()
    {
        RequireOpen();
        RequireDecided();
        if (IsEmpty)
        {
            throw new InvalidOperationException("There is no empty block: nothing happened, so there is nothing to decide.");
        }

        if (_state.Stage.HasEnded)
        {
            throw new InvalidOperationException($"Shard {Key} has ended: every replica would refuse another block.");
        }

        var header = Close();
        Seal(new Block(header, _entries.Bytes, _entries, _attachments), header.Hash());
        return Block;
    }

    /// <summary>Seals the draft with a block that was made or replayed here.</summary>
    internal void Seal(Block block, Hash256 hash)
    {
        _block = block;
        BlockHash = hash;
    }

    /// <summary>Appends the entries to the tree, and returns the resulting header. Call it once, after the last entry.</summary>
    internal BlockHeader Close()
    {
        // Here rather than entry by entry: many hashes at once are many times cheaper.
        _leafHashes = HashLeaves();
        Frontier = _state.Frontier.Clone();
        _tiles = Frontier.Append(_leafHashes);
        return HeaderWith(Frontier.Root());
    }

    /// <summary>The same, with hashes that were computed from these entries and the state's tree.</summary>
    internal BlockHeader Close(in BlockHashes hashes)
    {
        _leafHashes = hashes.Leaves;
        Frontier = hashes.Frontier;
        _tiles = hashes.Tiles;
        return HeaderWith(hashes.Root);
    }

    private BlockHeader HeaderWith(Hash256 root) => new(
        _state.Key,
        _baseHeight + 1,
        _baseHash,
        NextIndex,
        root,
        StateDigest.After(
            _state.Digest, Overlay.Accounts, Overlay.Pendings.Touched, Overlay.Holds.Touched, Overlay.Grants, Overlay.Limits.Touched),
        Timestamp,
        _proposer);

    private Hash256[] HashLeaves()
    {
        var rest = MerkleHash.Leaves(_entries.BytesFrom(_hashed));
        if (_hashed == 0)
        {
            return rest;
        }

        var hashes = GC.AllocateUninitializedArray<Hash256>(EntryCount);
        var next = hashes.AsSpan();
        foreach (var leaves in _hashing)
        {
            leaves.Hashes.CopyTo(next);
            next = next[leaves.Count..];
        }

        rest.CopyTo(next);
        return hashes;
    }

    private static InvalidOperationException NotSealed() => new("The draft is not sealed: there is no block yet.");
}

/// <summary>The leaves of consecutive entries of a draft. Any thread may hash them while more entries are added.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LeafHashing
{
    private readonly ReadOnlyMemory<byte>[] _entries;
    private Hash256[]? _hashes;

    internal LeafHashing(ReadOnlyMemory<byte>[] entries) => _entries = entries;

    /// <summary>The hashes, in the order of the entries.</summary>
    /// <exception cref="InvalidOperationException">They are not hashed yet.</exception>
    internal ReadOnlySpan<Hash256> Hashes => _hashes ?? throw new InvalidOperationException("The leaves are not hashed yet.");

    /// <summary>How many there are.</summary>
    internal int Count => _entries.Length;

    /// <summary>Hashes them.</summary>
    public void Run() => _hashes = MerkleHash.Leaves(_entries);
}
