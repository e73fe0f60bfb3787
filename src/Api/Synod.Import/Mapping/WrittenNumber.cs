using System.Buffers;
using System.Globalization;
using System.Text;

namespace Synod.Import;

/// <summary>A written number, split into its parts.</summary>
/// <param name="IsNegative">True with a minus sign on either side, or in parentheses.</param>
/// <param name="HasSign">True if it has any sign.</param>
/// <param name="Word">The currency's code or sign beside it; empty for none.</param>
/// <param name="Digits">Its digits, with the marks between them.</param>
/// <param name="Exponent">The power of ten by which it is to be multiplied; null if none is written.</param>
internal sealed record WrittenNumber(bool IsNegative, bool HasSign, string Word, string Digits, int? Exponent)
{
    /// <summary>The characters that may separate digits.</summary>
    public static readonly char[] Marks = ['.', ',', '\'', ' '];

    private const int GroupLength = 3;

    private static readonly SearchValues<char> OfNumbers = SearchValues.Create("0123456789.,' ");

    /// <summary>The mark that begins its decimals, if that is sure.</summary>
    public char? DecimalMark => LastMark is { } mark && StandsOnce(mark) && !IsAmbiguous ? mark : null;

    /// <summary>The point or comma that stands between its thousands, if that is sure.</summary>
    public char? GroupMark => LastMark is { } mark && !StandsOnce(mark) ? mark : null;

    /// <summary>True if its only mark could be either a decimal mark or a thousands separator: <c>2.500</c>.</summary>
    public bool IsAmbiguous => LastMark is not null && Exponent is null && Digits[0] != '0'
        && Digits.IndexOfAny(Marks) is >= 1 and <= GroupLength and var mark
        && mark == Digits.LastIndexOfAny(Marks) && mark == Digits.Length - GroupLength - 1;

    /// <summary>The last point or comma; null for none.</summary>
    public char? LastMark => Digits.LastIndexOfAny(['.', ',']) is >= 0 and var i ? Digits[i] : null;

    /// <summary>
    /// True if the sign is <c>CR</c> or <c>DR</c> beside the number, which says the direction whatever a plain sign means.
    /// </summary>
    public bool HasSide { get; private init; }

    /// <summary>True for an empty cell, which some banks fill with a dash.</summary>
    public static bool IsEmpty(string text) => text is "" or "-" or "--" or "–" or "—" or "/";

    /// <summary>True for up to 18 digits, with perhaps a minus sign before them and a mark before the last one or two.</summary>
    /// <param name="digits">The number without its mark.</param>
    /// <param name="mark">The mark; null for none.</param>
    /// <param name="places">How many digits follow the mark.</param>
    public static bool IsPlain(string text, out long digits, out char? mark, out int places)
    {
        digits = 0;
        mark = null;
        places = 0;
        var from = text is ['-', ..] ? 1 : 0;
        for (var i = from; i < text.Length && text.Length <= 18; i++)
        {
            if (char.IsAsciiDigit(text[i]))
            {
                digits = (digits * 10) + (text[i] - '0');
            }
            else if (text[i] is '.' or ',' && mark is null && i > from && text.Length - i is 2 or 3)
            {
                mark = text[i];
                places = text.Length - i - 1;
            }
            else
            {
                return false;
            }
        }

        if (from == 1)
        {
            digits = -digits;
        }

        return text.Length > from && text.Length <= 18;
    }

    /// <summary>Reads an amount of money: a number, with a currency beside it or nothing; null if the text is not one.</summary>
    public static WrittenNumber? OfMoney(string text) =>
        Of(text) is { } number && (number.Word.Length == 0 || Currencies.IsKnown(number.Word)) ? number : null;

    /// <summary>Reads a number with any word beside it; null if the text is not one.</summary>
    public static WrittenNumber? Of(string text)
    {
        var rest = Plain(text);
        var isNegative = false;
        var signs = 0;
        if (rest is ['(', .., ')'])
        {
            isNegative = true;
            signs = 1;
            rest = rest[1..^1].Trim();
        }

        TakeSign();
        var word = TakeWord(ref rest);
        var hasSide = word.ToUpperInvariant() is "CR" or "DR";
        if (hasSide)
        {
            isNegative = word[0] is 'D' or 'd';
            signs++;
            word = TakeWord(ref rest);
        }

        TakeSign();
        int? exponent = null;
        if (rest.IndexOfAny(['e', 'E']) is > 0 and var e
            && int.TryParse(rest.AsSpan(e + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var power))
        {
            exponent = power;
            rest = rest[..e];
        }

        var isNumber = signs <= 1 && rest.AsSpan().ContainsAnyInRange('0', '9') && !rest.AsSpan().ContainsAnyExcept(OfNumbers);
        return isNumber ? new WrittenNumber(isNegative, signs > 0, word, rest, exponent) { HasSide = hasSide } : null;

        void TakeSign()
        {
            if (rest is ['-' or '+', ..])
            {
                isNegative |= rest[0] == '-';
                signs++;
                rest = rest[1..].TrimStart();
            }
            else if (rest is [.., '-' or '+'])
            {
                isNegative |= rest[^1] == '-';
                signs++;
                rest = rest[..^1].TrimEnd();
            }
        }
    }

    private bool StandsOnce(char mark) => Digits.IndexOf(mark) == Digits.LastIndexOf(mark);

    // Normalises the variants of minus signs, spaces and apostrophes, and drops the invisible marks of writing direction.
    private static string Plain(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return text;
        }

        var plain = new StringBuilder(text.Length);
        foreach (var c in text)
        {
            if (char.GetUnicodeCategory(c) != UnicodeCategory.Format)
            {
                plain.Append(c switch
                {
                    '\u2212' or '\u2013' or '\u2012' or '\uFE63' or '\uFF0D' => '-',
                    '\u2019' or '\u02BC' or '\u00B4' => '\'',
                    _ when char.IsWhiteSpace(c) => ' ',
                    _ => c,
                });
            }
        }

        return plain.ToString().Trim();
    }

    // A currency's code or sign, before the number or after it.
    private static string TakeWord(ref string rest)
    {
        static bool IsOfWord(char c) => char.IsLetter(c) || char.GetUnicodeCategory(c) == UnicodeCategory.CurrencySymbol;
        var before = rest.TakeWhile(IsOfWord).Count();
        if (before > 0)
        {
            // The point after an abbreviation, as in "Rs.500", is not a decimal mark. After a sign, as in "€.50", it is.
            var word = rest[..before];
            rest = rest[before..];
            rest = (char.IsLetter(word[^1]) ? rest.TrimStart('.') : rest).TrimStart();
            return word;
        }

        if (rest is [] or [.., >= '0' and <= '9'])
        {
            return "";
        }

        var number = rest.TrimEnd('.');
        var after = number.Reverse().TakeWhile(IsOfWord).Count();
        if (after == 0)
        {
            return "";
        }

        rest = number[..^after].TrimEnd();
        return number[^after..];
    }
}
