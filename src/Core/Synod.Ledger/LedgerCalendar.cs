using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using NodaTime;

namespace Synod.Ledger;

/// <summary>When a ledger's days and months begin, by its time zone.</summary>
/// <remarks>The rules of the zones are part of Synod, so all hosts that run one version compute the same days.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LedgerCalendar
{
    /// <summary>The time zone of ledgers for which none was chosen.</summary>
    public const string Utc = "UTC";

    private const int MaxLength = 64;

    private readonly DateTimeZone _zone;

    private LedgerCalendar(string name, DateTimeZone zone)
    {
        TimeZone = name;
        _zone = zone;
    }

    /// <summary>The calendar of ledgers for which no time zone was chosen.</summary>
    public static LedgerCalendar OfUtc { get; } = new(Utc, DateTimeZone.Utc);

    /// <summary>The time zone's name, that of the IANA database.</summary>
    public string TimeZone { get; }

    /// <summary>
    /// Finds a time zone such as <c>Europe/Prague</c>, also by a former name, or a spelling that an older version has stored; false for
    /// one that this version does not know.
    /// </summary>
    public static bool TryFind(string? timeZone, [NotNullWhen(true)] out LedgerCalendar? calendar)
    {
        // Most ledgers have UTC, which does not load the database.
        calendar = timeZone == Utc ? OfUtc
            : IsName(timeZone) && TimeZoneNames.FindStored(timeZone) is { } name ? new(name, DateTimeZoneProviders.Tzdb[name])
            : null;
        return calendar is not null;
    }

    /// <summary>
    /// Finds the name to store for a new ledger: that of the IANA database, in its letter case. False for a zone that this version does
    /// not know, and for a name such as <c>localtime</c>, which means another zone on another machine.
    /// </summary>
    public static bool TryFindName(string? timeZone, [NotNullWhen(true)] out string? name)
    {
        name = timeZone == Utc ? Utc : IsName(timeZone) ? TimeZoneNames.Find(timeZone) : null;
        return name is not null;
    }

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

    /// <summary>Finds the bounds of a month; false before 1970 and after the last timestamp.</summary>
    /// <param name="month">Any day of the month.</param>
    /// <param name="begin">Its first moment.</param>
    /// <param name="end">The first moment after it.</param>
    public bool TryFindMonth(DateOnly month, out Timestamp begin, out Timestamp end) =>
        TryParsePeriod(month.ToString("yyyy-MM", CultureInfo.InvariantCulture), out begin, out end);

    /// <summary>
    /// Converts a local time of the time zone; false before 1970. A time that clocks repeat or skip has the offset from before the change.
    /// </summary>
    public bool TryFind(DateTime local, out Timestamp moment)
    {
        var offset = InWholeMinutes(_zone.MapLocal(LocalDateTime.FromDateTime(local)).EarlyInterval.WallOffset);
        var ticks = local.Ticks - offset.Ticks;
        moment = Timestamp.From(new DateTimeOffset(Math.Clamp(ticks, 0, DateTime.MaxValue.Ticks), TimeSpan.Zero));
        return ticks >= DateTimeOffset.UnixEpoch.Ticks;
    }

    /// <summary>The moment in the local time of the time zone.</summary>
    public DateTimeOffset ToLocal(Timestamp moment)
    {
        var utc = moment.ToDateTimeOffset();
        var offset = InWholeMinutes(_zone.GetUtcOffset(Instant.FromDateTimeOffset(utc)));
        return offset > DateTimeOffset.MaxValue - utc ? DateTimeOffset.MaxValue : utc.ToOffset(offset);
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

    // A DateTimeOffset takes no seconds in its offset, and Liberia had some until 1972.
    private static TimeSpan InWholeMinutes(Offset offset) => TimeSpan.FromMinutes(offset.Seconds / 60);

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
