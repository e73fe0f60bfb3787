using System.Numerics;
using System.Runtime.CompilerServices;

namespace Synod.Index;

/// <summary>
/// The new heads of a block's accounts, until the block is committed. They are copies in one array, so that readers can use the table
/// meanwhile. A head is copied with its group of neighbours.
/// </summary>
internal sealed class StagedHeads(HeadTable heads)
{
    // For each group, the number of its copy, from 1; 0 for none.
    private int[] _copies = [];

    // For each copy, the number of its group.
    private int[] _groups = new int[1];
    private AccountHead[] _staged = new AccountHead[HeadTable.GroupSize];
    private int _count;
    private int _end;

    /// <summary>The size of its arrays, which it keeps for the next block.</summary>
    public long Bytes => ((long)(_copies.Length + _groups.Length) * sizeof(int)) + ((long)_staged.Length * Unsafe.SizeOf<AccountHead>());

    /// <summary>The head of an account. The reference is valid until the next call.</summary>
    public ref AccountHead this[int place]
    {
        get
        {
            _end = Math.Max(_end, place + 1);
            var group = place / HeadTable.GroupSize;
            var copy = group < _copies.Length ? _copies[group] : 0;
            if (copy == 0)
            {
                copy = Copy(group);
            }

            return ref _staged[((copy - 1) * HeadTable.GroupSize) + (place % HeadTable.GroupSize)];
        }
    }

    /// <summary>Copies the heads into the table. No thread may read it meanwhile.</summary>
    public void Commit()
    {
        heads.Grow(_end);
        for (var copy = 0; copy < _count; copy++)
        {
            At(copy).CopyTo(heads.Group(_groups[copy]));
        }

        Clear();
    }

    /// <summary>Drops the copies.</summary>
    public void Clear()
    {
        foreach (var group in _groups.AsSpan(0, _count))
        {
            _copies[group] = 0;
        }

        _count = 0;
        _end = 0;
    }

    private int Copy(int group)
    {
        if (group >= _copies.Length)
        {
            // Only this block's groups have a number. Copying the whole array would take time in proportion to all accounts.
            _copies = new int[BitOperations.RoundUpToPowerOf2((uint)group + 1)];
            for (var staged = 0; staged < _count; staged++)
            {
                _copies[_groups[staged]] = staged + 1;
            }
        }

        if (_count == _groups.Length)
        {
            Array.Resize(ref _groups, 2 * _count);
            Array.Resize(ref _staged, _groups.Length * HeadTable.GroupSize);
        }

        var copy = At(_count);
        if (heads.Group(group) is { Length: > 0 } counting)
        {
            counting.CopyTo(copy);
        }
        else
        {
            copy.Clear();
        }

        _groups[_count] = group;
        return _copies[group] = ++_count;
    }

    private Span<AccountHead> At(int copy) => _staged.AsSpan(copy * HeadTable.GroupSize, HeadTable.GroupSize);
}
