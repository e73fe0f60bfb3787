using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.RegularExpressions;
using Synod.Client;
using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary>
/// Shows times in the ledger's time zone, with their offset. In UTC, the first moment of a day could appear on the day before.
/// </summary>
internal static partial class LedgerTimes
{
    /// <summary>The calendar by which the command's ledger shows times to a person.</summary>
    public static async Task<LedgerCalendar> ShownCalendarAsync(this CommandSession session)
    {
        if (session.Output.IsJson || session.AnyLedger is not { } ledger)
        {
            return LedgerCalendar.OfUtc;
        }

        using var soon = new CancellationTokenSource(Timeouts.DisplayLookUp, session.Host.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(soon.Token, session.Cancel);
        try
        {
            // Uses the list of ledgers, which even a key restricted to some accounts may read.
            return CalendarOf((await session.Client.FindListedLedgerAsync(ledger, either.Token))?.TimeZone);
        }
        catch (Exception exception) when (exception is SynodException or OperationCanceledException)
        {
            return LedgerCalendar.OfUtc;
        }
    }

    /// <summary>The calendar of a time zone, to show times by; that of UTC if this version does not know the time zone.</summary>
    public static LedgerCalendar CalendarOf(string? timeZone) =>
        LedgerCalendar.TryFind(timeZone, out var calendar) ? calendar : LedgerCalendar.OfUtc;

    /// <summary>A time in the calendar's time zone; null for none.</summary>
    [return: NotNullIfNotNull(nameof(time))]
    public static string? Show(this LedgerCalendar calendar, Timestamp? time) =>
        time is not { } moment ? null
        : calendar.TimeZone == LedgerCalendar.Utc ? moment.ToString()
        : calendar.ToLocal(moment).ToString("yyyy-MM-dd'T'HH:mm:ss.ffffffzzz", CultureInfo.InvariantCulture);

    /// <summary>
    /// A time for the first column of a list. Scripts read that column, so it stays in UTC unless that shows another day than the ledger's.
    /// </summary>
    public static string ShowInList(this LedgerCalendar calendar, Timestamp time) =>
        calendar.DayOf(time) == LedgerCalendar.OfUtc.DayOf(time) ? time.ToString() : calendar.Show(time);

    /// <summary>A message of the service, with its times converted to the calendar's time zone.</summary>
    public static string ShowIn(this LedgerCalendar calendar, string message) => TimeInText().Replace(
        message, match => Timestamp.TryParse(match.Value, out var time) ? calendar.Show(time) : match.Value);

    /// <summary>True if a message has a time.</summary>
    public static bool HasTime(string message) => TimeInText().IsMatch(message);

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z")]
    private static partial Regex TimeInText();
}
