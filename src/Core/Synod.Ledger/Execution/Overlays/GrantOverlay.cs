using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <summary>
/// The changes of a block to grants, over those of the state. As with accounts, an entry is staged first and committed second.
/// </summary>
/// <param name="book">The state's grants.</param>
/// <param name="time">The block's time.</param>
internal sealed class GrantOverlay(GrantBook book, Timestamp time)
{
    // Stands for both layers until an entry stages a change, since most blocks touch no grant. Nothing writes to it.
    private static readonly Layer Untouched = new();

    private readonly List<GrantChange> _changes = [];
    private Layer _block = Untouched;
    private Layer _entry = Untouched;

    // An entry that counts as committed during a trial; otherwise null.
    private Layer? _trial;

    /// <summary>True if no account can have a grant. The fast paths test only this. Notes do not count.</summary>
    public bool AreNone { get; private set; } = book.AreNone;

    /// <summary>True if no committed entry has changed a grant or a note.</summary>
    public bool AreUntouched => _block.IsEmpty;

    /// <summary>Each state that the committed entries gave to a grant, in order.</summary>
    public ReadOnlySpan<(AccountId Holder, Grant Grant)> Touched => CollectionsMarshal.AsSpan(_block.Steps);

    /// <summary>Each state that the committed entries gave to a note, in order.</summary>
    public ReadOnlySpan<(GrantKey Key, GrantNote Note)> Noted => CollectionsMarshal.AsSpan(_block.NoteSteps);

    /// <summary>The records of the staged entry.</summary>
    public ReadOnlySpan<GrantChange> Changes => CollectionsMarshal.AsSpan(_changes);

    /// <summary>False once the staged entry has the most draws. A posting cannot be refused, so it then takes permanent money.</summary>
    public bool HasRoomForDraw => _changes.Count < Grant.MaxDrawsPerTransaction;

    /// <summary>An account's grants after the committed entries.</summary>
    public AccountGrants Of(AccountId holder) =>
        _trial?.Holders.GetValueOrDefault(holder) ?? (_block.Holders.TryGetValue(holder, out var grants) ? grants : book.Of(holder));

    /// <summary>An account's grants as they would be after the staged entry.</summary>
    public AccountGrants StagedOf(AccountId holder) => _entry.Holders.TryGetValue(holder, out var grants) ? grants : Of(holder);

    /// <summary>An account's first grant that must lapse, after the committed entries; null for none.</summary>
    public Grant? FirstDueOf(AccountId holder, Timestamp at) => Of(holder).Next is { } next && next.IsDue(at) ? next : null;

    /// <summary>A grant's expiry after the committed entries: its own, or else that of its note, or else the original one.</summary>
    public Timestamp ExpiryOf(in GrantKey key) =>
        Of(key.Holder).Find(key.ToGrant())?.ExpiresAt ?? Counting(NoteOf(key))?.ExpiresAt ?? key.OriginalExpiry;

    /// <summary>The grant that a change names, as it would be after the staged entry. It is spent if the account lacks it.</summary>
    public Grant Find(AccountId holder, in GrantChange change) => Find(holder, Grant.Of(change));

    /// <summary>The same for a grant that has its original expiry and no amounts.</summary>
    public Grant Find(AccountId holder, Grant named)
    {
        if (StagedOf(holder).Find(named) is { } grant)
        {
            return grant;
        }

        return StagedNoteOf(holder, named) is { } note ? named.ExpiringAt(note.ExpiresAt) : named;
    }

    /// <summary>A grant's charge after the staged entry.</summary>
    public UInt128 ChargeOf(AccountId holder, Grant grant) => StagedNoteOf(holder, grant)?.Charge.Value ?? UInt128.Zero;

    /// <summary>The amounts left and reserved of the grants that an account gave, after the staged entry.</summary>
    public UInt128 GivenBy(AccountId giver) =>
        _entry.Givers.TryGetValue(giver, out var sum) || _trial?.Givers.TryGetValue(giver, out sum) == true
        || _block.Givers.TryGetValue(giver, out sum) ? sum : book.GivenBy(giver);

    /// <summary>Begins an entry.</summary>
    public void Begin()
    {
        _changes.Clear();
        if (!_entry.IsEmpty)
        {
            _entry.Clear();
        }
    }

    /// <summary>Stages the new amounts of a grant, with a record for the entry unless its amount is 0.</summary>
    public void Stage(AccountId holder, Grant grant, in GrantChange change)
    {
        Set(holder, grant);
        _entry.Steps.Add((holder, grant));
        if (!change.Amount.IsZero)
        {
            _changes.Add(change);
        }
    }

    /// <summary>Stages a change that the entry lists, and that alters no grant yet.</summary>
    public void StageListed(in GrantChange change) => _changes.Add(change);

    /// <summary>Stages the new expiry of an unexpired grant. A spent one gets only its note.</summary>
    public void StageExpiry(AccountId holder, Grant grant, Timestamp expiry)
    {
        var note = StagedNoteOf(holder, grant) ?? FirstNoteOf(grant);
        StageNote(holder, grant, note with { ExpiresAt = expiry, LatestExpiry = expiry > note.LatestExpiry ? expiry : note.LatestExpiry });
        if (!grant.IsSpent)
        {
            // Its place in the order changes: it leaves with the old expiry, and comes back with the new one.
            Set(holder, grant with { Left = Amount.Zero, Reserved = Amount.Zero });
            Stage(holder, grant.ExpiringAt(expiry), default);
        }
    }

    /// <summary>Stages the new charge of a grant that is unexpired, or has a charge.</summary>
    public void StageCharge(AccountId holder, Grant grant, UInt128 charge) =>
        StageNote(holder, grant, (StagedNoteOf(holder, grant) ?? FirstNoteOf(grant)) with { Charge = new Amount(charge) });

    /// <summary>Lets the staged release, which has no records, count as committed until <see cref="EndTrial"/>.</summary>
    public void BeginTrial()
    {
        _trial = _entry;
        _entry = Untouched;
    }

    public void EndTrial() => _trial = null;

    /// <summary>Commits the staged entry.</summary>
    public void Commit()
    {
        if (_entry.IsEmpty)
        {
            return;
        }

        Own(ref _block);
        foreach (var (holder, grants) in _entry.Holders)
        {
            _block.Holders[holder] = grants;
            AreNone = false;
        }

        foreach (var (giver, sum) in _entry.Givers)
        {
            _block.Givers[giver] = sum;
        }

        foreach (var (key, note) in _entry.NoteSteps)
        {
            _block.Note(key, note);
        }

        _block.Steps.AddRange(_entry.Steps);
        _block.Rescheduled.AddRange(_entry.Rescheduled);
        Begin();
    }

    /// <summary>Applies the block's changes to the state.</summary>
    public void MergeInto(GrantBook target)
    {
        foreach (var (holder, grants) in _block.Holders)
        {
            target.Set(holder, grants);
        }

        foreach (var (giver, sum) in _block.Givers)
        {
            target.SetGiven(giver, sum);
        }

        foreach (var (expiry, holder) in _block.Rescheduled)
        {
            target.Schedule(holder, expiry);
        }

        foreach (var (key, note) in _block.NoteSteps)
        {
            target.Notes.Set(key, note);
        }

        target.Notes.RemoveEnded(time);
    }

    // Makes a layer writable.
    private static Layer Own(ref Layer layer) => layer == Untouched ? layer = new() : layer;

    private static GrantNote FirstNoteOf(Grant grant) => new(grant.ExpiresAt, grant.ExpiresAt, Amount.Zero);

    private void Set(AccountId holder, Grant grant)
    {
        Own(ref _entry).Holders[holder] = StagedOf(holder).With(grant, out var before);
        var left = before?.Left.Value ?? UInt128.Zero;
        var reserved = before?.Reserved.Value ?? UInt128.Zero;
        _entry.Givers[grant.Giver] = GivenBy(grant.Giver) - left - reserved + grant.Left.Value + grant.Reserved.Value;
        if ((left == 0) != grant.Left.IsZero)
        {
            _entry.Rescheduled.Add(new DueHolder(grant.ExpiresAt, holder));
        }
    }

    private void StageNote(AccountId holder, Grant grant, GrantNote note) => Own(ref _entry).Note(GrantKey.Of(holder, grant), note);

    private GrantNote? StagedNoteOf(AccountId holder, Grant grant)
    {
        var key = GrantKey.Of(holder, grant);
        return Counting(_entry.Notes.GetValueOrDefault(key) ?? NoteOf(key));
    }

    private GrantNote? NoteOf(in GrantKey key) =>
        _trial?.Notes.GetValueOrDefault(key) ?? _block.Notes.GetValueOrDefault(key) ?? book.Notes.Find(key);

    // No outcome may depend on when a note that has ended leaves memory.
    private GrantNote? Counting(GrantNote? note) => note?.CountsAt(time) == true ? note : null;

    private sealed class Layer
    {
        public Dictionary<AccountId, AccountGrants> Holders { get; } = [];

        public Dictionary<AccountId, UInt128> Givers { get; } = [];

        public List<(AccountId Holder, Grant Grant)> Steps { get; } = [];

        // The grants whose amount left became 0, or ceased to be 0. Most draws leave the order of expiries alone.
        public List<DueHolder> Rescheduled { get; } = [];

        public Dictionary<GrantKey, GrantNote> Notes { get; } = [];

        public List<(GrantKey Key, GrantNote Note)> NoteSteps { get; } = [];

        public bool IsEmpty => Steps.Count == 0 && NoteSteps.Count == 0;

        public void Note(in GrantKey key, GrantNote note)
        {
            Notes[key] = note;
            NoteSteps.Add((key, note));
        }

        public void Clear()
        {
            Holders.Clear();
            Givers.Clear();
            Steps.Clear();
            Rescheduled.Clear();
            Notes.Clear();
            NoteSteps.Clear();
        }
    }
}
