using System.ComponentModel;
using System.Numerics;

namespace Synod.Ledger;

/// <summary>
/// Stores the pieces of a block side by side in few arrays, rather than each in one of its own. A stored piece never moves.
/// </summary>
/// <param name="smallest">The length of the first array. A block may have one entry or thousands.</param>
/// <param name="largest">The length of the largest array. Each is twice as long as the one before.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BlockArena<T>(int smallest, int largest)
{
    private T[] _array = [];
    private int _used;

    /// <summary>Returns a never used segment of this many items.</summary>
    public ArraySegment<T> Take(int count)
    {
        if (_array.Length - _used < count)
        {
            // Uninitialized, since every item is written before it is read.
            var usual = Math.Clamp(2 * _array.Length, smallest, largest);
            _array = GC.AllocateUninitializedArray<T>(Math.Max(usual, count));
            _used = 0;
        }

        var taken = new ArraySegment<T>(_array, _used, count);
        _used += count;
        return taken;
    }
}

/// <summary>
/// Rows by number, from 0. Rows never move, and are not objects: thousands of objects that live as long as a block would have to be traced
/// and moved by the garbage collector.
/// </summary>
internal sealed class ChunkedList<T>
    where T : struct
{
    // Each page is twice as long as the one before: a block may have two rows or thousands.
    private const int FirstPage = 4;
    private static readonly int FirstPageBits = BitOperations.Log2(FirstPage);
    private readonly List<T[]> _pages = [];

    /// <summary>How many there are.</summary>
    public int Count { get; private set; }

    /// <summary>Returns a row by reference. The reference stays valid when more rows are added.</summary>
    public ref T this[int row]
    {
        get
        {
            var page = BitOperations.Log2((uint)(row + FirstPage));
            return ref _pages[page - FirstPageBits][row + FirstPage - (1 << page)];
        }
    }

    /// <summary>A new row after the others.</summary>
    public ref T Add()
    {
        var row = Count++;
        if (BitOperations.Log2((uint)(row + FirstPage)) - FirstPageBits == _pages.Count)
        {
            _pages.Add(new T[FirstPage << _pages.Count]);
        }

        return ref this[row];
    }
}
