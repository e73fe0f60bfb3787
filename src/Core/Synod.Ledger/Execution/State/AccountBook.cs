using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Synod.Ledger;

/// <summary>
/// A shard's accounts, by id and in the order in which they were opened. An account's place is its number in that order, from 0.
/// </summary>
/// <remarks>
/// There may be millions, so an account is a row in an array, not an object. A row has room for 64-bit totals with nothing
/// pending, which nearly all accounts have. Other totals are in a dictionary.
/// </remarks>
internal sealed class AccountBook : IReadOnlyList<Account>
{
    // Each new account moves this many accounts into the larger table, which is complete once the accounts have grown by an eighth.
    private const int EnteredAtOnce = 9;

    // Pages, so that growth copies no accounts.
    private readonly List<AccountPage> _pages = [];
    private readonly Dictionary<int, Totals> _wideTotals = [];
    private readonly AccountOrder _order = new();

    // The changed accounts, by place. All others have the terms that they were opened with.
    private readonly Dictionary<int, ChangedAccount> _changed = [];
    private AccountHashes _hashes = new(capacity: 8);

    // The table that will replace _hashes, and how many accounts it has so far. Null unless _hashes is over its capacity.
    private AccountHashes? _larger;
    private int _entered;

    // The distinct terms of all accounts, and the number of each: many accounts share theirs. Readers on other threads use only the array.
    private readonly Dictionary<AccountTerms, int> _termNumbers = [];
    private AccountTerms[] _terms = [];
    private int _termCount;

    /// <summary>How many accounts there are.</summary>
    public int Count { get; private set; }

    /// <summary>The length of all their names.</summary>
    public long NameBytes { get; private set; }

    /// <summary>How many of them were changed.</summary>
    public int ChangedCount => _changed.Count;

    /// <summary>How many distinct terms they were opened with.</summary>
    public int TermCount => _termCount;

    /// <summary>The totals that do not fit a row, by place: those over 64 bits, or with something pending.</summary>
    public IReadOnlyDictionary<int, Totals> WideTotals => _wideTotals;

    /// <summary>All accounts without their totals, for readers on other threads.</summary>
    public AccountNames Names => new(_order, [.. _pages], Count, _terms);

    /// <summary>The account at a place.</summary>
    public Account this[int place] => With(IdAt(place), place);

    /// <summary>The account's place; -1 if there is no such account.</summary>
    public int Find(AccountId id) => Find(id.AsSpan(), IdHash.Of(id.AsSpan()));

    /// <summary>The account's place; -1 if there is no such account.</summary>
    /// <param name="name">The bytes of its id.</param>
    /// <param name="hash">Their <see cref="IdHash"/>.</param>
    public int Find(ReadOnlySpan<byte> name, int hash)
    {
        var place = _hashes.First(hash, out var at);
        while (place >= 0 && !NameAt(place).SequenceEqual(name))
        {
            place = _hashes.Next(hash, ref at);
        }

        return place;
    }

    /// <summary>Prefetches the slot where the search for an account begins: see <see cref="RowHashes.Fetch"/>.</summary>
    public int FetchHash(int hash) => _hashes.Fetch(hash);

    /// <summary>The first account that may have this hash: nearly always the right one; -1 if there is none.</summary>
    public int GuessNumber(int hash) => _hashes.First(hash, out _);

    /// <summary>True if the account at a place has this name.</summary>
    public bool IsNamed(int place, ReadOnlySpan<byte> name) => place >= 0 && NameAt(place).SequenceEqual(name);

    /// <summary>Prefetches the account at a place, if there is one: see <see cref="RowHashes.Fetch"/>.</summary>
    public int FetchNumber(int place) => (uint)place < (uint)Count ? PageOf(place).Fetch(place % AccountPage.Size) : 0;

    /// <summary>Prefetches the name of the account at a place, if there is one. Its row should have been prefetched.</summary>
    public int FetchName(int place) => (uint)place < (uint)Count ? NameAt(place).Length : 0;

    /// <summary>Finds an account.</summary>
    public bool TryGet(AccountId id, [NotNullWhen(true)] out Account? account)
    {
        var place = Find(id);
        account = place < 0 ? null : With(id, place);
        return account is not null;
    }

    /// <summary>The account at a place, with an id that the caller already has.</summary>
    public Account With(AccountId id, int place)
    {
        var terms = TermsAt(place);
        return new Account(id, terms.Asset, terms.NormalSide, terms.Overdraft, OpenedAt(place), TotalsAt(place))
        {
            Status = terms.Status,
            Change = ChangeAt(place)?.Change,
        };
    }

    /// <summary>The name of the account at a place.</summary>
    public AccountId IdAt(int place) => PageOf(place).IdAt(place % AccountPage.Size);

    /// <summary>The terms of the account at a place.</summary>
    public AccountTerms TermsAt(int place) => ChangeAt(place)?.Terms ?? OpeningTermsAt(place);

    /// <summary>The terms that the account at a place was opened with.</summary>
    public AccountTerms OpeningTermsAt(int place) => _terms[PageOf(place).TermsAt(place % AccountPage.Size)];

    /// <summary>The newest change of an account; null if it was never changed.</summary>
    public ChangedAccount? ChangeAt(int place) => _changed.Count > 0 ? _changed.GetValueOrDefault(place) : null;

    /// <summary>Changes the account at a place.</summary>
    public void Change(int place, ChangedAccount account) => _changed[place] = account;

    /// <summary>The position in the shard's tree of the entry that opened the account at a place.</summary>
    public ulong OpenedAt(int place) => PageOf(place).OpenedAt(place % AccountPage.Size);

    /// <summary>The totals of the account at a place.</summary>
    public Totals TotalsAt(int place) => PackedAt(place).Unpack();

    /// <summary>The totals of the account at a place, packed.</summary>
    public PackedTotals PackedAt(int place) => _wideTotals.Count > 0 && _wideTotals.TryGetValue(place, out var wide)
        ? new PackedTotals(wide)
        : new PackedTotals(PageOf(place).PostedAt(place % AccountPage.Size));

    /// <summary>Changes the totals of the account at a place.</summary>
    public void Set(int place, in PackedTotals totals)
    {
        if (totals.IsPosted)
        {
            if (_wideTotals.Count > 0)
            {
                _wideTotals.Remove(place);
            }

            PageOf(place).PostedAt(place % AccountPage.Size) = totals.Posted;
        }
        else
        {
            _wideTotals[place] = totals.Unpack();
        }
    }

    /// <summary>Adds an account. Its name must be new.</summary>
    public void Add(AccountId id, AccountTerms terms, ulong openedAt, in Totals totals) =>
        Add(id.AsSpan(), IdHash.Of(id.AsSpan()), terms, openedAt, totals);

    /// <summary>Adds an account; false if its name exists.</summary>
    /// <param name="name">The bytes of its name, which must be valid.</param>
    /// <param name="terms">The terms that it was opened with.</param>
    /// <param name="openedAt">The position in the shard's tree of the entry that opened it.</param>
    public bool TryAdd(ReadOnlySpan<byte> name, AccountTerms terms, ulong openedAt, in Totals totals)
    {
        var hash = IdHash.Of(name);
        if (Find(name, hash) >= 0)
        {
            return false;
        }

        Add(name, hash, terms, openedAt, totals);
        return true;
    }

    /// <summary>Frees the room of totals that are no longer wide.</summary>
    public void Trim() => _wideTotals.TrimIfSparse();

    /// <summary>A copy that later changes do not affect.</summary>
    /// <param name="used">An older copy that is no longer read: its arrays are reused. Null for none.</param>
    public AccountsCopy Copy(AccountsCopy? used) => new(_pages, Count, _wideTotals, _terms, _changed, used);

    /// <inheritdoc/>
    public IEnumerator<Account> GetEnumerator()
    {
        for (var place = 0; place < Count; place++)
        {
            yield return this[place];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private void Add(ReadOnlySpan<byte> name, int hash, AccountTerms terms, ulong openedAt, in Totals totals)
    {
        var place = Count++;
        NameBytes += name.Length;
        if (place % AccountPage.Size == 0)
        {
            _pages.Add(new AccountPage(isFirst: place == 0));
        }

        PageOf(place).Add(place % AccountPage.Size, name, NumberOf(terms), openedAt);
        _hashes.Add(hash, place);
        Set(place, new PackedTotals(totals));
        if (Count > _hashes.Capacity)
        {
            Grow();
        }
    }

    // Grows incrementally: hashing millions of names at once would stop the shard for seconds. Searches use the old table meanwhile.
    private void Grow()
    {
        _larger ??= new AccountHashes(2 * _hashes.Capacity);
        var end = Math.Min(Count, _entered + EnteredAtOnce);
        while (_entered < end)
        {
            _larger.Add(IdHash.Of(NameAt(_entered)), _entered);
            _entered++;
        }

        if (_entered == Count)
        {
            _hashes = _larger;
            _larger = null;
            _entered = 0;
        }
    }

    private int NumberOf(AccountTerms terms)
    {
        // Accounts that are opened together mostly share one object.
        if (_termCount > 0 && ReferenceEquals(_terms[_termCount - 1], terms))
        {
            return _termCount - 1;
        }

        if (!_termNumbers.TryGetValue(terms, out var number))
        {
            if (_termCount == _terms.Length)
            {
                Array.Resize(ref _terms, Math.Max(4, 2 * _termCount));
            }

            number = _termCount;
            _termNumbers.Add(terms, number);
            _terms[_termCount++] = terms;
        }

        return number;
    }

    private ReadOnlySpan<byte> NameAt(int place) => PageOf(place).NameAt(place % AccountPage.Size);

    private AccountPage PageOf(int place) => _pages[place / AccountPage.Size];
}
