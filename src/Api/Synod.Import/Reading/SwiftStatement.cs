using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>
/// Reads the lines of SWIFT MT940 statements and MT942 reports: fields such as <c>:61:</c>, each with its own form, and the line's text
/// in the <c>:86:</c> after it.
/// </summary>
internal static partial class SwiftStatement
{
    /// <summary>The lines of all statements in the file.</summary>
    /// <param name="unread">Gets the other records that have an amount; null if they are not wanted.</param>
    /// <exception cref="FormatException">A statement line lacks its date, its direction or its amount.</exception>
    public static IEnumerable<StatementLine> Read(TextReader file, UnreadRecords? unread)
    {
        var account = "";
        var currency = "";
        var firstDay = "";
        var line = default(StatementLine);
        var texts = new List<string>();
        foreach (var (tag, value) in Fields(file))
        {
            if (tag == "86" && line is not null)
            {
                texts.Add(value);
                continue;
            }

            if (line is not null)
            {
                yield return WithTexts(line, texts);
                line = null;
                texts = [];
            }

            switch (tag)
            {
                case "25" or "25P":
                    account = value.Split('\n')[0];
                    break;
                case "34F" when value.Length >= 3:
                    currency = value[..3];
                    break;
                case "60" or "60F" or "60M" or "62" or "62F" or "62M":
                    var balance = BalanceOf(value, tag[1] == '0' ? Summary.Opening : Summary.Closing);
                    if (balance is { Summary: Summary.Opening, Currency.Length: > 0 })
                    {
                        currency = balance.Currency;
                    }

                    yield return balance with { Account = account, Currency = currency, Period = (firstDay, "") };
                    firstDay = balance.Summary == Summary.Opening ? balance.Date : "";
                    break;
                case "61":
                    line = LineOf(value) with { Account = account, Currency = currency };
                    break;
                case "20" or "21" or "28" or "28C" or "64" or "65" or "86" or "90C" or "90D":
                    // References, available balances, texts and sums move no money.
                    break;
                default:
                    unread?.Add($":{tag}:", OtherAmount().Match(value).Groups["amount"].Value);
                    break;
            }
        }

        if (line is not null)
        {
            yield return WithTexts(line, texts);
        }
    }

    // A malformed balance has no amount, and so checks nothing.
    private static StatementLine BalanceOf(string value, Summary kind)
    {
        var parts = Balance().Match(value).Groups;
        var date = parts["date"].Success && TryDate(parts["date"].Value, out var day) ? day : (DateOnly?)null;
        return new StatementLine
        {
            Summary = kind,
            Currency = parts["currency"].Value,
            Date = date?.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture) ?? "",
            Amount = date is null ? "" : parts["amount"].Value,
            IsDebit = parts["mark"].Value == "D",
        };
    }

    private static StatementLine LineOf(string value)
    {
        // Some programs break lines at a fixed width, even within the amount.
        var match = Line().Match(value) is { Success: true } whole ? whole : Line().Match(string.Concat(value.Split('\n', 2)));
        if (!match.Success || !TryDate(match.Groups["value"].Value, out var valueDate))
        {
            throw new FormatException($"':61:{value.Split('\n')[0]}' is not a valid MT940 statement line");
        }

        // RC takes a credit back, and RD a debit. EC and ED are only expected.
        var reference = match.Groups["bank"].Value is { Length: > 0 } bank ? bank : match.Groups["own"].Value;
        return new StatementLine
        {
            Date = BookedOn(match.Groups["entry"].Value, valueDate).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
            ValueDate = valueDate.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
            Amount = match.Groups["amount"].Value,
            IsDebit = match.Groups["mark"].Value is "D" or "RC" or "ED",
            LeftOut = match.Groups["mark"].Value[0] == 'E' ? "the bank only expects it" : "",
            Id = reference == "NONREF" ? "" : reference,
            References = [match.Groups["own"].Value.Trim()],
            Details = [value[match.Length..]],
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
        if (isRead && isEndOfFebruary)
        {
            date = date.AddDays(-1);
        }

        return isRead;
    }

    // Many banks divide the text into parts: ?20 to ?29 and ?60 to ?63 are the purpose, ?31 an account, ?32 and ?33 a name.
    // Ids depend on the columns, so only the first field makes them, and how it is joined must not change.
    private static StatementLine WithTexts(StatementLine line, List<string> fields)
    {
        var first = fields.FirstOrDefault("");
        var all = string.Join('\n', fields);
        var parts = PartsOf(first);
        if (parts.Length == 0)
        {
            if (OtherMark().IsMatch(all))
            {
                all = OtherMark().Replace(all.Replace("\n", "", StringComparison.Ordinal), "\n");
            }

            return line with { Text = first.Replace('\n', ' '), Details = [.. line.Details, all] };
        }

        var purpose = (fields.Count == 1 ? parts : PartsOf(all)).Where(part => IsPurpose(part.Number)).Select(part => part.Text);
        return line with
        {
            Text = Of(IsPurpose),
            CounterAccount = Of(n => n == 31),
            Name = Of(n => n is 32 or 33),
            Details = [.. line.Details, string.Join('\n', purpose), Of(n => n == 0)],
        };

        string Of(Func<int, bool> isWanted) => string.Concat(parts.Where(part => isWanted(part.Number)).Select(part => part.Text));

        static bool IsPurpose(int number) => number is (>= 20 and <= 29) or (>= 60 and <= 63);
    }

    private static (int Number, string Text)[] PartsOf(string field) =>
    [
        .. Parts().Matches(field.Replace("\n", "", StringComparison.Ordinal))
            .Select(part => (int.Parse(part.Groups[1].Value, null), part.Groups[2].Value)),
    ];

    private static IEnumerable<(string Tag, string Value)> Fields(TextReader file)
    {
        var tag = "";
        var value = new StringBuilder();
        foreach (var text in TextLines(file))
        {
            var field = Tag().Match(text);
            if (field.Success || text is ['-', ..])
            {
                if (tag.Length > 0)
                {
                    yield return (tag, value.ToString());
                }

                // A text that is broken within a time such as 16:25:37 names no account, and one broken before a dash ends no message.
                var isTime = tag == "86" && text is [':', '2', '5', ':', _, _] or [':', '2', '5', ':', _, _, ' ' or '?', ..];
                var continuesText = isTime || (tag == "86" && text is ['-', not '}', ..]);
                if (!continuesText)
                {
                    tag = field.Groups[1].Value;
                }

                value.Clear().Append(continuesText ? text : field.Groups[2].Value);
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

    // Files of German home banking have @@ in place of line breaks.
    private static IEnumerable<string> TextLines(TextReader file)
    {
        while (file.ReadLine() is { } text)
        {
            foreach (var part in text.Contains("@@:", StringComparison.Ordinal) ? text.Split("@@") : [text])
            {
                yield return part;
            }
        }
    }

    // An indented line that could be the rest of a time of day, such as " :15:30", goes on with the text.
    [GeneratedRegex(@"^(?:[ \t]+(?=:(?:25|[68]\d)))?:([0-9]{2}[A-Z]?):(.*)$")]
    private static partial Regex Tag();

    [GeneratedRegex(@"^ *(?<mark>.) ?(?<date>.{6}) ?(?<currency>[A-Za-z]{3})? *(?<amount>-?[\d,.]*)")]
    private static partial Regex Balance();

    // SWIFT writes an amount after a currency or a mark of direction, and always with a decimal mark.
    [GeneratedRegex(@"^ *([A-Z0-9]{0,30}[A-Z])?(?<amount>\d{1,20}[,.]\d*)")]
    private static partial Regex OtherAmount();

    // Banks leave the day of booking blank or give it a year, write a decimal point or no mark, and shorten or omit the type's code.
    [GeneratedRegex(
        @"^ *(?<value>\d{6})(?:(?:\d\d)?(?<entry>\d{4}))? *(?<mark>[RE]?[CD])(?:[A-Z]{3}|[A-Z])? *"
        + @"(?<amount>\d+[,.]\d*|[,.]\d+|\d+(?=[A-Z]))(?![\d,.]|\n\d+[NFS]) *(?:[A-Z][A-Z0-9 ]{0,3})?"
        + @"(?<own>[^\n/]*(?:/(?!/)[^\n/]*)*)(?://(?<bank>[^\n]*))?")]
    private static partial Regex Line();

    [GeneratedRegex(@"\?(\d\d)((?:(?!\?\d\d).)*)")]
    private static partial Regex Parts();

    // Some banks number the parts after another mark: ~20, ^20, <20 or >20.
    [GeneratedRegex(@"[~^<>]\d\d")]
    private static partial Regex OtherMark();
}
