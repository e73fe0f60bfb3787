using System.Globalization;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>Reads a column's dates. Years of two digits belong to one given span of 100 years.</summary>
internal sealed partial class DateText
{
    /// <summary>The format of dates that a spreadsheet has saved as numbers: days since 1899-12-30.</summary>
    public const string Serial = "serial";

    // Year 9999 in a spreadsheet.
    private const double MaxSerial = 2_958_465;

    private static readonly DateTimeOffset SerialStart = new(1899, 12, 30, 0, 0, 0, TimeSpan.Zero);

    private readonly CultureInfo _culture;
    private readonly string _format;
    private readonly bool _hasZone;

    // The format without its seconds, or with seconds if it has none. A spreadsheet drops them from the dates that it recognises.
    private readonly string? _otherSeconds;

    // No .NET format covers all of RFC 3339. So a format that matches some of its times accepts all of them.
    private readonly bool _isRfc3339;

    /// <summary>Dates as <see cref="DateTime.ParseExact(string, string, IFormatProvider)"/> reads them, or <see cref="Serial"/>.</summary>
    public DateText(string format, int twoDigitYearsFrom)
    {
        Format = format;
        TwoDigitYearsFrom = twoDigitYearsFrom;
        _format = Parting().Replace(format, " ");
        _hasZone = format.AsSpan().ContainsAny('z', 'K') || format.TrimEnd('\'') is [.., 'Z'];
        _isRfc3339 = _hasZone && _format.StartsWith("yyyy-MM-dd H", StringComparison.Ordinal);
        HasTime = format != Serial && format.AsSpan().ContainsAny('H', 'h');
        _otherSeconds = HasTime ? ToggleSeconds(_format) : null;
        Day = HasTime && !_hasZone && DayBeforeTime().Match(_format) is { Success: true } day ? day.Value : null;

        // The century of two-digit years must not depend on the machine's settings.
        _culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        _culture.DateTimeFormat.Calendar = new GregorianCalendar { TwoDigitYearMax = twoDigitYearsFrom + 99 };
    }

    /// <summary>How the column writes dates.</summary>
    public string Format { get; }

    /// <summary>The first of the hundred years that two digits can mean.</summary>
    public int TwoDigitYearsFrom { get; }

    /// <summary>True if the dates have a time of day.</summary>
    public bool HasTime { get; }

    /// <summary>The format without its time, which reads midnight as spreadsheets save it; null if it has no time, or a zone.</summary>
    public string? Day { get; }

    /// <summary>The offsets that the mapping gives to names of time zones.</summary>
    public IReadOnlyDictionary<string, TimeSpan>? Zones { get; init; }

    /// <summary>Finds the moment of a date that was read from a text, which may name one of the <see cref="Zones"/>.</summary>
    public bool TryFindMoment(string text, DateTimeOffset date, LedgerCalendar calendar, out Timestamp moment) =>
        Zones is not null && Zones.TryGetValue(WrittenDate.Of(text).Zone, out var offset)
            ? LedgerCalendar.OfUtc.TryFind(date.Year is > 1 and < 9999 ? date.DateTime - offset : date.DateTime, out moment)
            : TryFindMoment(date, calendar, out moment);

    /// <summary>Finds the moment of a date: in its own time zone, or else in that of the ledger. False before 1970.</summary>
    public bool TryFindMoment(DateTimeOffset date, LedgerCalendar calendar, out Timestamp moment) =>
        (_hasZone ? LedgerCalendar.OfUtc : calendar).TryFind(DateTime.SpecifyKind(date.UtcDateTime, DateTimeKind.Unspecified), out moment);

    /// <summary>
    /// Reads a date, as if it were in UTC if it names no time zone; false if <paramref name="text"/> is not one in this format.
    /// </summary>
    public bool TryParse(string text, out DateTimeOffset date) =>
        TryParseExact(text, out date) || TryParse(WrittenDate.Of(text), out date);

    /// <summary>Reads a date that is not written to the letter. A format without a zone takes only a zone that is not known.</summary>
    public bool TryParse(WrittenDate written, out DateTimeOffset date)
    {
        date = default;
        return (_hasZone ? written.Offset is not null : string.IsNullOrEmpty(written.Offset))
            && (TryParseExact(written.Local + written.Offset, Abbreviated(_format), out date)
                || (_otherSeconds is not null && TryParseExact(written.Local + written.Offset, Abbreviated(_otherSeconds), out date))
                || (Day is not null
                    && DateTimeOffset.TryParseExact(written.Local, Abbreviated(Day), _culture, DateTimeStyles.AssumeUniversal, out date)));

        static string Abbreviated(string format) => format.Replace("MMMM", "MMM", StringComparison.Ordinal);
    }

    /// <summary>Reads a date that is written in this format to the letter.</summary>
    public bool TryParseExact(string text, out DateTimeOffset date) => TryParseExact(text, _format, out date);

    /// <summary>Reads 29 or 30 February as the month's last day. Banks that count 30 days in each month write such value dates.</summary>
    public bool TryParseEndOfFebruary(string text, out DateTimeOffset date)
    {
        foreach (var day in LateDay().EnumerateMatches(text))
        {
            if (TryParseExact($"{text[..day.Index]}28{text[(day.Index + 2)..]}", out date) && date is { Month: 2, Day: 28 })
            {
                date = date.AddDays(DateTime.IsLeapYear(date.Year) ? 1 : 0);
                return true;
            }
        }

        date = default;
        return false;
    }

    /// <summary>The date as <c>yyyy-MM-dd</c>, with <c>T</c> and the time if the column has times.</summary>
    public string ToIso(DateTimeOffset date) =>
        date.ToString("s", CultureInfo.InvariantCulture) is var iso && HasTime ? iso : iso[.."yyyy-MM-dd".Length];

    private static string ToggleSeconds(string format) =>
        Seconds().IsMatch(format) ? Seconds().Replace(format, "") : Minutes().Replace(format, "$0${mark}ss");

    private bool TryParseExact(string text, string format, out DateTimeOffset date)
    {
        if (Format != Serial)
        {
            var parting = HasTime ? text.IndexOf('T', StringComparison.Ordinal) : -1;
            if (parting > 0 && char.IsAsciiDigit(text[parting - 1]))
            {
                text = $"{text[..parting]} {text[(parting + 1)..]}";
            }

            return DateTimeOffset.TryParseExact(text, format, _culture, DateTimeStyles.AssumeUniversal, out date)
                || (_isRfc3339 && Rfc3339.TryParse(text, out date));
        }

        var isSerial = double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var days)
            && days is >= 1 and <= MaxSerial;
        date = isSerial ? SerialStart.AddSeconds(Math.Round(days * 86_400)) : default;
        return isSerial;
    }

    [GeneratedRegex("^[^Hh']+?(?=,? [Hh][^dMy]*$)")]
    private static partial Regex DayBeforeTime();

    [GeneratedRegex(@"[:.]ss(\.[Ff]+)?")]
    private static partial Regex Seconds();

    [GeneratedRegex("(?<mark>[:.])mm")]
    private static partial Regex Minutes();

    [GeneratedRegex("(?=29|30)")]
    private static partial Regex LateDay();

    // Date and time are parted by a space or by the letter T: programs write either.
    [GeneratedRegex("'T'|(?<=[dMy])T(?=[Hh])")]
    private static partial Regex Parting();
}
