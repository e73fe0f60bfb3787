namespace Synod.Engine.Ports;

/// <summary>Finds the calendars of ledgers.</summary>
public static class LedgerCalendars
{
    private const string Advice = "A newer version of Synod has created the ledger: upgrade this one.";

    /// <summary>
    /// Returns the calendar of the named ledger. For an unknown ledger it returns UTC and does not throw, because the caller's next request
    /// to that ledger reports the error.
    /// </summary>
    /// <exception cref="UnavailableException">This version does not know the ledger's time zone.</exception>
    public static LedgerCalendar Of(LedgerName name, IEnumerable<LedgerInfo> ledgers) =>
        OfZone(ledgers.FirstOrDefault(ledger => ledger.Name == name)?.TimeZone ?? LedgerCalendar.Utc);

    /// <summary>Returns the calendar of a ledger's time zone.</summary>
    /// <exception cref="UnavailableException">This version does not know the time zone.</exception>
    internal static LedgerCalendar OfZone(string zone) => LedgerCalendar.TryFind(zone, out var calendar)
        ? calendar
        : throw new UnavailableException(UnavailableReason.Stopped, $"This version does not know the time zone {zone}. {Advice}");

    /// <summary>
    /// Creates the error for a debit or a read of an account with debit limits, when this version does not know the ledger's time zone.
    /// </summary>
    internal static UnavailableException MissingForLimits() => new(
        UnavailableReason.Clock,
        $"Debit limits need the ledger's time zone, which this version does not know. {Advice}");
}
