using System.Globalization;

namespace Synod.Import;

/// <summary>The common properties of all values of a column. A dash is an empty cell.</summary>
internal sealed class ColumnStudy
{
    private const int MaxWords = 50;

    // A number of this many digits without separators is more likely an order number than an amount.
    private const int MinCode = 7;

    private readonly HashSet<string> _words = new(StringComparer.OrdinalIgnoreCase);
    private readonly SortedSet<string> _currencies = new(StringComparer.OrdinalIgnoreCase);
    private readonly SortedSet<string> _notDates = new(StringComparer.Ordinal);
    private readonly HashSet<string> _ofLines = new(StringComparer.OrdinalIgnoreCase) { "n/a", "n.a.", "na", "null", "none" };
    private readonly HashSet<char> _decimalMarks = [];
    private readonly bool _isNamedAsDate;
    private (long First, long Last, bool Follow) _count = (0, 0, true);
    private long _codes;
    private long _pending;

    /// <summary>A study of no values yet.</summary>
    /// <param name="index">The column's place.</param>
    /// <param name="dates">
    /// The formats that dates may have. Dates of bare digits are distinguished from other numbers only by the column's name.
    /// </param>
    public ColumnStudy(int index, string name, IReadOnlyList<DateText> dates)
    {
        Index = index;
        Name = name;
        Says = new ColumnName(name);
        _isNamedAsDate = Says.Is(ColumnRole.Date) || Says.Is(ColumnRole.ValueDate);
        var isText = Says.IsWholly(ColumnRole.Id) || Says.IsWholly(ColumnRole.Reference) || Says.IsWholly(ColumnRole.Text);
        Dates = new DateStudy(_isNamedAsDate ? dates : isText ? [] : [.. dates.Where(format => !DateStudy.IsDigits(format))]);
        IsUnique = Says.IsWholly(ColumnRole.Id);
    }

    public int Index { get; }

    public string Name { get; }

    /// <summary>The roles that the name suggests.</summary>
    public ColumnName Says { get; }

    /// <summary>In how many lines it is not empty.</summary>
    public long Filled { get; private set; }

    public DateStudy Dates { get; }

    /// <summary>
    /// The words in a column of dates that mark rows to leave out. A text with digits may be a date in another format, and a word that
    /// stands for a line's missing date must not hide its amount.
    /// </summary>
    public IReadOnlyCollection<string> NotDates => [.. _notDates.Where(word => !WrittenNumber.IsEmpty(word) && !_ofLines.Contains(word))];

    /// <summary>How many heading rows have their text in this column.</summary>
    public int Headings { get; set; }

    /// <summary>How many values are numbers.</summary>
    public long Numbers { get; private set; }

    /// <summary>How many values begin with a digit and are not numbers, such as an amount with a remark.</summary>
    public long Remarked { get; private set; }

    public long NonZero { get; private set; }

    public long Negative { get; private set; }

    /// <summary>How many numbers have <c>CR</c> beside them, and how many <c>DR</c>.</summary>
    public (long Credits, long Debits) Sides { get; private set; }

    public bool HasDecimals { get; private set; }

    /// <summary>The marks that surely begin decimals.</summary>
    public IReadOnlyCollection<char> DecimalMarks => _decimalMarks;

    /// <summary>True if a number surely has three decimals.</summary>
    public bool HasThreeDecimals { get; private set; }

    /// <summary>A number that can be read in two ways; null for none.</summary>
    public string? Ambiguous { get; private set; }

    /// <summary>The currency codes and signs next to its numbers.</summary>
    public IReadOnlyCollection<string> Currencies => _currencies;

    /// <summary>The values, dashes among them, if there are few; else null.</summary>
    public IReadOnlyCollection<string>? Words => _words.Count <= MaxWords ? _words : null;

    /// <summary>True if nearly all its values are dates, or say that a line is pending.</summary>
    public bool IsDate => Dates.Count > 0 && IsMost(Dates.Count + _pending) && (_isNamedAsDate || Dates.Count * 2 >= Filled);

    /// <summary>True if nearly all its values are numbers, perhaps with remarks.</summary>
    public bool IsNumber => Numbers > 0 && IsMost(Numbers + Remarked) && !IsDate;

    /// <summary>True for numbers that are not named as rates, quantities or serial numbers.</summary>
    public bool IsMoney => IsNumber && !Says.Is(ColumnRole.Measure) && (HasDecimals || !Says.Is(ColumnRole.Number));

    /// <summary>True if its numbers are long, or begin with a zero, and have neither marks nor signs.</summary>
    public bool IsCode => _codes > 0 && _codes * 2 >= Numbers && !HasDecimals && Negative == 0;

    /// <summary>True if it counts the lines from 0 or 1, upwards or downwards.</summary>
    public bool IsRowNumber => Filled > 0 && _count.Follow && Math.Min(_count.First, _count.Last) is 0 or 1;

    /// <summary>True if its name promises ids, and no value came twice.</summary>
    public bool IsUnique { get; private set; }

    /// <summary>Takes the value of any row; true if it is a date.</summary>
    public bool TakeDate(string value)
    {
        var isDate = value.Length > 0 && Dates.IsPossible && Dates.Take(value);
        if (!isDate && value.Length > 0 && _notDates.Count < MaxWords && Dates.IsPossible && !value.AsSpan().ContainsAnyInRange('0', '9'))
        {
            _notDates.Add(value);
            _pending += _isNamedAsDate && StatusWords.IsNotBooked(value) ? 1 : 0;
        }

        return isDate;
    }

    /// <summary>Notes that a line with a number has this value, which may stand for its date.</summary>
    public void TakeBesideNumber(string value)
    {
        if (Dates.IsPossible && _notDates.Contains(value) && !StatusWords.IsNotBooked(value) && !SummaryWords.IsTotal([value]))
        {
            _ofLines.Add(value);
        }
    }

    /// <summary>Adds the value of a line, which is a row that is neither a heading nor a total.</summary>
    /// <param name="seen">The values of all columns so far.</param>
    public void Take(string value, LineIds seen)
    {
        if (value.Length > 0 && _words.Count <= MaxWords)
        {
            _words.Add(value);
        }

        if (WrittenNumber.IsEmpty(value))
        {
            return;
        }

        Filled++;
        IsUnique = IsUnique && seen.Count($"{Index}:{value}") == 1;
        if (WrittenNumber.IsPlain(value, out var digits, out var mark, out _))
        {
            TakePlain(value, digits, mark);
            return;
        }

        // If a column's first values are not numbers, it is not a column of numbers.
        _count.Follow = false;
        if ((Numbers > 0 || Filled <= MaxWords) && WrittenNumber.OfMoney(value) is { } number)
        {
            Take(value, number);
        }
        else if (value is [>= '0' and <= '9', ..] or ['-', >= '0' and <= '9', ..])
        {
            Remarked++;
        }
    }

    /// <summary>The cell of a row; empty where the row is too short.</summary>
    public string In(TableRow row) => Index < row.Fields.Length ? row.Fields[Index] : "";

    /// <summary>The number in a row, to compare columns with; 0 if there is none.</summary>
    public decimal NumberIn(TableRow row)
    {
        var number = WrittenNumber.Of(In(row));
        var mark = number?.DecimalMark ?? (_decimalMarks.Count == 1 ? _decimalMarks.First() : default);
        var digits = string.Concat((number?.Digits ?? "").Where(c => char.IsAsciiDigit(c) || c == mark)).Replace(mark, '.');
        return digits.Length > 20 || !decimal.TryParse(digits, CultureInfo.InvariantCulture, out var value) ? 0
            : (number!.IsNegative ? -value : value) * (decimal)Math.Pow(10, Math.Clamp(number.Exponent ?? 0, -6, 6));
    }

    private static char? Other(char? mark) => mark switch
    {
        '.' => ',',
        ',' => '.',
        _ => null,
    };

    private void TakePlain(string value, long digits, char? mark)
    {
        Count(isZero: digits == 0, isNegative: digits < 0);
        _codes += mark is null && (value.Length >= MinCode || value is ['0', _, ..]) ? 1 : 0;
        _count = (Filled == 1 ? digits : _count.First, digits, _count.Follow && mark is null && (Filled == 1 || IsNext(digits)));
        if (mark is { } sure)
        {
            HasDecimals = true;
            _decimalMarks.Add(sure);
        }
    }

    private bool IsNext(long number) => Math.Abs(number - _count.Last) == 1 && Math.Abs(number - _count.First) == Filled - 1;

    private void Take(string value, WrittenNumber number)
    {
        Count(isZero: !number.Digits.AsSpan().ContainsAnyInRange('1', '9'), number.IsNegative);
        if (number.HasSide)
        {
            Sides = number.IsNegative ? (Sides.Credits, Sides.Debits + 1) : (Sides.Credits + 1, Sides.Debits);
        }

        _codes += value.All(char.IsAsciiDigit) ? 1 : 0;
        HasDecimals |= number.DecimalMark is not null;
        HasThreeDecimals |= number is { DecimalMark: { } mark, Exponent: null }
            && number.Digits.Length - number.Digits.LastIndexOf(mark) == 4;
        Ambiguous ??= number.IsAmbiguous ? value : null;
        if ((number.DecimalMark ?? Other(number.GroupMark)) is { } sure)
        {
            _decimalMarks.Add(sure);
        }

        if (number.Word.Length > 0 && _currencies.Count < MaxWords)
        {
            _currencies.Add(number.Word);
        }
    }

    private void Count(bool isZero, bool isNegative)
    {
        Numbers++;
        NonZero += isZero ? 0 : 1;
        Negative += isNegative && !isZero ? 1 : 0;
    }

    private bool IsMost(long count) => count * 10 >= Filled * 9 || Filled - count <= 2;
}
