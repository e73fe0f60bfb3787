namespace Synod.Ledger;

/// <summary>
/// A hash table with linear probing, from the hashes of names to row numbers. It has no names: the caller compares them.
/// </summary>
internal sealed class RowHashes
{
    private const int FirstSize = 8;

    // Most tables of a block stay empty. They share this array, which the first row replaces.
    private static readonly ulong[] NoRows = new ulong[1];

    // The upper half is the hash, the lower the row's number plus one. An empty slot is 0. The length is a power of two, and at
    // least twice the number of rows, which keeps searches short.
    private ulong[] _slots = NoRows;

    private int _count;

    /// <summary>Makes room for this many rows.</summary>
    public void EnsureCapacity(int count)
    {
        var size = _slots.Length;
        while (size / 2 < count)
        {
            size = Math.Max(FirstSize, checked(2 * size));
        }

        if (size == _slots.Length)
        {
            return;
        }

        var old = _slots;
        _slots = new ulong[size];
        foreach (var slot in old)
        {
            if (slot != 0)
            {
                Put(slot);
            }
        }
    }

    /// <summary>Adds a row, which must be new.</summary>
    public void Add(int hash, int row)
    {
        EnsureCapacity(++_count);
        Put(((ulong)(uint)hash << 32) | (uint)(row + 1));
    }

    /// <summary>
    /// Software prefetch of the slot where a search begins. Many such reads in a row, without branches between them, wait for
    /// memory at the same time. The value must be consumed, or the compiler removes the read.
    /// </summary>
    public int Fetch(int hash) => (int)_slots[hash & (_slots.Length - 1)];

    /// <summary>The first row with this hash that a search finds; -1 for none.</summary>
    /// <param name="at">Where <see cref="Next"/> continues.</param>
    public int First(int hash, out int at)
    {
        at = hash;
        return Next(hash, ref at);
    }

    /// <summary>The next row with this hash; -1 when there are no more.</summary>
    public int Next(int hash, ref int at)
    {
        var slots = _slots;
        while (slots[at++ & (slots.Length - 1)] is var slot and not 0)
        {
            if ((int)(slot >> 32) == hash)
            {
                return (int)(uint)slot - 1;
            }
        }

        return -1;
    }

    private void Put(ulong slot)
    {
        var at = (int)(slot >> 32);
        while (_slots[at & (_slots.Length - 1)] != 0)
        {
            at++;
        }

        _slots[at & (_slots.Length - 1)] = slot;
    }
}
