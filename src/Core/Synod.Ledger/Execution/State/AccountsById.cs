using System.Buffers.Binary;
using System.ComponentModel;
using System.Text;

namespace Synod.Ledger;

/// <summary>
/// A shard's accounts in the order of their ids, byte for byte. It is immutable, so any thread may read it. An account is identified by its
/// place: its number in the order of opening, from 0.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AccountsById
{
    // Sorts after every character of an id.
    private const byte AfterAll = 0xFF;

    internal AccountsById(AccountNames names, int[][] lists)
    {
        Names = names;
        Lists = lists;
    }

    internal AccountNames Names { get; }

    /// <summary>Sorted lists of places, the one with the oldest accounts first. Each account is in exactly one list.</summary>
    internal int[][] Lists { get; }

    /// <summary>The accounts whose ids begin with a prefix, in order.</summary>
    /// <param name="prefix">The prefix; empty for all accounts.</param>
    /// <param name="after">Skips the accounts up to and including this id, which need not exist; null to skip none.</param>
    public IEnumerable<int> Places(string prefix, AccountId? after = null)
    {
        var rest = Parts(prefix, after);
        while (true)
        {
            var first = -1;
            for (var i = 0; i < rest.Length; i++)
            {
                if (rest[i].Count > 0 && (first < 0 || Names[rest[i][0]].SequenceCompareTo(Names[rest[first][0]]) < 0))
                {
                    first = i;
                }
            }

            if (first < 0)
            {
                yield break;
            }

            yield return rest[first][0];
            rest[first] = rest[first][1..];
        }
    }

    /// <summary>The id of the account at a place.</summary>
    public AccountId IdAt(int place) => Names.IdAt(place);

    /// <summary>True if the id of the account at a place contains a text, in upper or lower case.</summary>
    public bool IdContains(int place, string text)
    {
        Span<char> id = stackalloc char[AccountId.MaxLength];
        return ((ReadOnlySpan<char>)id[..Encoding.ASCII.GetChars(Names[place], id)]).Contains(text, StringComparison.OrdinalIgnoreCase);
    }

    /// <inheritdoc cref="AccountNames.Fits"/>
    public bool Fits(int place, IdPattern? pattern) => Names.Fits(place, pattern);

    /// <summary>The accounts with a prefix, in several sorted parts. This is cheaper if no overall order is needed.</summary>
    public ArraySegment<int>[] Parts(string prefix, AccountId? after = null)
    {
        var begin = Encoding.ASCII.GetBytes(prefix);
        byte[] end = [.. begin, AfterAll];
        if (after is { } id && id.AsSpan().SequenceCompareTo(begin) >= 0)
        {
            begin = [.. id.AsSpan(), 0];
        }

        return Array.ConvertAll(Lists, list =>
        {
            var first = FirstFrom(list, begin);
            return new ArraySegment<int>(list, first, Math.Max(FirstFrom(list, end) - first, 0));
        });
    }

    // The first account of a list whose name is not before this one.
    private int FirstFrom(int[] list, ReadOnlySpan<byte> name)
    {
        var low = 0;
        var high = list.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (Names[list[middle]].SequenceCompareTo(name) < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }
}

/// <summary>
/// A point-in-time view of a shard's accounts, with their names and other immutable data. Any thread may read it while the shard runs.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AccountNames
{
    private readonly AccountOrder _order;
    private readonly AccountPage[] _pages;
    private readonly AccountTerms[] _terms;

    internal AccountNames(AccountOrder order, AccountPage[] pages, int count, AccountTerms[] terms)
    {
        _order = order;
        _pages = pages;
        _terms = terms;
        Count = count;
    }

    /// <summary>How many accounts there are.</summary>
    public int Count { get; }

    /// <summary>The name of the account at a place, ASCII.</summary>
    internal ReadOnlySpan<byte> this[int place] => _pages[place / AccountPage.Size].NameAt(place % AccountPage.Size);

    /// <summary>The id of the account at a place.</summary>
    public AccountId IdAt(int place) => _pages[place / AccountPage.Size].IdAt(place % AccountPage.Size);

    /// <summary>True if the id of the account at a place fits a pattern, or if the pattern is null.</summary>
    public bool Fits(int place, IdPattern? pattern) => pattern is null || pattern.Fits(this[place]);

    /// <summary>
    /// Returns the accounts sorted by id, and sorts those that are not sorted yet. Newer accounts may be included. It can take a while, so
    /// do not call it on the shard's loop.
    /// </summary>
    public AccountsById ById() => _order.Of(this);

    /// <summary>How many accounts have ids that begin with a prefix. Newer accounts may be included.</summary>
    public int CountOf(string prefix) => prefix.Length == 0 ? Count : ById().Parts(prefix).Sum(part => part.Count);

    /// <summary>How many accounts were opened by entries before a position in the shard's tree.</summary>
    public int CountBefore(ulong entry)
    {
        var low = 0;
        var high = Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            var openedAt = _pages[middle / AccountPage.Size].OpenedAt(middle % AccountPage.Size);
            if (openedAt < entry)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>The accounts whose ids begin with a prefix, in the order in which they were opened, in chunks.</summary>
    /// <param name="prefix">The prefix; empty for all accounts.</param>
    /// <param name="first">The first place to look at.</param>
    /// <param name="end">The place after the last one to look at.</param>
    /// <param name="atOnce">The most accounts at a time.</param>
    public IEnumerable<IReadOnlyList<int>> Chunks(string prefix, int first, int end, int atOnce) =>
        PlacesOf(prefix, first, end, atOnce).Chunk(atOnce);

    /// <summary>The asset of the account at a place.</summary>
    internal Asset AssetAt(int place) => _terms[_pages[place / AccountPage.Size].TermsAt(place % AccountPage.Size)].Asset;

    private IEnumerable<int> PlacesOf(string prefix, int first, int end, int few)
    {
        // A few matches are found through the order of ids. For many, sorting them by place would take too much memory.
        if (end - first > few && CountOf(prefix) <= few)
        {
            return ById().Parts(prefix).SelectMany(part => part).Where(place => place >= first && place < end).Order();
        }

        var begin = Encoding.ASCII.GetBytes(prefix);
        return Enumerable.Range(first, end - first).Where(place => this[place].StartsWith(begin));
    }
}

/// <summary>
/// Keeps a shard's accounts sorted by id, in lists of which each is at least twice as long as the next (Bentley and Saxe 1980). Only
/// readers of the order bring it up to date: no start and no write waits for it, and accounts that are never listed are never sorted.
/// </summary>
internal sealed class AccountOrder
{
    private readonly Lock _lock = new();

    // Guarded by _lock.
    private AccountsById? _newest;

    /// <summary>All these accounts in order, and perhaps newer ones. Any thread may call it.</summary>
    public AccountsById Of(AccountNames names)
    {
        lock (_lock)
        {
            if (_newest is null || _newest.Names.Count < names.Count)
            {
                _newest = Extend(_newest, names);
            }

            return _newest;
        }
    }

    private static AccountsById Extend(AccountsById? before, AccountNames names)
    {
        var lists = before?.Lists ?? [];
        var kept = lists.Length;
        var start = before?.Names.Count ?? 0;
        while (kept > 0 && lists[kept - 1].Length < 2 * (names.Count - start))
        {
            kept--;
            start -= lists[kept].Length;
        }

        return new AccountsById(names, [.. lists.AsSpan(0, kept), Sort(names, start)]);
    }

    private static int[] Sort(AccountNames names, int start)
    {
        var places = new int[names.Count - start];
        for (var i = 0; i < places.Length; i++)
        {
            places[i] = start + i;
        }

        Sort(names, places, new ulong[places.Length], from: 0);
        return places;
    }

    // Sorts by eight letters at a time, as a number. Comparing whole names is several times slower, since each is a cache miss.
    private static void Sort(AccountNames names, Span<int> places, Span<ulong> letters, int from)
    {
        for (var i = 0; i < places.Length; i++)
        {
            letters[i] = LettersOf(names[places[i]], from);
        }

        letters.Sort(places);
        var first = 0;
        while (first < places.Length)
        {
            var end = first + 1;
            while (end < places.Length && letters[end] == letters[first])
            {
                end++;
            }

            if (end - first > 1)
            {
                // Names are unique, so these must differ in later letters.
                Sort(names, places[first..end], letters[first..end], from + sizeof(ulong));
            }

            first = end;
        }
    }

    private static ulong LettersOf(ReadOnlySpan<byte> name, int from)
    {
        var rest = name[Math.Min(from, name.Length)..];
        if (rest.Length >= sizeof(ulong))
        {
            return BinaryPrimitives.ReadUInt64BigEndian(rest);
        }

        // No name has a zero byte, so padding with zeros sorts a name before longer ones that begin with it.
        Span<byte> letters = stackalloc byte[sizeof(ulong)];
        letters.Clear();
        rest.CopyTo(letters);
        return BinaryPrimitives.ReadUInt64BigEndian(letters);
    }
}
