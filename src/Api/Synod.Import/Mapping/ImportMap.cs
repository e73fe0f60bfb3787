using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Synod.Import;

/// <summary>
/// A parsed and validated mapping. <see cref="RowMapper"/> checks whether the data has its columns.
/// </summary>
/// <param name="File">How the file is written.</param>
/// <param name="IsExact">True for version 1: the header is the first line, names match to the letter, and each line is a row.</param>
/// <param name="Assets">The assets that lines may be of.</param>
/// <param name="Currency">The column that says which of them; null if there is one asset, and no such column.</param>
/// <param name="Dates">The columns that are dates.</param>
/// <param name="Id">The transactions' ids.</param>
/// <param name="Transfers">How a line's transfers are made.</param>
/// <param name="Balance">The column with the balance after the line; null for none.</param>
/// <param name="EffectiveAt">The column with a line's effective date; null to use the time of recording.</param>
/// <param name="Reference">The transactions' reference.</param>
/// <param name="Metadata">The transactions' metadata.</param>
/// <param name="Ignored">Lines to leave out.</param>
/// <param name="Ignores">Kinds of lines to leave out, too.</param>
/// <param name="Accounts">How accounts are opened.</param>
internal sealed record ImportMap(
    FileStyle File,
    bool IsExact,
    IReadOnlyList<Asset> Assets,
    string? Currency,
    IReadOnlyDictionary<string, DateText> Dates,
    LineId Id,
    ILineTransfers Transfers,
    string? Balance,
    string? EffectiveAt,
    Template Reference,
    IReadOnlyDictionary<string, Template> Metadata,
    IReadOnlyList<IReadOnlyList<ColumnCondition>> Ignored,
    Ignorable Ignores,
    AccountPatterns Accounts)
{
    /// <summary>The columns that say whether a line happened.</summary>
    public IReadOnlyList<StatusColumn> Status { get; init; } = [];

    /// <summary>How balances are written.</summary>
    public NumberText Numbers { get; init; } = new(null, 0);

    /// <summary>True if a table's balances are a debt, which rises when money goes out.</summary>
    public bool BalanceIsDebt { get; init; }

    /// <summary>True if a first line that may only carry the balance over stops the import.</summary>
    public bool ChecksFirstLine { get; init; }

    /// <summary>True if lines that do not reach a figure above the table are a gap.</summary>
    public bool ChecksEnd { get; init; }

    /// <summary>The columns of amounts whose currency is not in <see cref="Currency"/>, each with the column that has it.</summary>
    public IReadOnlyDictionary<string, string> AmountCurrencies { get; init; } = new Dictionary<string, string>();

    /// <summary>The id of the file that the mapping was suggested for, if nobody named that file's account; else null.</summary>
    public string? AccountAssumedFor { get; init; }

    /// <summary>True if a balance that does not follow from the amounts is a warning, and false if it stops the import.</summary>
    public bool AllowsGaps { get; init; }

    /// <summary>The columns whose amounts move no money; null if all columns that the mapping does not use count as such.</summary>
    public IReadOnlyList<string>? Unrelated { get; init; }

    /// <summary>The names of the tables, sheets and kinds of records that are left out on purpose.</summary>
    public IReadOnlyList<string> Skipped { get; init; } = [];

    /// <summary>
    /// True once figures have proved a suggested mapping, or a person has confirmed it, and false until then. Null counts as confirmed: a
    /// person wrote the mapping, or has it in use.
    /// </summary>
    public bool? IsConfirmed { get; init; }

    /// <summary>How the lines of a journal make entries; null for a statement.</summary>
    public JournalDocument? Journal { get; init; }

    /// <summary>True if the import adds the file's id to the metadata; false if the mapping sets that key itself.</summary>
    public bool MarksFile => !Metadata.ContainsKey(ImportedLine.FileKey);

    /// <summary>The column with the day on which the bank posted a line, if <see cref="EffectiveAt"/> is another day; else null.</summary>
    public string? FindPostingDay() =>
        Dates.Keys.Where(name => new ColumnName(name).IsPostingDay || (name == "date" && File.Format is not ("csv" or "xlsx"))).ToArray()
            is [var first, ..] all && !all.Contains(EffectiveAt) ? first : null;

    /// <summary>Every column that the mapping refers to.</summary>
    public IEnumerable<string> Columns => Dates.Keys
        .Concat(Transfers.Columns)
        .Concat(Id.Columns)
        .Concat(Reference.Columns)
        .Concat(Metadata.Values.SelectMany(t => t.Columns))
        .Concat(Ignored.SelectMany(i => i.Select(c => c.Column)))
        .Concat(Status.Select(status => status.Column))
        .Concat(Journal?.By ?? [])
        .Concat(File.Repeat)
        .Concat(AmountCurrencies.Values)
        .Concat(new[] { Currency, Balance, EffectiveAt }.OfType<string>())
        .Distinct();

    /// <summary>Gives a table's balance the sign of the lines, so a debt is negative. <c>CR</c> and <c>DR</c> do that already.</summary>
    /// <param name="balance">The number in a cell.</param>
    /// <param name="cell">The cell's text.</param>
    public BigInteger SignedLikeLines(BigInteger balance, string cell) =>
        BalanceIsDebt && WrittenNumber.Of(cell) is not { HasSide: true } ? -balance : balance;

    /// <summary>Reads a mapping file's text.</summary>
    /// <exception cref="FormatException">The mapping is invalid: the message says why, and where.</exception>
    public static ImportMap Parse(string json) => Read(json, MapVersionJson.Default.MapVersion).Version switch
    {
        1 => MapVersion1.Read(Read(json, MapJson.Default.MapDocument1)),
        2 => MapVersion2.Read(Read(json, MapJson.Default.MapDocument2)),
        var other => throw new FormatException($"the mapping has version {other}; this program reads versions 1 and 2"),
    };

    private static T Read<T>(string json, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw new FormatException("the mapping is null instead of a JSON object");
        }
        catch (JsonException exception)
        {
            var place = exception.Message.Contains(exception.Path ?? "", StringComparison.Ordinal) ? "" : $" Path: {exception.Path}.";
            throw new FormatException(exception.Message + place, exception);
        }
    }
}

/// <summary>The kinds of lines that <c>ignore</c> names by a word.</summary>
[Flags]
internal enum Ignorable
{
    None = 0,

    /// <summary>Lines that move nothing.</summary>
    Zero = 1,

    /// <summary>Rows without a date that have no amount, or a total.</summary>
    Headings = 2,

    /// <summary>Rows that state an opening or closing balance, or the turnover.</summary>
    Balances = 4,
}
