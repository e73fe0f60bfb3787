using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// A point-in-time copy of a shard's state, from which a snapshot is written while the shard goes on. It takes 16 bytes an
/// account. Any thread may read it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StateCopy
{
    private readonly (ulong Number, Reservation Reservation)[] _pendings;
    private readonly KeyValuePair<AccountId, AccountGrants>[] _grants;
    private readonly KeyValuePair<GrantKey, GrantNote>[] _notes;
    private readonly KeyValuePair<int, LimitCounter[]>[] _limits;

    /// <exception cref="ArgumentException">The state is before block 1.</exception>
    internal StateCopy(ShardState state, StateCopy? used)
    {
        Head = state.Head ?? throw new ArgumentException($"Shard {state.Key} has no block yet, and so no snapshot.", nameof(state));
        Layout = state.Layout;
        Signers = state.Signers;
        AcceptorChange = state.AcceptorChange;
        Frontier = state.Frontier.Hashes;
        Accounts = state.AccountBook.Copy(used?.Accounts);
        _pendings = [.. state.PendingBook.Numbered];
        _grants = [.. state.GrantBook.ByHolder];
        _notes = [.. state.GrantBook.Notes.CountingAt(Head.Timestamp)];
        _limits = [.. state.LimitBook.ByPlace];
        Ends = state.LimitBook.Ends;
        Ledgers = [.. state.LedgerListBook.InOrder];
        Holds = [.. state.Holds];
        Closing = state.Closing;
        Settings = state.SettingBook;
        Deletions = [.. state.DeletionsAfter(0)];
    }

    /// <summary>The height of its newest block.</summary>
    public ulong Height => Head.Height;

    internal BlockHeader Head { get; }

    internal ShardLayout Layout { get; }

    internal SignerHistory Signers { get; }

    internal (AcceptorsChanged Entry, ulong Position)? AcceptorChange { get; }

    internal IReadOnlyList<Hash256> Frontier { get; }

    internal AccountsCopy Accounts { get; }

    internal int PendingCount => _pendings.Length;

    /// <summary>In the order of reservation.</summary>
    internal IEnumerable<Reservation> Pendings => _pendings.OrderBy(pending => pending.Number).Select(pending => pending.Reservation);

    internal int HolderCount => _grants.Length;

    /// <summary>The grants of each account that has any, in the order of the bytes of its id.</summary>
    internal IEnumerable<KeyValuePair<AccountId, AccountGrants>> Grants =>
        _grants.OrderBy(holder => holder.Key, Comparer<AccountId>.Create((a, b) => a.AsSpan().SequenceCompareTo(b.AsSpan())));

    internal int NoteCount => _notes.Length;

    /// <summary>The notes of grants that still count, in the order of their keys.</summary>
    internal IEnumerable<KeyValuePair<GrantKey, GrantNote>> Notes => _notes.OrderBy(note => note.Key);

    internal PeriodEnds Ends { get; }

    internal int LimitedCount => _limits.Length;

    internal bool HasScheduledGrants => _pendings.Any(pending => pending.Reservation.Gifts is not null);

    internal bool HasWarningState => _limits.Any(account => account.Value.Any(counter => counter.HasWarningState));

    /// <summary>The counters of each account that has debit limits, in the order of their places.</summary>
    internal IEnumerable<KeyValuePair<int, LimitCounter[]>> Limits => _limits.OrderBy(account => account.Key);

    /// <summary>True if a grant has another expiry than it was given with.</summary>
    internal bool HasChangedGrants => Array.Exists(_grants, holder => holder.Value.ChangedCount > 0);

    /// <summary>True if a grant keeps an amount, or a reservation has a value that only a shard with estimates sets.</summary>
    internal bool HasEstimateState => Array.Exists(_grants, holder => holder.Value.Kept > 0)
        || Array.Exists(_pendings, pending => pending.Reservation is { IsPermanentOnly: true } or { MadeAt: not null });

    internal IReadOnlyList<(LedgerCreated Entry, ulong Position)> Ledgers { get; }

    internal IReadOnlyList<Hold> Holds { get; }

    internal IReadOnlyList<LedgerDeletion> Deletions { get; }

    internal Closing Closing { get; }

    internal SettingBook Settings { get; }
}

/// <summary>
/// A point-in-time copy of a shard's accounts. Only their totals, 16 bytes an account, and their changed terms are copied. Any thread may
/// read it.
/// </summary>
internal sealed class AccountsCopy
{
    private readonly AccountPage[] _pages;
    private readonly List<PostedTotals[]> _posted;
    private readonly Dictionary<int, Totals> _wideTotals;
    private readonly AccountTerms[] _terms;

    public AccountsCopy(
        List<AccountPage> pages, int count, Dictionary<int, Totals> wideTotals, AccountTerms[] terms,
        Dictionary<int, ChangedAccount> changed, AccountsCopy? used)
    {
        Count = count;
        _pages = [.. pages];
        _posted = used?._posted ?? [];
        for (var page = 0; page < _pages.Length; page++)
        {
            if (page == _posted.Count)
            {
                _posted.Add(new PostedTotals[AccountPage.Size]);
            }

            _pages[page].CopyPosted(_posted[page]);
        }

        _wideTotals = new Dictionary<int, Totals>(wideTotals);
        _terms = terms;
        Changed = [.. changed.OrderBy(account => account.Key).Select(account => (account.Key, account.Value))];
    }

    /// <summary>How many accounts there were.</summary>
    public int Count { get; }

    /// <summary>The accounts that were changed, in the order of their places.</summary>
    public IReadOnlyList<(int Place, ChangedAccount Account)> Changed { get; }

    public ReadOnlySpan<byte> NameAt(int place) => PageOf(place).NameAt(place % AccountPage.Size);

    /// <summary>The terms that the account at a place was opened with.</summary>
    public AccountTerms OpeningTermsAt(int place) => _terms[PageOf(place).TermsAt(place % AccountPage.Size)];

    public ulong OpenedAt(int place) => PageOf(place).OpenedAt(place % AccountPage.Size);

    public PackedTotals TotalsAt(int place) => _wideTotals.Count > 0 && _wideTotals.TryGetValue(place, out var wide)
        ? new PackedTotals(wide)
        : new PackedTotals(_posted[place / AccountPage.Size][place % AccountPage.Size]);

    private AccountPage PageOf(int place) => _pages[place / AccountPage.Size];
}
