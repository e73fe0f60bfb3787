namespace Synod.Ledger;

/// <summary>
/// A list of numbers for each key, in the order in which they were added. All lists are linked through one table, so a number costs 16
/// bytes in each of its lists, and is removed without a search.
/// </summary>
/// <param name="heads">Where the list of each key begins: an empty dictionary, of the kind that the caller wants.</param>
internal sealed class LinkedLists<TKey>(IDictionary<TKey, int> heads)
{
    /// <summary>Stands for a missing link.</summary>
    public const int None = -1;

    private readonly ReusedRows<Link> _links = new();

    /// <summary>The numbers of a key.</summary>
    public IEnumerable<int> Of(TKey key)
    {
        if (heads.TryGetValue(key, out var head))
        {
            for (var link = _links[head].Next; link != head; link = _links[link].Next)
            {
                yield return _links[link].Number;
            }
        }
    }

    /// <summary>The numbers of a key, the last first.</summary>
    public IEnumerable<int> BackwardsOf(TKey key)
    {
        if (heads.TryGetValue(key, out var head))
        {
            for (var link = _links[head].Previous; link != head; link = _links[link].Previous)
            {
                yield return _links[link].Number;
            }
        }
    }

    /// <summary>Appends a number to the list of a key, unless it is already the last in that list.</summary>
    /// <param name="number">The number, from 0.</param>
    /// <param name="other">Another link of the same number, to be removed together with this one; <see cref="None"/> for none.</param>
    /// <returns>The link, for removing the number.</returns>
    public int Add(TKey key, int number, int other = None)
    {
        if (!heads.TryGetValue(key, out var head))
        {
            // A list is a ring. Its head has no number, so that no link is the first or the last.
            head = _links.Add(new Link { Number = None });
            _links[head].Previous = head;
            _links[head].Next = head;
            heads.Add(key, head);
        }

        var last = _links[head].Previous;
        if (_links[last].Number == number)
        {
            return other;
        }

        var link = _links.Add(new Link { Number = number, Previous = last, Next = head, Other = other });
        _links[last].Next = link;
        _links[head].Previous = link;
        return link;
    }

    /// <summary>
    /// Removes a number from its lists. The caller must pass the keys of lists that may now be empty to <see cref="Trim"/>.
    /// </summary>
    /// <param name="link">The last link that <see cref="Add"/> returned for the number.</param>
    public void Remove(int link)
    {
        while (link != None)
        {
            var removed = _links[link];
            _links[removed.Previous].Next = removed.Next;
            _links[removed.Next].Previous = removed.Previous;
            _links.Remove(link);
            link = removed.Other;
        }
    }

    /// <summary>Forgets a key whose list is empty.</summary>
    public void Trim(TKey key)
    {
        if (heads.TryGetValue(key, out var head) && _links[head].Next == head)
        {
            heads.Remove(key);
            _links.Remove(head);
        }
    }

    private struct Link
    {
        public int Number;
        public int Previous;
        public int Next;
        public int Other;
    }
}

/// <summary>The numbers of reservations, listed by account side in the order of their creation.</summary>
internal sealed class ListsByAccount
{
    private readonly LinkedLists<AccountSide> _lists = new(new Dictionary<AccountSide, int>());

    /// <summary>The numbers of the reservations with a transfer on a side of an account.</summary>
    public IEnumerable<int> Of(AccountSide side) => _lists.Of(side);

    /// <summary>Adds a number.</summary>
    /// <param name="transfers">The item's transfers.</param>
    /// <returns>The link, for removing the number.</returns>
    public int Add(int number, TransferList transfers)
    {
        var link = LinkedLists<AccountSide>.None;
        foreach (ref readonly var transfer in transfers.AsSpan())
        {
            link = _lists.Add(AccountSide.OfDebit(transfer), number, link);
            link = _lists.Add(AccountSide.OfCredit(transfer), number, link);
        }

        return link;
    }

    /// <summary>Removes a number.</summary>
    /// <param name="link">The link that <see cref="Add"/> returned.</param>
    /// <param name="transfers">The transfers of the removed item.</param>
    public void Remove(int link, TransferList transfers)
    {
        _lists.Remove(link);
        foreach (ref readonly var transfer in transfers.AsSpan())
        {
            _lists.Trim(AccountSide.OfDebit(transfer));
            _lists.Trim(AccountSide.OfCredit(transfer));
        }
    }
}

/// <summary>Rows by number, from 0, without objects of their own. The number of a row that was removed is given to another one.</summary>
internal sealed class ReusedRows<T>
    where T : struct
{
    // Pages, so that growth copies no rows. They are small, since a process may have thousands of shards with a few rows each.
    private const int PageSize = 64;

    // Lower than for a single dictionary, since the owner keeps several beside these rows.
    private const int MinRowsToTrim = 16;

    private readonly List<T[]> _pages = [];
    private readonly Stack<int> _free = [];
    private int _end;

    /// <summary>True if most rows were removed, so that a new table with the others would free memory.</summary>
    public bool IsSparse => SparseTables.IsSparse(_end - _free.Count, _end, MinRowsToTrim);

    /// <summary>A row.</summary>
    public ref T this[int row] => ref _pages[row / PageSize][row % PageSize];

    /// <summary>Adds a row, and returns its number.</summary>
    public int Add(in T value)
    {
        if (!_free.TryPop(out var row))
        {
            row = _end++;
            if (row == _pages.Count * PageSize)
            {
                _pages.Add(new T[PageSize]);
            }
        }

        this[row] = value;
        return row;
    }

    /// <summary>Removes a row.</summary>
    public void Remove(int row)
    {
        this[row] = default;
        _free.Push(row);
    }
}
