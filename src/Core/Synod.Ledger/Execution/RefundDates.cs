using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The rule that a new refund is not dated on an earlier day of the ledger than its original.</summary>
/// <remarks>
/// It is a rule for commands, not for entries: older chains have such refunds, and versions may differ in their zones' rules. So no replay
/// checks it, and neither does the execution of a consortium's orders, which all members must compute alike.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RefundDates
{
    /// <summary>The refusal of a refund's date; null if the date is allowed, or the original has posted nothing.</summary>
    /// <param name="date">The refund's date.</param>
    /// <param name="original">The entry that made the original.</param>
    /// <param name="resolution">The entry that ended the original's reservation; null for none.</param>
    /// <param name="calendar">The ledger's calendar.</param>
    public static Refusal? RefusalOf(Timestamp date, TransactionEntry original, ResolutionEntry? resolution, LedgerCalendar calendar)
    {
        var paid = (resolution ?? (Entry)original).EffectiveAt;
        return date < paid && calendar.DayOf(date) < calendar.DayOf(paid) && Reversal.PostedBy(original, resolution) is not null
            ? Refusals.EffectiveBeforeOriginal(date, original.Id, paid)
            : null;
    }
}
