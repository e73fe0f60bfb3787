using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// The blocks that a leader has pushed to a standby, by height. All standbys of a process share the memory for them. A block that does not
/// fit is dropped, and the standby reads it from the acceptors.
/// </summary>
/// <remarks>Not thread-safe: the standby uses it under its own lock.</remarks>
internal sealed class PushedBlocks(ByteQuota memory)
{
    private readonly SortedDictionary<ulong, ReadOnlyMemory<byte>> _blocks = [];
    private bool _isClosed;

    public int Count => _blocks.Count;

    /// <summary>The size of all blocks.</summary>
    public long Bytes { get; private set; }

    /// <summary>The heights of the blocks, in ascending order.</summary>
    public IEnumerable<ulong> Heights => _blocks.Keys;

    public bool Contains(ulong height) => _blocks.ContainsKey(height);

    public bool TryGet(ulong height, out ReadOnlyMemory<byte> block) => _blocks.TryGetValue(height, out block);

    /// <summary>
    /// Stores a block, replacing any other at its height. Returns false if there is no memory for it, or after <see cref="Close"/>.
    /// </summary>
    public bool TryAdd(ulong height, ReadOnlyMemory<byte> block)
    {
        Remove(height);
        if (_isClosed || !memory.TryTake(block.Length))
        {
            return false;
        }

        _blocks.Add(height, block);
        Bytes += block.Length;
        return true;
    }

    public void Remove(ulong height)
    {
        if (_blocks.Remove(height, out var block))
        {
            Bytes -= block.Length;
            memory.Release(block.Length);
        }
    }

    public void RemoveBelow(ulong height)
    {
        foreach (var lower in Heights.TakeWhile(one => one < height).ToArray())
        {
            Remove(lower);
        }
    }

    public void Clear() => RemoveBelow(ulong.MaxValue);

    /// <summary>Drops all blocks and releases their memory. Later blocks are refused.</summary>
    public void Close()
    {
        _isClosed = true;
        Clear();
    }
}
