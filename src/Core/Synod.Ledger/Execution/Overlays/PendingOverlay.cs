using System.Diagnostics.CodeAnalysis;

namespace Synod.Ledger;

/// <summary>The changes of a block to reservations, over those of the state.</summary>
internal sealed class PendingOverlay(PendingBook pendings)
{
    private readonly Dictionary<TransactionId, PendingDraft> _drafts = [];
    private readonly List<PendingDraft> _touched = [];

    // For each account side, the current position of the search for due reservations.
    private readonly Dictionary<(AccountSide Side, DueSearch Kind), IEnumerator<Reservation>> _searches = [];

    // The sums of ParticularDebitsOf that the block has changed; null for none.
    private Dictionary<AccountId, UInt128>? _particularDebits;

    /// <summary>The reservations that the block made, reduced or ended, in the order of first touch.</summary>
    public IReadOnlyList<PendingDraft> Touched => _touched;

    /// <inheritdoc cref="PendingBook.Promised"/>
    public PromisedGrants Promised { get; } = new(pendings.Promised);

    /// <inheritdoc cref="PendingBook.MayHaveRefunds"/>
    public bool MayHaveRefunds => pendings.MayHaveRefunds || _touched.Exists(draft => draft is { IsOpen: true, IsNewRefund: true });

    /// <inheritdoc cref="PendingBook.ParticularDebitsOf"/>
    public UInt128 ParticularDebitsOf(AccountId id) =>
        _particularDebits is not null && _particularDebits.TryGetValue(id, out var sum) ? sum : pendings.ParticularDebitsOf(id);

    /// <summary>All open reservations, in the order in which they were made.</summary>
    public Reservation[] ListOpen()
    {
        var earlier = pendings.Numbered.OrderBy(one => one.Number).Select(one => one.Reservation.Id);
        var made = _touched.Where(draft => draft.IsNew).Select(draft => draft.Reservation.Id);
        return [.. earlier.Concat(made).Select(id => TryGetOpen(id, out var open) ? open : null).OfType<Reservation>()];
    }

    /// <summary>Finds an open reservation, due or not.</summary>
    public bool TryGetOpen(TransactionId id, [NotNullWhen(true)] out Reservation? reservation)
    {
        if (_drafts.TryGetValue(id, out var draft))
        {
            reservation = draft.IsOpen ? draft.Reservation : null;
            return draft.IsOpen;
        }

        return pendings.TryGet(id, out reservation);
    }

    /// <summary>How the block ended a reservation; null if it did not.</summary>
    public PendingDraft? FindEnded(TransactionId id) =>
        _drafts.TryGetValue(id, out var draft) && !draft.IsOpen ? draft : null;

    /// <summary>
    /// The first due reservation on a side of an account that the block has not ended; null for none. Repeated calls together make a single
    /// pass.
    /// </summary>
    /// <param name="side">The side of the account.</param>
    /// <param name="isDue">Whether a reservation is due. Call <see cref="RestartSearches"/> if its result changes.</param>
    /// <param name="kind">The reservations to look at.</param>
    public Reservation? FirstDueOf(AccountSide side, Func<Reservation, bool> isDue, DueSearch kind)
    {
        if (!_searches.TryGetValue((side, kind), out var search))
        {
            search = pendings.Of(side).Where(reservation => IsAmong(reservation, kind)).GetEnumerator();
            _searches.Add((side, kind), search);
        }

        while (search.Current is not { } reservation || !isDue(reservation) || FindEnded(reservation.Id) is not null)
        {
            if (!search.MoveNext())
            {
                return null;
            }
        }

        return search.Current;
    }

    public void RestartSearches() => _searches.Clear();

    public void Make(Reservation reservation, bool isRefund)
    {
        CountParticular(reservation, isOpen: true);
        var draft = new PendingDraft(reservation, isNew: true) { IsNewRefund = isRefund };
        _drafts.Add(reservation.Id, draft);
        _touched.Add(draft);
    }

    /// <summary>Stores the rest of a reservation after a part of it is posted.</summary>
    public void Reduce(Reservation left)
    {
        var draft = Touch(left.Id);
        CountParticular(draft.Reservation, isOpen: false);
        CountParticular(left, isOpen: true);
        draft.Reservation = left;
    }

    public void End(Reservation reservation, ResolutionEntry entry, ulong index)
    {
        var draft = Touch(reservation.Id);
        CountParticular(draft.Reservation, isOpen: false);
        draft.End(entry, index);
    }

    public void MergeInto(PendingBook target)
    {
        foreach (var draft in _touched)
        {
            if (draft.IsNew && draft.IsOpen)
            {
                target.Add(draft.Reservation, draft.IsNewRefund);
            }
            else if (!draft.IsNew && draft.IsOpen)
            {
                target.Replace(draft.Reservation);
            }
            else if (!draft.IsNew)
            {
                target.Remove(draft.Reservation.Id);
            }
        }
    }

    private static bool IsAmong(Reservation reservation, DueSearch kind) => kind switch
    {
        DueSearch.Scheduled => reservation.PostsWhenDue,
        DueSearch.Gifts => reservation.Gifts is not null,
        _ => true,
    };

    private void CountParticular(Reservation reservation, bool isOpen)
    {
        if (!reservation.HoldsParticularMoney)
        {
            return;
        }

        Promised.Count(reservation, isOpen);
        _particularDebits ??= [];
        foreach (var (debit, _, amount) in reservation.Transfers)
        {
            _particularDebits[debit] = isOpen ? ParticularDebitsOf(debit) + amount.Value : ParticularDebitsOf(debit) - amount.Value;
        }
    }

    private PendingDraft Touch(TransactionId id)
    {
        if (!_drafts.TryGetValue(id, out var draft))
        {
            _ = pendings.TryGet(id, out var open);
            draft = new PendingDraft(open!, isNew: false);
            _drafts.Add(id, draft);
            _touched.Add(draft);
        }

        return draft;
    }
}

/// <summary>The reservations that a search for due ones looks at.</summary>
internal enum DueSearch
{
    All,

    /// <summary>Those that are posted when they are due.</summary>
    Scheduled,

    /// <summary>Those of them that give a grant.</summary>
    Gifts,
}

/// <summary>A reservation that a block made, reduced or ended.</summary>
/// <param name="isNew">True if this block made it.</param>
internal sealed class PendingDraft(Reservation reservation, bool isNew)
{
    public Reservation Reservation { get; set; } = reservation;

    public bool IsNew { get; } = isNew;

    /// <summary>True if this block made it, as a refund.</summary>
    public bool IsNewRefund { get; init; }

    public bool IsOpen => Resolution is null;

    public ResolutionEntry? Resolution { get; private set; }

    /// <summary>The position in the tree of the entry that ended it.</summary>
    public ulong ResolutionIndex { get; private set; }

    public void End(ResolutionEntry entry, ulong index)
    {
        Resolution = entry;
        ResolutionIndex = index;
    }
}
