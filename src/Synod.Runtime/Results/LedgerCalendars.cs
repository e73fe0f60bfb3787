namespace Synod.Runtime;

/// <summary>Finds the calendars of ledgers.</summary>
public static class LedgerCalendars
{
    /// <summary>The calendar of a ledger; UTC if it is not listed, since the next request to that ledger reports the error.</summary>
    /// <exception cref="UnavailableException">This machine does not know the ledger's time zone.</exception>
    public static LedgerCalendar Of(LedgerName name, IEnumerable<LedgerInfo> ledgers)
    {
        var zone = ledgers.FirstOrDefault(ledger => ledger.Name == name)?.TimeZone ?? LedgerCalendar.Utc;
        return LedgerCalendar.TryFind(zone, out var calendar)
            ? calendar
            : throw new UnavailableException(
                UnavailableReason.Stopped, $"This host does not know the time zone {zone}. {MissingTimeZone.Advice}");
    }

    /// <summary>The failure of a debit or a read of a limited account, if it needs a calendar that this machine lacks.</summary>
    internal static UnavailableException MissingForLimits() => new(
        UnavailableReason.Clock,
        $"Debit limits need the ledger's time zone, which its host does not know. {MissingTimeZone.Advice}");
}
