using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <content>
/// The marks on holds whose transactions are known to be pending (docs/internals/cross-shard.md, "Legs of pending transactions"). They are
/// a cache: no snapshot has them, and no block depends on them. Readers change them between two blocks while the next one is executed, so
/// execution must not use any member of this file.
/// </content>
internal sealed partial class HoldBook
{
    // An unmarked hold is in the list of each of its accounts, and in the list All. A marked one is only in the list of its home.
    private LinkedLists<int> _byMark = new(new Dictionary<int, int>());
    private Dictionary<(int Place, int Home), (int Count, Held Sum)> _markedSums = [];

    // The homes that have marked holds.
    private readonly SortedList<int, (int Count, ulong Cursor)> _homes = [];

    /// <summary>The holds that are not marked.</summary>
    public IEnumerable<Hold> Unmarked => _byMark.Of(All).Select(At);

    /// <summary>The cursors of the homes that have marked holds.</summary>
    public IEnumerable<HomeCursor> Cursors => _homes.Select(home => new HomeCursor(home.Key, home.Value.Cursor));

    /// <summary>The unmarked holds of the account at a place; none for -1.</summary>
    public IEnumerable<Hold> UnmarkedOf(int place) => place < 0 ? [] : _byMark.Of(place).Select(At);

    /// <summary>The number and the sum of a home's marked holds on the account at a place.</summary>
    public (int Count, Held Sum) MarkedOf(int place, int home) => _markedSums.GetValueOrDefault((place, home));

    /// <summary>Marks a hold, unless it has changed or ended since.</summary>
    /// <param name="hold">The hold, with all parts that its home had posted.</param>
    /// <param name="asOf">The size of the home's tree at which the transaction was pending.</param>
    public void Mark(Hold hold, ulong asOf)
    {
        if (!_byId.TryGetValue(hold.Id, out var row) || _rows[row].IsMarked
            || At(row).Position != hold.Position || At(row).LastCapture != hold.LastCapture)
        {
            return;
        }

        // The cursor goes back if it is newer, because the changes in between did not unmark this hold.
        var (count, cursor) = _homes.GetValueOrDefault(hold.Home, (0, asOf));
        _homes[hold.Home] = (count + 1, Math.Min(cursor, asOf));
        Unlist(row);
        List(row, isMarked: true);
    }

    /// <summary>Unmarks the holds of changed transactions, and advances their home's cursor.</summary>
    /// <param name="from">The cursor from which the changes were read.</param>
    /// <param name="through">The size of the home's tree up to which they were read.</param>
    /// <param name="changed">The transactions.</param>
    public void Advance(HomeCursor from, ulong through, IEnumerable<TransactionId> changed)
    {
        foreach (var id in changed)
        {
            if (_byId.TryGetValue(id, out var row) && _rows[row].IsMarked && At(row).Home == from.Home)
            {
                Unmark(row);
            }
        }

        // If the cursor has gone back meanwhile, the changes before these are still to be read.
        if (_homes.TryGetValue(from.Home, out var home) && home.Cursor >= from.Position)
        {
            _homes[from.Home] = (home.Count, Math.Max(home.Cursor, through));
        }
    }

    /// <summary>Unmarks all holds of a home that does not know its changes since a cursor, unless the cursor has moved since.</summary>
    public void UnmarkAll(HomeCursor lost)
    {
        if (_homes.TryGetValue(lost.Home, out var home) && home.Cursor == lost.Position)
        {
            Array.ForEach([.. _byMark.Of(ListOf(lost.Home))], Unmark);
        }
    }

    private static int ListOf(int home) => All - 1 - home;

    private void Unmark(int row)
    {
        Unlist(row);
        LeaveHome(row);
        List(row, isMarked: false);
    }

    private void LeaveHome(int row)
    {
        var home = At(row).Home;
        var (count, cursor) = _homes[home];
        if (count == 1)
        {
            _homes.Remove(home);
        }
        else
        {
            _homes[home] = (count - 1, cursor);
        }
    }

    private void List(int row, bool isMarked)
    {
        ref var listed = ref _rows[row];
        var home = listed.Placed.Hold.Home;
        var link = _byMark.Add(isMarked ? ListOf(home) : All, row);
        for (var i = 0; i < listed.Placed.Count; i++)
        {
            var (place, held) = listed.Placed[i];
            if (isMarked)
            {
                ref var marked = ref CollectionsMarshal.GetValueRefOrAddDefault(_markedSums, (place, home), out _);
                marked = (marked.Count + 1, marked.Sum + held);
            }
            else
            {
                link = _byMark.Add(place, row, link);
            }
        }

        listed.IsMarked = isMarked;
        listed.MarkLink = link;
    }

    private void Unlist(int row)
    {
        ref var listed = ref _rows[row];
        var home = listed.Placed.Hold.Home;
        _byMark.Remove(listed.MarkLink);
        for (var i = 0; i < listed.Placed.Count; i++)
        {
            var (place, held) = listed.Placed[i];
            if (!listed.IsMarked)
            {
                _byMark.Trim(place);
            }
            else if (_markedSums.Remove((place, home), out var marked) && marked.Count > 1)
            {
                _markedSums.Add((place, home), (marked.Count - 1, marked.Sum - held));
            }
        }
    }
}
