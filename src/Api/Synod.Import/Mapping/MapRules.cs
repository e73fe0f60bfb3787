using System.Globalization;

namespace Synod.Import;

/// <summary>The rules for mappings of both versions.</summary>
internal static class MapRules
{
    // The JSON reader checks the fields of objects for nulls, but not the items of lists and dictionaries.
    public static void CheckNulls(IEnumerable<object?> items)
    {
        if (items.Contains(null))
        {
            throw new FormatException("the mapping has a null among its columns, dates, metadata, accounts or rules");
        }
    }

    public static void CheckMarks(string delimiter, string quote)
    {
        if (delimiter.Length != 1 || quote.Length != 1 || !CsvStyle.AreMarks(delimiter[0], quote[0]))
        {
            throw new FormatException("the delimiter and the quote must be two different characters, each printable ASCII or a tab");
        }
    }

    public static void CheckRules(int count)
    {
        if (count == 0)
        {
            throw new FormatException("the mapping needs at least one rule");
        }
    }

    /// <summary>The ids' template. Without a column it would give every line the same id.</summary>
    public static Template IdOf(string text, Func<string, string> encode)
    {
        var id = Template.Parse(text, encode);
        return id.Literal is null
            ? id
            : throw new FormatException("the transaction's 'id' must use a column, or all lines would have the same id");
    }

    /// <summary>
    /// A reader of dates. A format that cannot read what it wrote (a month written as minutes, say) would misread every line.
    /// </summary>
    public static DateText DateOf(string column, DateDocument date)
    {
        if (date.TwoDigitYearsFrom is < 1 or > 9_900)
        {
            throw new FormatException("'twoDigitYearsFrom' must be a year from 1 to 9900");
        }

        var reader = new DateText(date.Format, date.TwoDigitYearsFrom)
        {
            Zones = date.Zones?.ToDictionary(zone => zone.Key, zone => WrittenDate.FindOffset(zone.Value)
                ?? throw new FormatException($"the zone '{zone.Key}' needs an offset such as +05:30")),
        };
        if (date.Format == DateText.Serial)
        {
            return reader;
        }

        var probe = new DateTimeOffset(Math.Clamp(date.TwoDigitYearsFrom + 9, 1, 9_998), 12, 31, 0, 0, 0, TimeSpan.Zero);
        string written;
        try
        {
            written = probe.ToString(date.Format, CultureInfo.InvariantCulture);
        }
        catch (FormatException exception)
        {
            throw new FormatException($"'{date.Format}', the format of the dates in '{column}', is not a valid date format", exception);
        }

        return reader.TryParse(written, out var read) && read == probe
            ? reader
            : throw new FormatException($"'{date.Format}', the format of the dates in '{column}', must include the year, month and day");
    }
}
