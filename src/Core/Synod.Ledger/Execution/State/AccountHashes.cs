namespace Synod.Ledger;

/// <summary>
/// Finds accounts by the hashes of their names, in half of the memory of <see cref="RowHashes"/>, since there may be millions.
/// Stores only the hash bits that the slot's position does not imply, so a larger table needs all names hashed again.
/// </summary>
/// <param name="capacity">
/// A power of two. With this many accounts half of the table is empty, which keeps searches short. The table holds fewer than twice as
/// many.
/// </param>
internal sealed class AccountHashes(int capacity)
{
    /// <summary>The largest capacity: the slots of a larger table would not fit an array.</summary>
    public const int MaxCapacity = 1 << 29;

    // The lower bits, as many as an index has, are the account's place plus one. The upper bits are the hash's. An empty slot is 0.
    private readonly uint[] _slots = new uint[checked(2 * capacity)];

    /// <summary>The number of accounts beyond which a larger table is due.</summary>
    public int Capacity => capacity;

    private uint Lower => (uint)_slots.Length - 1;

    /// <summary>Adds an account, which must be new.</summary>
    public void Add(int hash, int place)
    {
        var at = (uint)hash;
        while (_slots[at & Lower] != 0)
        {
            at++;
        }

        _slots[at & Lower] = ((uint)hash & ~Lower) | (uint)(place + 1);
    }

    /// <summary>Prefetches the slot where a search begins: see <see cref="RowHashes.Fetch"/>.</summary>
    public int Fetch(int hash) => (int)_slots[(uint)hash & Lower];

    /// <summary>The first account that may have this hash; -1 for none.</summary>
    /// <param name="at">Where <see cref="Next"/> continues.</param>
    public int First(int hash, out int at)
    {
        at = hash;
        return Next(hash, ref at);
    }

    /// <summary>The next account that may have this hash; -1 when there are no more.</summary>
    public int Next(int hash, ref int at)
    {
        var slots = _slots;
        var lower = (uint)slots.Length - 1;
        while (true)
        {
            var slot = slots[(uint)at++ & lower];
            if (slot == 0)
            {
                return -1;
            }

            if (((slot ^ (uint)hash) & ~lower) == 0)
            {
                return (int)(slot & lower) - 1;
            }
        }
    }
}
