using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>
/// Reads the lines of SWIFT MT940 statements: fields such as <c>:61:</c>, each with its own fixed form, and the line's text in the
/// <c>:86:</c> after it.
/// </summary>
internal static partial class SwiftStatement
{
    /// <summary>The lines of all statements in the file.</summary>
    /// <exception cref="FormatException">A statement line has another form than the standard's.</exception>
    public static IEnumerable<StatementLine> Read(TextReader file)
    {
        var (account, currency) = ("", "");
        StatementLine? line = null;
        foreach (var (tag, value) in Fields(file))
        {
            if (tag == "86" && line is not null)
            {
                yield return WithText(line, value);
                line = null;
                continue;
            }

            if (line is not null)
            {
                yield return line;
                line = null;
            }

            switch (tag)
            {
                case "25" or "25P":
                    account = value.Split('\n')[0];
                    break;
                case "60F" or "60M" when value.Length >= 10:
                    currency = value[7..10];
                    break;
                case "62F" when value.Length > 10 && TryDate(value[1..7], out var day):
                    yield return new StatementLine
                    {
                        Summary = Summary.Closing,
                        Account = account,
                        Currency = currency,
                        Date = day.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
                        Amount = value.Split('\n')[0][10..],
                        IsDebit = value[0] == 'D',
                    };
                    break;
                case "61":
                    line = LineOf(value) with { Account = account, Currency = currency };
                    break;
            }
        }

        if (line is not null)
        {
            yield return line;
        }
    }

    private static StatementLine LineOf(string value)
    {
        var match = Line().Match(value);
        if (!match.Success || !TryDate(match.Groups["value"].Value, out var valueDate))
        {
            throw new FormatException($"':61:{value.Split('\n')[0]}' is no line of an MT940 statement");
        }

        // RC takes a credit back, and RD a debit.
        var reference = match.Groups["bank"].Value is { Length: > 0 } bank ? bank : match.Groups["own"].Value;
        return new StatementLine
        {
            Date = BookedOn(match.Groups["entry"].Value, valueDate).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
            ValueDate = valueDate.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
            Amount = match.Groups["amount"].Value,
            IsDebit = match.Groups["mark"].Value is "D" or "RC",
            Id = reference == "NONREF" ? "" : reference,
        };
    }

    // The day of booking has no year: it is the one nearest to the value date.
    private static DateOnly BookedOn(string monthAndDay, DateOnly valueDate) => Enumerable.Range(valueDate.Year - 1, 3)
        .Select(year => DateOnly.TryParseExact($"{year:0000}{monthAndDay}", "yyyyMMdd", CultureInfo.InvariantCulture, 0, out var day)
            ? day
            : (DateOnly?)null)
        .OfType<DateOnly>()
        .OrderBy(day => Math.Abs(day.DayNumber - valueDate.DayNumber))
        .FirstOrDefault(valueDate);

    // Banks that count 30 days in each month have a 30 February.
    private static bool TryDate(string text, out DateOnly date)
    {
        var isEndOfFebruary = text[2..] is "0229" or "0230";
        var isRead = DateOnly.TryParseExact(
            "20" + (isEndOfFebruary ? text[..2] + "0301" : text), "yyyyMMdd", CultureInfo.InvariantCulture, DateTimeStyles.None, out date);
        date = isRead && isEndOfFebruary ? date.AddDays(-1) : date;
        return isRead;
    }

    // Many banks divide the text into parts: ?20 to ?29 and ?60 to ?63 are the purpose, ?31 an account, ?32 and ?33 a name.
    private static StatementLine WithText(StatementLine line, string value)
    {
        var text = value.Replace("\n", "", StringComparison.Ordinal);
        if (!Parts().IsMatch(text))
        {
            return line with { Text = value.Replace('\n', ' ') };
        }

        string Of(Func<int, bool> isWanted) =>
            string.Concat(Parts().Matches(text).Where(m => isWanted(int.Parse(m.Groups[1].Value, null))).Select(m => m.Groups[2].Value));
        return line with
        {
            Text = Of(n => n is (>= 20 and <= 29) or (>= 60 and <= 63)),
            CounterAccount = Of(n => n == 31),
            Name = Of(n => n is 32 or 33),
        };
    }

    private static IEnumerable<(string Tag, string Value)> Fields(TextReader file)
    {
        var tag = "";
        var value = new StringBuilder();
        while (file.ReadLine() is { } text)
        {
            var field = Tag().Match(text);
            if (field.Success || text is ['-', ..])
            {
                if (tag.Length > 0)
                {
                    yield return (tag, value.ToString());
                }

                tag = field.Groups[1].Value;
                value.Clear().Append(field.Groups[2].Value);
            }
            else if (tag.Length > 0)
            {
                value.Append('\n').Append(text);
            }
        }

        if (tag.Length > 0)
        {
            yield return (tag, value.ToString());
        }
    }

    [GeneratedRegex("^:([0-9]{2}[A-Z]?):(.*)$")]
    private static partial Regex Tag();

    [GeneratedRegex(
        @"^(?<value>\d{6})(?<entry>\d{4})?(?<mark>RC|RD|C|D)[A-Z]?(?<amount>\d+,\d*)[A-Z][A-Z0-9]{3}"
        + @"(?<own>[^\n/]*(?:/(?!/)[^\n/]*)*)(?://(?<bank>[^\n]*))?")]
    private static partial Regex Line();

    [GeneratedRegex(@"\?(\d\d)((?:(?!\?\d\d).)*)")]
    private static partial Regex Parts();
}
