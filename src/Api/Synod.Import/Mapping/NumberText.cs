using System.Globalization;
using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Reads amounts as people, banks and spreadsheets write them: <c>-1,234.50</c>, <c>1 234,50-</c>, <c>(1'234.50)</c>, <c>€ .50</c>,
/// <c>1.2345E+3</c>. Digits are moved and never rounded. An ambiguous number is refused: <c>2.500</c> is two and a half thousand to some,
/// and 2.50 to others.
/// </summary>
/// <param name="decimalMark">The decimal mark; null to infer it from each number.</param>
/// <param name="decimals">How many decimals the file writes, if more than the asset has.</param>
/// <param name="isMinor">True if the file writes minor units, such as cents.</param>
internal sealed class NumberText(char? decimalMark, int decimals, bool isMinor = false)
{
    // From 12 digits on, spreadsheets show an exponent and leave out digits that the number has.
    private const int MaxExponent = 10;
    private const int GroupLength = 3;

    private static readonly BigInteger Max = UInt128.MaxValue;

    /// <summary>
    /// Reads a number as minor units; false, with the reason, if it is not a number or cannot be read in exactly one way.
    /// </summary>
    public bool TryRead(string text, Asset asset, out BigInteger minor, out string problem)
    {
        problem = "";
        var scale = isMinor ? 0 : asset.Scale;
        if (TryReadPlain(text, scale, out minor))
        {
            return true;
        }

        var number = text.Length == 0 ? null : WrittenNumber.Of(text);
        problem = text.Length == 0 ? "it is empty"
            : number is null ? $"'{text}' is not a number such as {Example(scale)}"
            : number.Word.Length > 0 && !Currencies.IsWrittenAs(asset, number.Word)
                ? $"'{text}' is not in the currency {Currencies.CodeOf(asset)}"
            : ProblemOf(number, scale) is { } why ? $"'{text}' {why}"
            : "";
        if (problem.Length > 0)
        {
            return false;
        }

        var (whole, fraction) = Split(number!);
        var shift = scale + (number!.Exponent ?? 0) - fraction.Length;
        if (shift < 0)
        {
            problem = $"'{text}' has more decimals than {asset}";
            return false;
        }

        minor = BigInteger.Parse("0" + whole + fraction, NumberStyles.None, CultureInfo.InvariantCulture) * BigInteger.Pow(10, shift);
        if (number.IsNegative)
        {
            minor = -minor;
        }

        problem = BigInteger.Abs(minor) > Max ? $"'{text}' is over 2^128 - 1 minor units" : "";
        return problem.Length == 0;
    }

    /// <summary>Reads the number in a column of a line; the reason names the column.</summary>
    public bool TryRead(LineValues line, string column, Asset asset, out BigInteger minor, out string problem)
    {
        var isRead = TryRead(line[column], asset, out minor, out problem);
        problem = isRead ? "" : $"{column}: {problem}";
        return isRead;
    }

    // Nearly all amounts are digits with a minus sign and one or two decimals at most, which can be read in one way only.
    private bool TryReadPlain(string text, int scale, out BigInteger minor)
    {
        minor = BigInteger.Zero;
        if (!WrittenNumber.IsPlain(text, out var digits, out var mark, out var places) || places > scale
            || (mark is not null && decimalMark is not null && mark != decimalMark))
        {
            return false;
        }

        minor = places == scale ? digits : digits * BigInteger.Pow(10, scale - places);
        return BigInteger.Abs(minor) <= Max;
    }

    private string Example(int scale)
    {
        var (mark, group) = decimalMark == ',' ? (',', '.') : ('.', ',');
        return scale == 0 ? $"1{group}234" : $"1{group}234{mark}{new string('0', scale - 1)}5";
    }

    private string? ProblemOf(WrittenNumber number, int scale)
    {
        // Even 20.00 is refused: the file may have changed to major units.
        if (isMinor && number is { DecimalMark: not null, Exponent: null })
        {
            return "has decimals, but the mapping's 'units' are minor units";
        }

        var mark = number.LastMark;
        return number.Exponent is > MaxExponent or < -MaxExponent
                ? "was shortened by a spreadsheet: its last digits are not in the file"
            : number.IsAmbiguous && decimalMark is null && scale > 0
                ? "can be read in two ways, with a decimal or a thousands separator: set 'decimal' in the mapping"
            : number.IsAmbiguous && decimalMark == mark && Math.Max(scale, decimals) < GroupLength
                ? "can be read in two ways, with a decimal or a thousands separator: "
                    + $"if '{mark}' marks decimals, set \"decimals\": 3 in the mapping"
            : number.DecimalMark is not null && decimalMark is not null && decimalMark != mark
                ? $"has the decimal mark '{mark}', but the mapping has '{decimalMark}'"
            : number.GroupMark is not null && decimalMark == mark
                ? $"has the decimal mark '{mark}' more than once"
            : !AreGroups(Split(number, keepMarks: true).Whole) || !Split(number).Fraction.All(char.IsAsciiDigit)
                ? "has thousands separators that are not between groups of three digits"
            : null;
    }

    // Without the zeros at the end of the decimals.
    private (string Whole, string Fraction) Split(WrittenNumber number, bool keepMarks = false)
    {
        var hasDecimals = number.DecimalMark is not null || (number.IsAmbiguous && decimalMark == number.LastMark);
        var end = hasDecimals ? number.Digits.LastIndexOf(number.LastMark!.Value) : number.Digits.Length;
        var whole = number.Digits[..end];
        var fraction = hasDecimals ? number.Digits[(end + 1)..].TrimEnd('0') : "";
        return (keepMarks ? whole : string.Concat(whole.Split(WrittenNumber.Marks)), fraction);
    }

    // Requires one kind of separator, and three digits in each group but the first. Indian grouping has two in the middle groups.
    private static bool AreGroups(string whole)
    {
        var groups = whole.Split(WrittenNumber.Marks);
        bool Has(int middle) =>
            groups[0].Length >= 1 && groups[0].Length <= middle && groups[^1].Length == GroupLength
            && groups[1..^1].All(g => g.Length == middle);
        return groups.Length == 1
            || (whole.Where(c => !char.IsAsciiDigit(c)).Distinct().Count() == 1
                && (Has(GroupLength) || (whole.Contains(',', StringComparison.Ordinal) && Has(2))));
    }
}
