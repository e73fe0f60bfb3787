namespace Synod.Import;

/// <summary>Finds the format of a column's dates: of all that are in use, those that read every date of the file.</summary>
/// <param name="formats">The formats that it begins with.</param>
internal sealed class DateStudy(IReadOnlyList<DateText> formats)
{
    // A column whose first values are not dates has none.
    private const int MaxMisfitsBeforeFirst = 20;

    private static readonly string[] Days =
    [
        "yyyy-MM-dd", "yyyy/M/d", "yyyy.M.d", "yyyyMMdd", "d/M/yyyy", "M/d/yyyy", "d-M-yyyy", "M-d-yyyy", "d.M.yyyy", "d.M.yyyy.",
        "d MMM yyyy", "d-MMM-yyyy", "d/MMM/yyyy", "d MMMM yyyy", "MMM d, yyyy", "MMMM d, yyyy", "MMM d yyyy", "d-MMM-yy", "d MMM yy",
        "d/M/yy", "M/d/yy", "d-M-yy", "M-d-yy", "d.M.yy", "ddMMyyyy", "yyMMdd", "yyyy-M-d", "yyyy.M.d.", "yyyy. M. d.", "yyyy年M月d日",
        "d. M. yyyy", "ddMMMyyyy", "ddMMMyy", "d MMM, yyyy", "yyyy-MMM-d", "MMM-d-yyyy", "ddd, d MMM yyyy", "ddd MMM d yyyy",
        "yyyy:M:d", "d:M:yyyy", "M:d:yyyy", "yyyy_M_d", "yyyy MM dd", "d. MMM yyyy",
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

    /// <summary><c>dmy</c> or <c>mdy</c> if a day past the 12th shows which stands first; else null.</summary>
    public string? Order => FormatOf(null)?.Format switch
    {
        ['d', '/' or '-' or ':', 'M', not 'M', ..] => "dmy",
        ['M', '/' or '-' or ':', ..] => "mdy",
        _ => null,
    };

    /// <summary>True for a format of bare digits.</summary>
    public static bool IsDigits(DateText format) =>
        format.Format is "yyyyMMdd" or "yyyyMMddHHmmss" or "ddMMyyyy" or "yyMMdd" or DateText.Serial;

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

    /// <summary>The first and the last date of the file.</summary>
    /// <param name="order">As for <see cref="FormatOf"/>. Until the whole file is read, its dates may mean something else.</param>
    public (DateTimeOffset First, DateTimeOffset Last) SpanOf(string? order)
    {
        var format = FormatOf(order) ?? _formats[0];
        return (Read(_first), Read(_last));

        DateTimeOffset Read(string text) => format.TryParse(text, out var date) || format.TryParseEndOfFebruary(text, out date)
            ? date
            : default;
    }

    /// <summary>The format; null if the file does not say whether the day or the month stands first.</summary>
    /// <param name="order"><c>dmy</c> or <c>mdy</c>, for a file that is ambiguous; null if the user gave none.</param>
    public DateText? FormatOf(string? order)
    {
        var day = _formats.FirstOrDefault(f => f.Format.StartsWith('d'));
        var month = _formats.FirstOrDefault(f => f.Format is ['M', '/' or '-' or ':', ..]);
        return day is null || month is null ? _formats[0]
            : order == "dmy" ? day
            : order == "mdy" ? month
            : null;
    }

    private DateText[] FormatsOf(string value)
    {
        if (_formats.Where(f => f.TryParseExact(value, out _)).ToArray() is { Length: > 0 } exact)
        {
            return exact;
        }

        // A time may follow dates that had none.
        var written = WrittenDate.Of(value);
        var timed = Count == 0 ? [] : _all.Where(f => _formats.Any(day => day.Format == f.Day));
        return _formats.Where(f => f.TryParse(written, out _)).ToArray() is { Length: > 0 } loose ? loose
            : timed.Where(f => f.TryParse(written, out _)).ToArray() is { Length: > 0 } longer ? longer
            : [.. _formats.Where(f => f.TryParseEndOfFebruary(value, out _))];
    }
}
