namespace Synod.Ledger;

/// <summary>An entry may not take effect in the future, or in a period whose books are closed.</summary>
internal readonly struct DateRules(BlockOverlay block)
{
    private Timestamp Time => block.Time;

    private Closing Closing => block.Closing;

    /// <summary>The refusal of an effective date; null if it is allowed.</summary>
    public Refusal? RefusalOf(Timestamp date) => date > Time ? Refusals.EffectiveInFuture(date, Time)
        : date < Closing.Before ? Refusals.PeriodClosed(date, Closing.Before)
        : null;

    /// <summary>The refusal of an entry's effective date; null if it is allowed.</summary>
    public Refusal? RefusalOf(Entry entry, Timestamp date)
    {
        if (entry is not HoldCommitted)
        {
            return RefusalOf(date);
        }

        // Until the closing is settled, a leg may still be committed in the closed period: its home decided it before closing.
        return date < Closing.SettledBefore ? Refusals.PeriodClosed(date, Closing.SettledBefore) : null;
    }

    /// <summary>The refusal of a closing that lies in the future, or does not advance; null if it is allowed.</summary>
    public Refusal? RefusalOf(BooksClosed entry)
    {
        var reached = entry.IsSettled ? Closing.SettledBefore : Closing.Before;
        return entry.Before > Time ? Refusals.EffectiveInFuture(entry.Before, Time)
            : entry.Before <= reached ? Refusals.ClosedFurther(reached)
            : entry.IsSettled && entry.Before > Closing.Before ? Refusals.NotClosed(entry.Before)
            : null;
    }
}
