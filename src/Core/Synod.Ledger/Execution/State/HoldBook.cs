using System.Collections;
using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <summary>A shard's holds: by transaction, by account, and as a collection in the order in which they were prepared.</summary>
/// <remarks>Thousands may come and go with each block. Every operation takes constant time for each account of a hold.</remarks>
internal sealed partial class HoldBook : IReadOnlyCollection<Hold>
{
    // Holds are linked in a list for each account, by its place. One more list has all of them.
    private const int All = -1;

    private ReusedRows<Row> _rows = new();
    private Dictionary<TransactionId, int> _byId = [];
    private LinkedLists<int> _lists = new(new Dictionary<int, int>());
    private Dictionary<int, Held> _sums = [];
    private int _smallCredits;

    /// <inheritdoc/>
    public int Count => _byId.Count;

    /// <summary>Their part of the <see cref="StateSize"/>.</summary>
    public long PendingBytes { get; private set; }

    /// <summary>True if every hold, if there is any, is a <see cref="PlacedHold.IsSmallCredit">small credit</see>.</summary>
    public bool AreSmallCredits => _smallCredits == Count;

    /// <summary>Finds the hold of a transaction, which has at most one at a time.</summary>
    public bool TryGet(TransactionId id, out PlacedHold placed)
    {
        var row = 0;
        var isFound = Count > 0 && _byId.TryGetValue(id, out row);
        placed = isFound ? _rows[row].Placed : default;
        return isFound;
    }

    /// <summary>All holds, the newest first.</summary>
    public IEnumerable<Hold> NewestFirst => _lists.BackwardsOf(All).Select(At);

    /// <summary>The holds of the account at a place, the newest first; none for -1.</summary>
    public IEnumerable<Hold> Of(int place) => place < 0 ? [] : _lists.BackwardsOf(place).Select(At);

    /// <summary>The sum of the holds on the account at a place.</summary>
    public Held HeldOf(int place) => _sums.TryGetValue(place, out var sum) ? sum : default;

    /// <summary>Adds a hold that was prepared after all others.</summary>
    public void Add(in PlacedHold placed) => Add(placed, isMarked: false);

    private void Add(in PlacedHold placed, bool isMarked)
    {
        var row = _rows.Add(new Row { Placed = placed });
        _byId.Add(placed.Hold.Id, row);
        PendingBytes += StateSize.BytesOf(placed.Hold);
        _smallCredits += placed.IsSmallCredit ? 1 : 0;
        var link = _lists.Add(All, row);
        for (var i = 0; i < placed.Count; i++)
        {
            var (place, held) = placed[i];
            link = _lists.Add(place, row, link);
            CollectionsMarshal.GetValueRefOrAddDefault(_sums, place, out _) += held;
        }

        _rows[row].Link = link;
        List(row, isMarked);
    }

    /// <summary>Replaces a hold with the rest of it, after a part was posted.</summary>
    public void Reduce(in PlacedHold left)
    {
        var row = _byId[left.Hold.Id];
        ref var placed = ref _rows[row].Placed;
        Unlist(row);
        for (var i = 0; i < left.Count; i++)
        {
            // Both have the same accounts in the same order.
            Subtract(left[i].Place, placed[i].Held - left[i].Held);
        }

        _smallCredits += left.IsSmallCredit && !placed.IsSmallCredit ? 1 : 0;
        placed = left;
        List(row, _rows[row].IsMarked);
    }

    /// <summary>Removes the hold of a transaction.</summary>
    public void Remove(TransactionId id)
    {
        _byId.Remove(id, out var row);
        var placed = _rows[row].Placed;
        Unlist(row);
        if (_rows[row].IsMarked)
        {
            LeaveHome(row);
        }

        _lists.Remove(_rows[row].Link);
        _rows.Remove(row);
        PendingBytes -= StateSize.BytesOf(placed.Hold);
        _smallCredits -= placed.IsSmallCredit ? 1 : 0;
        for (var i = 0; i < placed.Count; i++)
        {
            var (place, held) = placed[i];
            _lists.Trim(place);
            Subtract(place, held);
        }
    }

    /// <summary>Moves the holds into smaller tables, if most have ended. Their order stays.</summary>
    public void Trim()
    {
        if (!_rows.IsSparse)
        {
            return;
        }

        var open = _lists.Of(All).Select(row => _rows[row]).ToArray();
        _rows = new ReusedRows<Row>();
        _byId = new Dictionary<TransactionId, int>(open.Length);
        _lists = new LinkedLists<int>(new Dictionary<int, int>());
        _sums = [];
        _byMark = new LinkedLists<int>(new Dictionary<int, int>());
        _markedSums = [];
        _smallCredits = 0;
        PendingBytes = 0;
        foreach (var row in open)
        {
            Add(row.Placed, row.IsMarked);
        }
    }

    /// <inheritdoc/>
    public IEnumerator<Hold> GetEnumerator() => _lists.Of(All).Select(At).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private Hold At(int row) => _rows[row].Placed.Hold;

    private void Subtract(int place, in Held held)
    {
        ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(_sums, place, out _);
        sum -= held;
        if (sum == default)
        {
            _sums.Remove(place);
        }
    }

    private struct Row
    {
        public PlacedHold Placed;

        // Its links in _lists and in _byMark.
        public int Link;
        public int MarkLink;

        public bool IsMarked;
    }
}
