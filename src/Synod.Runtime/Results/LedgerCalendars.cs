namespace Synod.Runtime;

/// <summary>Finds the calendars of ledgers.</summary>
public static class LedgerCalendars
{
    /// <summary>The remedy, for every message about a time zone that the host lacks.</summary>
    internal const string MissingZoneAdvice = "Install or update the package tzdata on that host, and restart Synod there.";

    /// <summary>
    /// Returns the calendar of the named ledger. For an unknown ledger it returns UTC and does not throw, because the caller's next request
    /// to that ledger reports the error.
    /// </summary>
    /// <exception cref="UnavailableException">This machine does not know the ledger's time zone.</exception>
    public static LedgerCalendar Of(LedgerName name, IEnumerable<LedgerInfo> ledgers)
    {
        var zone = ledgers.FirstOrDefault(ledger => ledger.Name == name)?.TimeZone ?? LedgerCalendar.Utc;
        return LedgerCalendar.TryFind(zone, out var calendar)
            ? calendar
            : throw new UnavailableException(
                UnavailableReason.Stopped, $"This host does not know the time zone {zone}. {MissingZoneAdvice}");
    }

    /// <summary>
    /// Creates the error for a debit or a read of an account with debit limits, when this machine does not know the ledger's time zone.
    /// </summary>
    internal static UnavailableException MissingForLimits() => new(
        UnavailableReason.Clock,
        $"Debit limits need the ledger's time zone, which its host does not know. {MissingZoneAdvice}");
}
