namespace Synod.Ledger;

/// <content>
/// Replacements, overrides of freezes, and debit limits (docs/internals/architecture.md, "Execute") put entries before a transaction's own,
/// which cannot be undone. So a leader first stages the transaction on trial, as if those entries were committed.
/// </content>
internal sealed partial class BlockOverlay
{
    // What remained of the reservation that the previous entry replaced; null after any other entry.
    private Reservation? _replaced;

    // In a trial past freezes, it collects the accounts whose freezes would refuse; otherwise null.
    private List<AccountId>? _frozen;

    // True if the staged entry is a successor that moves no more than remained. Like a capture, it ignores funds and freezes.
    private bool _isCovered;

    /// <summary>True if the next entry must be the successor of a reservation.</summary>
    public bool AwaitsSuccessor => _replaced is not null;

    /// <summary>Stages an entry as if the entries before it were committed. If it needs none, it may be committed.</summary>
    /// <param name="release">The end of the reservation that it replaces; null for none.</param>
    /// <param name="frozen">Receives the accounts that must be opened for it; null if their freezes refuse it.</param>
    /// <param name="passesLimits">True if its debits pass limits, and do not count.</param>
    /// <param name="calendar">The calendar for the periods that its debits begin; null if the leader has none.</param>
    public Refusal? StageOnTrial(Entry entry, PendingVoided? release, List<AccountId>? frozen, bool passesLimits, LedgerCalendar? calendar)
    {
        try
        {
            _frozen = frozen;
            _calendar = calendar;
            PassesLimits = passesLimits;
            return (release is null ? null : BeginTrial(release)) ?? Stage(entry);
        }
        finally
        {
            EndTrial();
        }
    }

    /// <summary>
    /// Lets a release count for accounts and grants until <see cref="EndTrial"/>. Nothing may be committed meanwhile. Returns its
    /// refusal, or null.
    /// </summary>
    public Refusal? BeginTrial(PendingVoided release)
    {
        if (Stage(release) is { } refusal)
        {
            return refusal;
        }

        _replaced = _ending;
        Accounts.BeginTrial();
        Grants.BeginTrial();
        return null;
    }

    /// <summary>Ends the trial, if there is one. It leaves no trace.</summary>
    public void EndTrial()
    {
        _replaced = null;
        _frozen = null;
        _calendar = null;
        PassesLimits = false;
        Accounts.EndTrial();
        Grants.EndTrial();
    }

    private Refusal? StageReplacement(PendingVoided release)
    {
        if (StageEnd(release, null) is { } refusal)
        {
            return refusal;
        }

        // The successor draws on expired grants, and must find only the released amounts there.
        foreach (var (holder, _, _) in _ending!.Transfers)
        {
            if (Grants.FirstDueOf(holder, time) is { } due)
            {
                return GrantRefusals.Due(holder, due);
            }
        }

        return RefusalInConsortium("replacements");
    }

    private bool MayDrawExpired(AccountId holder) => _replaced?.Transfers.Any(released => released.Debit == holder) == true;

    private static bool Covers(TransferList remained, TransferList successor)
    {
        var left = new Dictionary<(AccountId, AccountId), UInt128>();
        foreach (var (debit, credit, amount) in remained)
        {
            left[(debit, credit)] = left.GetValueOrDefault((debit, credit)) + amount.Value;
        }

        foreach (var (debit, credit, amount) in successor)
        {
            var rest = left.GetValueOrDefault((debit, credit));
            if (amount.Value > rest)
            {
                return false;
            }

            left[(debit, credit)] = rest - amount.Value;
        }

        return true;
    }

    /// <summary>False if the freeze of an account refuses the staged entry.</summary>
    private bool TryPassFreeze(AccountId id)
    {
        if (!_isCovered && _frozen?.Contains(id) == false)
        {
            _frozen.Add(id);
        }

        return _isCovered || _frozen is not null;
    }
}
