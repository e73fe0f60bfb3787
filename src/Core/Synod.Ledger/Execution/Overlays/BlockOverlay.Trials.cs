namespace Synod.Ledger;

/// <content>Stages an entry on trial, as if the entries that it needs were committed.</content>
internal sealed partial class BlockOverlay
{
    /// <summary>The assumptions of the current trial.</summary>
    public Trial Trial { get; private set; }

    /// <summary>Stages an entry as if the entries before it were committed. If it needs none, it may be committed.</summary>
    /// <param name="release">The end of the reservation that it replaces; null for none.</param>
    /// <param name="frozen">Receives the accounts that must be opened for it; null if their freezes refuse it.</param>
    /// <param name="passesLimits">True if its debits pass limits, and do not count.</param>
    /// <param name="calendar">The calendar for the periods that its debits begin; null if the leader has none.</param>
    public Refusal? StageOnTrial(Entry entry, PendingVoided? release, List<AccountId>? frozen, bool passesLimits, LedgerCalendar? calendar)
    {
        try
        {
            Trial = new Trial(frozen, calendar);
            Limits.ArePassed = passesLimits;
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

        Replaced = Ending;
        Accounts.BeginTrial();
        Grants.BeginTrial();
        return null;
    }

    /// <summary>Ends the trial, if there is one. It leaves no trace.</summary>
    public void EndTrial()
    {
        Replaced = null;
        Trial = default;
        Limits.ArePassed = false;
        Accounts.EndTrial();
        Grants.EndTrial();
    }
}
