using System.Buffers.Binary;
using System.Globalization;

namespace Synod.Ledger;

/// <summary>The computed values of every block of a chain, for checking old checkpoints and locating entries.</summary>
/// <param name="scratch">Gives an empty stream, which the caller disposes; null to keep all in memory.</param>
internal sealed class AuditedBlocks(Func<Stream>? scratch)
{
    private const int RowBytes = sizeof(ulong) + (2 * Hash256.Size);

    // This many rows are written at a time. Shorter chains need no scratch space.
    private const int RowsInMemory = 4_096;

    private readonly List<AuditedBlock> _newest = [];
    private Stream? _stream;
    private int _written;

    /// <summary>How many blocks there are.</summary>
    public int Count => _written + _newest.Count;

    /// <summary>A block by its height, from 1.</summary>
    public AuditedBlock this[ulong height] =>
        (int)height > _written ? _newest[(int)height - 1 - _written] : Read((int)height - 1);

    /// <summary>Adds the next block.</summary>
    public void Add(AuditedBlock block)
    {
        if (scratch is not null && _newest.Count == RowsInMemory)
        {
            Write();
        }

        _newest.Add(block);
    }

    /// <summary>
    /// The height of the block with an entry of the tree, and the entry's position in it, from 0. An entry after all blocks counts as part
    /// of the next block.
    /// </summary>
    public (ulong Height, int Entry) PlaceOf(ulong position)
    {
        var low = 0;
        var high = Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = SizeAfter(middle + 1) <= position ? (middle + 1, high) : (low, middle);
        }

        return ((ulong)low + 1, (int)(position - SizeAfter(low)));
    }

    private ulong SizeAfter(int height) => height == 0 ? 0 : this[(ulong)height].TreeSize;

    private void Write()
    {
        _stream ??= scratch!();
        var rows = new byte[_newest.Count * RowBytes];
        var target = rows.AsSpan();
        foreach (var (size, root, hash) in _newest)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(target, size);
            root.CopyTo(target[sizeof(ulong)..]);
            hash.CopyTo(target[(sizeof(ulong) + Hash256.Size)..]);
            target = target[RowBytes..];
        }

        _stream.Seek(0, SeekOrigin.End);
        _stream.Write(rows, 0, rows.Length);
        _written += _newest.Count;
        _newest.Clear();
    }

    private AuditedBlock Read(int row)
    {
        Span<byte> bytes = stackalloc byte[RowBytes];
        _stream!.Position = (long)row * RowBytes;
        _stream.ReadExactly(bytes);
        return new AuditedBlock(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes),
            new Hash256(bytes.Slice(sizeof(ulong), Hash256.Size)),
            new Hash256(bytes[(sizeof(ulong) + Hash256.Size)..]));
    }
}

/// <summary>The values that a checkpoint of a block must have, computed by the auditor.</summary>
/// <param name="TreeSize">How many entries the tree has after it.</param>
/// <param name="TreeRoot">The tree's root after it.</param>
/// <param name="Hash">The hash of its header.</param>
internal readonly record struct AuditedBlock(ulong TreeSize, Hash256 TreeRoot, Hash256 Hash)
{
    /// <summary>Describes how a checkpoint of this height differs from the block; null if it matches.</summary>
    public string? Difference(Checkpoint checkpoint)
    {
        if (checkpoint.TreeSize != TreeSize || checkpoint.Root != TreeRoot)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"The checkpoint signs a tree of {checkpoint.TreeSize} entries with root {checkpoint.Root}; "
                + $"the blocks lead to {TreeSize} entries with root {TreeRoot}.");
        }

        return checkpoint.BlockHash == Hash
            ? null
            : $"The checkpoint signs block {checkpoint.BlockHash}, and this is {Hash}: its header was changed.";
    }
}
