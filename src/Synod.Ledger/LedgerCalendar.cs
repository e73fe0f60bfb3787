using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Synod.Ledger;

/// <summary>When a ledger's days and months begin, by its time zone.</summary>
public sealed class LedgerCalendar
{
    /// <summary>The time zone of ledgers for which none was chosen.</summary>
    public const string Utc = "UTC";

    private const int MaxLength = 64;

    private readonly TimeZoneInfo _zone;

    private LedgerCalendar(string name, TimeZoneInfo zone)
    {
        TimeZone = name;
        _zone = zone;
    }

    /// <summary>The calendar of ledgers for which no time zone was chosen.</summary>
    public static LedgerCalendar OfUtc { get; } = new(Utc, TimeZoneInfo.Utc);

    /// <summary>The time zone's name, that of the IANA database.</summary>
    public string TimeZone { get; }

    /// <summary>
    /// Finds a time zone such as <c>Europe/Prague</c>, also by a former name, or a spelling that an older version has stored; false for
    /// one that this machine does not know.
    /// </summary>
    public static bool TryFind(string? timeZone, [NotNullWhen(true)] out LedgerCalendar? calendar)
    {
        calendar = FindInDatabase(timeZone) ?? (IsName(timeZone) ? FindOutsideDatabase(timeZone) : null);
        return calendar is not null;
    }

    /// <summary>
    /// Finds the name to store for a new ledger: that of the IANA database, in its letter case. False for a zone that this machine does
    /// not know, and for a name such as <c>localtime</c>, which means another zone on another machine.
    /// </summary>
    public static bool TryFindName(string? timeZone, [NotNullWhen(true)] out string? name) =>
        (name = FindInDatabase(timeZone)?.TimeZone) is not null;

    /// <summary>
    /// Reads a day, a month, a quarter or a year (<c>2026-01-31</c>, <c>2026-01</c>, <c>2026-Q1</c>, <c>2026</c>): its first moment. False
    /// for any other text, and before 1970.
    /// </summary>
    public bool TryParse(string? text, out Timestamp begin)
    {
        begin = default;
        return Read(text) is var (first, _) && TryFind(first, out begin);
    }

    /// <summary>Reads a day, a month, a quarter or a year; false for any other text, before 1970 and after the last timestamp.</summary>
    /// <param name="text">Such as <c>2026-Q4</c>.</param>
    /// <param name="begin">Its first moment.</param>
    /// <param name="end">The first moment after it.</param>
    public bool TryParsePeriod(string? text, out Timestamp begin, out Timestamp end)
    {
        begin = default;
        end = default;
        return Read(text) is var (first, months) && TryFind(first, out begin) && begin < Timestamp.Max
            && TryFind(months == 0 ? first.AddDays(1) : first.AddMonths(months), out end);
    }

    /// <summary>Converts a local time of the time zone, taking the earlier moment if it is ambiguous; false before 1970.</summary>
    public bool TryFind(DateTime local, out Timestamp moment)
    {
        var offset = _zone.IsAmbiguousTime(local) ? _zone.GetAmbiguousTimeOffsets(local).Max() : _zone.GetUtcOffset(local);
        var ticks = local.Ticks - offset.Ticks;
        moment = Timestamp.From(new DateTimeOffset(Math.Clamp(ticks, 0, DateTime.MaxValue.Ticks), TimeSpan.Zero));
        return ticks >= DateTimeOffset.UnixEpoch.Ticks;
    }

    /// <summary>The moment in the local time of the time zone.</summary>
    public DateTimeOffset ToLocal(Timestamp moment)
    {
        // Clocks change at whole seconds, but Windows notes a change at midnight as one at 23:59:59.999.
        var utc = moment.ToDateTimeOffset();
        var fraction = utc.Ticks % TimeSpan.TicksPerSecond;
        var local = TimeZoneInfo.ConvertTime(utc.AddTicks(-fraction), _zone);
        return local == DateTimeOffset.MaxValue ? local : local.AddTicks(fraction);
    }

    /// <summary>The day of the time zone that a moment is in.</summary>
    public DateOnly DayOf(Timestamp moment) => DateOnly.FromDateTime(ToLocal(moment).DateTime);

    /// <summary>The first midnight after a moment, and the first one that begins a month. Neither is after the last timestamp.</summary>
    internal (Timestamp Day, Timestamp Month) EndsAfter(Timestamp moment)
    {
        var date = NextDayAfter(moment);
        return (BeginOf(date), BeginOf(date.Day == 1 ? date : date.AddDays(1 - date.Day).AddMonths(1)));
    }

    /// <summary>The first midnight after a moment that begins a day of the week: 1 is Monday, and 7 Sunday.</summary>
    internal Timestamp NextWeekdayAfter(Timestamp moment, int weekday) => NextAfter(moment, day => (int)day.DayOfWeek == weekday % 7);

    /// <summary>The first midnight after a moment that begins a day of the month, or the last day of a month that is shorter.</summary>
    internal Timestamp NextDayOfMonthAfter(Timestamp moment, int number) =>
        NextAfter(moment, day => day.Day == Math.Min(number, DateTime.DaysInMonth(day.Year, day.Month)));

    private Timestamp NextAfter(Timestamp moment, Func<DateOnly, bool> isWanted)
    {
        var date = NextDayAfter(moment);
        while (!isWanted(date))
        {
            date = date.AddDays(1);
        }

        return BeginOf(date);
    }

    private DateOnly NextDayAfter(Timestamp moment)
    {
        // Where clocks go back across midnight, the next date has begun once already.
        var date = DayOf(moment).AddDays(1);
        return BeginOf(date) > moment ? date : date.AddDays(1);
    }

    private Timestamp BeginOf(DateOnly day) => TryFind(day.ToDateTime(TimeOnly.MinValue), out var begin) ? begin : default;

    /// <summary>True if a text has the syntax of a time zone's name.</summary>
    internal static bool IsName([NotNullWhen(true)] string? text) => text?.Length is > 0 and <= MaxLength
        && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '_' or '-' or '+') && char.IsAsciiLetter(text[0]);

    private static LedgerCalendar? FindInDatabase(string? text)
    {
        if (text == Utc)
        {
            return OfUtc;
        }

        if (!IsName(text) || TimeZoneNames.Find(text) is not var (name, installed))
        {
            return null;
        }

        // The first lookup fails on Windows if .NET does not translate IANA's names.
        return TimeZoneInfo.TryFindSystemTimeZoneById(installed, out var zone)
            || (OperatingSystem.IsWindows() && TimeZoneInfo.TryFindSystemTimeZoneById(WindowsZones.IdOf(installed), out zone))
            ? new LedgerCalendar(name, zone)
            : null;
    }

    // Only some systems have a file named localtime. That name is resolved to the zone's IANA name if possible, so that clients compute the
    // same days.
    private static LedgerCalendar? FindOutsideDatabase(string text)
    {
        var isLocal = TimeZoneNames.AreSame(text, "localtime");
        var zone = TimeZoneInfo.TryFindSystemTimeZoneById(text, out var found) ? found : isLocal ? TimeZoneInfo.Local : null;
        return zone is null ? null
            : isLocal && FindInDatabase(TimeZoneInfo.Local.Id) is { } local && local._zone.HasSameRules(zone) ? local
            : new LedgerCalendar(text, zone);
    }

    // The first day, and the length in months: 0 for a day.
    private static (DateTime First, int Months)? Read(string? text) => text switch
    {
        [_, _, _, _, '-', 'Q' or 'q', >= '1' and <= '4' and var quarter] when Is(text[..4], "yyyy", out var year) =>
            (year.AddMonths(3 * (quarter - '1')), 3),
        _ when Is(text, "yyyy-MM-dd", out var day) => (day, 0),
        _ when Is(text, "yyyy-MM", out var month) => (month, 1),
        _ when Is(text, "yyyy", out var year) => (year, 12),
        _ => null,
    };

    private static bool Is(string? text, string format, out DateTime first) =>
        DateTime.TryParseExact(text, format, CultureInfo.InvariantCulture, DateTimeStyles.None, out first);
}
