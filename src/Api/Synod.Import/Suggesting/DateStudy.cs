namespace Synod.Import;

/// <summary>Finds the format of a column's dates: of all that are in use, those that read every date of the file.</summary>
/// <param name="formats">The formats that it begins with.</param>
internal sealed class DateStudy(IReadOnlyList<DateText> formats)
{
    // A ledger accepts no earlier date, so a reading that gives one does not fit.
    private const int FirstYear = 1970;

    // A column whose first values are not dates has none.
    private const int MaxMisfitsBeforeFirst = 20;

    private static readonly string[] Days =
    [
        "yyyy-MM-dd", "yyyy/M/d", "yyyy.M.d", "yyyyMMdd", "d/M/yyyy", "M/d/yyyy", "d-M-yyyy", "M-d-yyyy", "d.M.yyyy", "M.d.yyyy",
        "d.M.yyyy.", "d MMM yyyy", "d-MMM-yyyy", "d/MMM/yyyy", "d MMMM yyyy", "MMM d, yyyy", "MMMM d, yyyy", "MMM d yyyy", "d-MMM-yy",
        "yy-MMM-d", "d MMM yy", "yy MMM d", "d/M/yy", "M/d/yy", "d-M-yy", "M-d-yy", "d.M.yy", "M.d.yy", "yy/M/d", "yy-M-d", "yy.M.d",
        "ddMMyyyy", "MMddyyyy", "ddMMyy", "MMddyy", "yyMMdd", "yyyy-M-d", "yyyy.M.d.", "yyyy. M. d.", "yyyy年M月d日", "d. M. yyyy",
        "ddMMMyyyy", "ddMMMyy", "yyMMMdd", "d MMM, yyyy", "yyyy-MMM-d", "MMM-d-yyyy", "ddd, d MMM yyyy", "ddd MMM d yyyy", "yyyy:M:d",
        "d:M:yyyy", "M:d:yyyy", "yyyy_M_d", "yyyy MM dd", "d. MMM yyyy",
    ];

    private static readonly string[] Times =
    [
        "", " H:mm:ss", " H:mm", " H:mm:ssK", " H:mm:ss.FFFFFFFK", ", H:mm", ", H:mm:ss", " h:mm:ss tt", " h:mm tt", " H:mmK",
        " h:mm:ss ttK", " h:mm ttK", " H.mm.ss", " H.mm",
    ];

    private readonly IReadOnlyList<DateText> _all = formats;
    private IReadOnlyList<DateText> _formats = formats;
    private int _misfits;
    private string _first = "";
    private string _last = "";

    /// <summary>How many values are dates.</summary>
    public long Count { get; private set; }

    /// <summary>The first value that is not a date, or not in the format of those before it; null for none.</summary>
    public string? FirstMisfit { get; private set; }

    /// <summary>False once it is clear that the column has no dates.</summary>
    public bool IsPossible => Count > 0 || _misfits < MaxMisfitsBeforeFirst;

    /// <summary>The formats that read all dates, one for each order of day, month and year.</summary>
    public IReadOnlyList<DateText> Readings =>
        _formats.Where(format => OrderOf(format) is not null).DistinctBy(OrderOf).ToArray() is [_, ..] ordered ? ordered : [_formats[0]];

    /// <summary>The answer of <c>--dates</c> that chooses a format; null if it begins with a full year.</summary>
    public static string? OrderOf(DateText format) => format.Format switch
    {
        ['d', ..] => "dmy",
        ['M', ..] => "mdy",
        ['y', 'y', not 'y', ..] => "ymd",
        _ => null,
    };

    /// <summary>True for a format of bare digits.</summary>
    public static bool IsDigits(DateText format) =>
        format.Format.All(char.IsAsciiLetter) && !format.Format.Contains("MMM", StringComparison.Ordinal);

    /// <summary>All formats. Two-digit years are in the hundred years that end with next year.</summary>
    public static IReadOnlyList<DateText> FormatsOn(DateTimeOffset today) =>
    [
        .. Days.SelectMany(day => Times.Select(time => new DateText(day + time, today.Year - 98))),
        new DateText("yyyyMMddHHmmss", today.Year - 98),
        new DateText("yyyyMMddHHmmss.FFFzzz", today.Year - 98),
        new DateText(DateText.Serial, today.Year - 98),
    ];

    /// <summary>Adds a value; false if none of the formats that read the earlier values reads it.</summary>
    public bool Take(string value)
    {
        if (Count == 0 || value != _last)
        {
            var isPossible = IsPossible && value.Length is >= 5 and <= WrittenDate.MaxLength && value.AsSpan().ContainsAnyInRange('0', '9');
            var formats = isPossible ? FormatsOf(value) : [];
            if (formats.Length == 0)
            {
                _misfits++;
                FirstMisfit ??= value;
                return false;
            }

            _formats = formats;
        }

        if (Count++ == 0)
        {
            _first = value;
        }

        _last = value;
        return true;
    }

    /// <summary>The first and the last date of the file, by one of the <see cref="Readings"/>.</summary>
    public (DateTimeOffset First, DateTimeOffset Last) SpanOf(DateText format)
    {
        return (Read(_first), Read(_last));

        DateTimeOffset Read(string text) => format.TryParse(text, out var date) || format.TryParseEndOfFebruary(text, out date)
            ? date
            : default;
    }

    private DateText[] FormatsOf(string value)
    {
        if (_formats.Where(f => f.TryParseExact(value, out var date) && date.Year >= FirstYear).ToArray() is { Length: > 0 } exact)
        {
            return exact;
        }

        // A time may follow dates that had none.
        var written = WrittenDate.Of(value);
        var timed = Count == 0 ? [] : _all.Where(f => _formats.Any(day => day.Format == f.Day));
        bool Reads(DateText format) => format.TryParse(written, out var date) && date.Year >= FirstYear;
        return _formats.Where(Reads).ToArray() is { Length: > 0 } loose ? loose
            : timed.Where(Reads).ToArray() is { Length: > 0 } longer ? longer
            : [.. _formats.Where(f => f.TryParseEndOfFebruary(value, out _))];
    }
}
