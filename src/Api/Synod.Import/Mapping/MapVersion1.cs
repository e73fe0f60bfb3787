using System.Text;

namespace Synod.Import;

/// <summary>Interprets a mapping of version 1, exactly as earlier programs did.</summary>
internal static class MapVersion1
{
    /// <summary>Reads a mapping.</summary>
    /// <exception cref="FormatException">The mapping is invalid.</exception>
    public static ImportMap Read(MapDocument1 document)
    {
        MapRules.CheckNulls(
            [
                .. document.Accounts, .. document.Rules, .. document.Csv?.Columns ?? [],
                .. (document.Dates ?? []).Values, .. (document.Transaction.Metadata ?? []).Values,
            ]);
        var asset = Asset.Parse(document.Asset);
        var csv = document.Csv ?? new CsvDocument();
        MapRules.CheckMarks(csv.Delimiter, csv.Quote);
        var accounts = new AccountPatterns([.. document.Accounts.Select(AccountPattern.From)]);
        var rules = document.Rules
            .Select(r => (When: ColumnCondition.Exactly(r.When), Debit: Template.Parse(r.Debit), Credit: Template.Parse(r.Credit)))
            .ToArray();
        MapRules.CheckRules(rules.Length);
        accounts.Check(rules.SelectMany(r => new[] { r.Debit, r.Credit }));
        var amount = document.Transaction.Amount;
        return new ImportMap(
            new FileStyle("csv", EncodingOf(csv.Encoding), csv.Delimiter[0], csv.Quote[0], csv.Columns, IsNewestFirst: false),
            IsExact: true,
            [asset],
            null,
            (document.Dates ?? []).ToDictionary(d => d.Key, d => DateOf(d.Key, d.Value)),
            new LineId(MapRules.IdOf(document.Transaction.Id, value => value), [], []),
            new DebitAndCredit(amount.Column, AmountsOf(amount, asset.Scale), accounts, rules),
            null,
            null,
            Template.Parse(document.Transaction.Reference),
            (document.Transaction.Metadata ?? []).ToDictionary(m => m.Key, m => Template.Parse(m.Value)),
            [],
            Ignorable.None,
            accounts);
    }

    private static Encoding EncodingOf(string name) => name switch
    {
        "utf-8" => TextEncodings.Utf8,
        "latin1" => Encoding.Latin1,
        _ => throw new FormatException($"the encoding '{name}' is neither 'utf-8' nor 'latin1'"),
    };

    private static DateText DateOf(string column, DateDocument date)
    {
        var reader = MapRules.DateOf(column, date);
        return reader.HasTime || date.Format == DateText.Serial
            ? throw new FormatException($"'{date.Format}', the format of the dates in '{column}', needs version 2 of the mapping")
            : reader;
    }

    private static DecimalText AmountsOf(AmountDocument1 amount, int scale)
    {
        var marks = amount.Decimal + amount.Thousands;
        if (amount.Decimal.Length != 1 || amount.Thousands.Length > 1 || marks.Distinct().Count() != marks.Length
            || marks.Any(c => char.IsAsciiDigit(c) || c == '-'))
        {
            throw new FormatException("the decimal and thousands separators must be two different single characters");
        }

        return new DecimalText(amount.Decimal[0], amount.Thousands.Length == 0 ? null : amount.Thousands[0], scale);
    }
}
