namespace Synod.Ledger;

/// <summary>
/// A block of accounts: rows of a fixed size, and the bytes of their names. Names, terms and opening positions never change, so
/// any thread may read them while the owner adds accounts and changes totals.
/// </summary>
/// <param name="isFirst">True for a shard's first page, which grows with its accounts. Many shards have only a few.</param>
internal sealed class AccountPage(bool isFirst)
{
    /// <summary>The most accounts of a page.</summary>
    public const int Size = 1_024;

    private const int MinRows = 16;
    private const int MinNames = 1_024;

    private Row[] _rows = new Row[isFirst ? MinRows : Size];

    // Each name follows its length, one byte.
    private byte[] _names = new byte[MinNames];
    private int _nameBytes;

    /// <summary>The bytes of an account's name, ASCII.</summary>
    public ReadOnlySpan<byte> NameAt(int row)
    {
        var names = _names;
        var at = _rows[row].NameAt;
        return names.AsSpan(at + 1, names[at]);
    }

    /// <summary>Prefetches an account's row. Reads both ends of it, since it may span two cache lines.</summary>
    public int Fetch(int row) => _rows[row].NameAt + (int)_rows[row].Posted.Credits;

    /// <summary>An account's name.</summary>
    public AccountId IdAt(int row)
    {
        var names = _names;
        var at = _rows[row].NameAt;
        return AccountId.OfChecked(names, at + 1, names[at]);
    }

    /// <summary>The number of an account's terms.</summary>
    public int TermsAt(int row) => _rows[row].Terms;

    /// <summary>The position in the shard's tree of the entry that opened an account.</summary>
    public ulong OpenedAt(int row) => _rows[row].OpenedAt;

    /// <summary>An account's posted totals, if they fit a row.</summary>
    public ref PostedTotals PostedAt(int row) => ref _rows[row].Posted;

    /// <summary>Adds the next account.</summary>
    public void Add(int row, ReadOnlySpan<byte> name, int terms, ulong openedAt)
    {
        var at = _nameBytes;
        _nameBytes += 1 + name.Length;
        if (_nameBytes > _names.Length)
        {
            Array.Resize(ref _names, Math.Max(_nameBytes, 2 * _names.Length));
        }

        if (row == _rows.Length)
        {
            Array.Resize(ref _rows, 2 * row);
        }

        _names[at] = checked((byte)name.Length);
        name.CopyTo(_names.AsSpan(at + 1));
        _rows[row] = new Row { NameAt = at, Terms = terms, OpenedAt = openedAt };
        if (row == Size - 1)
        {
            Array.Resize(ref _names, _nameBytes);
        }
    }

    /// <summary>Copies the posted totals of all accounts.</summary>
    public void CopyPosted(PostedTotals[] copy)
    {
        for (var row = 0; row < _rows.Length; row++)
        {
            copy[row] = _rows[row].Posted;
        }
    }

    private struct Row
    {
        public int NameAt;
        public int Terms;
        public ulong OpenedAt;
        public PostedTotals Posted;
    }
}
