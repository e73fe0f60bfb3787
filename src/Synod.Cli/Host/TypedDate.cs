using System.CommandLine;
using System.Globalization;
using Synod.Client;

namespace Synod.Cli;

/// <summary>A date as typed: a moment, or a day, month, quarter or year, which begins according to the ledger's time zone.</summary>
/// <param name="Text">The typed text.</param>
/// <param name="Moment">The moment; null for the other kinds.</param>
internal sealed record TypedDate(string Text, Timestamp? Moment)
{
    private const int MaxDays = 36_500;

    // The year comes first, since 03.04.2025 is in April for some people and in March for others.
    private static readonly string[] DayFormats = ["yyyy-M-d", "yyyy/M/d", "yyyy.M.d"];

    private static readonly string[] LocalFormats =
    [
        .. from day in DayFormats
           from clock in new[] { "'T'H:mm", " H:mm", "'T'H:mm:ss.FFFFFFF", " H:mm:ss.FFFFFFF" }
           select day + clock,
    ];

    private static readonly string[] OffsetFormats = [.. LocalFormats.SelectMany(local => new[] { local + "K", local + " K" })];

    private int? DaysAhead { get; init; }

    // True if the moment was read as UTC only because the text has no offset.
    private bool LacksOffset { get; init; }

    /// <summary><c>--effective DATE</c></summary>
    public static Option<TypedDate?> EffectiveOption() => Parsed.Option<TypedDate?>(
        "--effective", "DATE",
        "The effective date, not in the future: 2026-01-31T12:00:00Z, or a day in the ledger's time zone. Default: the time of recording.",
        Parse);

    /// <summary><c>--effective-before DATE</c></summary>
    public static Option<TypedDate?> EffectiveBeforeOption() => Parsed.Option<TypedDate?>(
        "--effective-before", "DATE",
        "Only postings effective before this time, day, month, quarter or year, whenever they were recorded.", Parse);

    /// <summary><c>--effective-from DATE</c></summary>
    public static Option<TypedDate?> EffectiveFromOption() => Parsed.Option<TypedDate?>(
        "--effective-from", "DATE", "Only postings effective at or after this time, day, month, quarter or year.", Parse);

    /// <summary><c>--at DATE</c></summary>
    public static Option<TypedDate?> AtOption() => Parsed.Option<TypedDate?>(
        "--at", "DATE", "Read as of an RFC 3339 time, or the start of a day, month, quarter or year. Default: now.", Parse);

    /// <exception cref="FormatException">The text is not a date that begins with the year, or is before 1970.</exception>
    public static TypedDate Parse(string text)
    {
        if (LedgerCalendar.OfUtc.TryParse(text, out _))
        {
            return new TypedDate(text, null);
        }

        if (Read(text, DayFormats) is { } day)
        {
            return new TypedDate(day.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture), null);
        }

        if (Read(text, LocalFormats) is { } local)
        {
            return new TypedDate(text, Timestamp.From(local)) { LacksOffset = true };
        }

        var time = Rfc3339.TryParse(text, out var exact) ? exact : Read(text, OffsetFormats);
        return time >= DateTimeOffset.UnixEpoch
            ? new TypedDate(text, Timestamp.From(time.Value))
            : throw new FormatException(
                "Use a date such as 2026-01-31T12:00:00Z, 2026-01-31, 2026-01, 2026-Q1 or 2026: the year comes first, from 1970 on.");
    }

    /// <summary>Also reads <c>30d</c>: the end of the 30th day after today. A retry on the same day thus sends the same expiry.</summary>
    public static TypedDate ParseExpiry(string text) => text is not [.. var digits, 'd'] ? Parse(text)
        : int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var days) && days is >= 1 and <= MaxDays
            ? new TypedDate(text, null) { DaysAhead = days }
            : throw new FormatException($"Use a date, or whole days from 1d to {MaxDays}d.");

    /// <summary>When a date begins in the ledger that was named; null for none.</summary>
    public static async ValueTask<Timestamp?> InAsync(CommandSession session, TypedDate? date) =>
        date is null ? null : await date.InAsync(session, session.Ledger);

    /// <summary>When this date begins in a ledger.</summary>
    public async ValueTask<Timestamp> InAsync(CommandSession session, LedgerName ledger)
    {
        if (!LacksOffset && Moment is { } moment)
        {
            return moment;
        }

        var calendar = CalendarOf(await session.Client.ReadLedgerAsync(ledger, session.Cancel));
        if (Moment is { } utc)
        {
            return calendar.TimeZone is LedgerCalendar.Utc or "Etc/UTC" ? utc : throw AmbiguityIn(calendar, utc);
        }

        var period = DaysAhead is { } days
            ? calendar.DayOf(Timestamp.From(session.Host.Clock.GetUtcNow())).AddDays(days + 1).ToString("O", CultureInfo.InvariantCulture)
            : Text;
        return calendar.TryParse(period, out var begin)
            ? begin
            : throw CliException.Usage($"{Text} begins before 1970 in the ledger's time zone.");
    }

    /// <summary>The calendar of a ledger's time zone.</summary>
    /// <exception cref="CliException">This version does not know the ledger's time zone.</exception>
    public static LedgerCalendar CalendarOf(LedgerDetails ledger) => LedgerCalendar.TryFind(ledger.TimeZone, out var calendar)
        ? calendar
        : throw CliException.Usage($"This version does not know the ledger's time zone, {ledger.TimeZone}. Upgrade synod.");

    private static DateTimeOffset? Read(string text, string[] formats) =>
        DateTimeOffset.TryParseExact(text, formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        && time >= DateTimeOffset.UnixEpoch
            ? time
            : null;

    private CliException AmbiguityIn(LedgerCalendar calendar, Timestamp asUtc)
    {
        const string Clock = "yyyy-MM-dd'T'HH:mm:ss.FFFFFF";
        var typed = asUtc.ToDateTimeOffset();
        _ = calendar.TryFind(typed.DateTime, out var inZone);
        var local = calendar.ToLocal(inZone).ToString(Clock + "zzz", CultureInfo.InvariantCulture);
        var utc = typed.ToString(Clock + "'Z'", CultureInfo.InvariantCulture);
        return CliException.Usage($"'{Text}' has no offset. Write {local} for the ledger's zone, {calendar.TimeZone}, or {utc} for UTC.");
    }
}

/// <summary>A point of a shard's history as it was typed.</summary>
/// <param name="Height">The height of a block; null for a date.</param>
/// <param name="Date">The date; null for a height.</param>
internal sealed record TypedPoint(ulong? Height, TypedDate? Date)
{
    public static TypedPoint Parse(string text) => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var height)
        ? new TypedPoint(height, null)
        : new TypedPoint(null, TypedDate.Parse(text));

    /// <summary>The point in the ledger that was named.</summary>
    public async ValueTask<ReadPoint> InAsync(CommandSession session) => Height is { } height
        ? ReadPoint.AtHeight(height)
        : ReadPoint.AtTime(await Date!.InAsync(session, session.Ledger));
}
