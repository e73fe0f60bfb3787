using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Import;

/// <summary>The version of a mapping, whatever else is in it.</summary>
internal sealed record MapVersion([property: JsonRequired] int Version);

/// <summary>A version 1 mapping as written (docs/reference/import-mapping.md). It is converted to an <see cref="ImportMap"/>.</summary>
internal sealed record MapDocument1(
    [property: JsonRequired] int Version,
    [property: JsonRequired] string Asset,
    CsvDocument? Csv,
    Dictionary<string, DateDocument>? Dates,
    [property: JsonRequired] TransactionDocument1 Transaction,
    [property: JsonRequired] IReadOnlyList<AccountDocument> Accounts,
    [property: JsonRequired] IReadOnlyList<RuleDocument1> Rules);

/// <summary>How the file is written, in version 1.</summary>
internal sealed record CsvDocument(
    string Delimiter = ",", string Quote = "\"", string Encoding = "utf-8", IReadOnlyList<string>? Columns = null);

/// <summary>The transaction that each line becomes, in version 1.</summary>
internal sealed record TransactionDocument1(
    [property: JsonRequired] string Id,
    [property: JsonRequired] AmountDocument1 Amount,
    string Reference = "",
    Dictionary<string, string>? Metadata = null);

/// <summary>Where the amount stands and how it is written, in version 1.</summary>
internal sealed record AmountDocument1([property: JsonRequired] string Column, string Decimal = ".", string Thousands = "");

/// <summary>Which accounts a kind of line debits and credits, in version 1.</summary>
internal sealed record RuleDocument1(
    Dictionary<string, JsonElement>? When,
    [property: JsonRequired] string Debit,
    [property: JsonRequired] string Credit);

/// <summary>A mapping of version 2 as it is written.</summary>
internal sealed record MapDocument2(
    [property: JsonRequired] int Version,
    FileFormatDocument? File,
    [property: JsonRequired] IReadOnlyList<string> Assets,
    string? Currency,
    Dictionary<string, DateDocument>? Dates,
    [property: JsonRequired] TransactionDocument2 Transaction,
    JournalDocument? Journal,
    IReadOnlyList<StatusDocument>? Status,
    IReadOnlyList<JsonElement>? Ignore,
    [property: JsonRequired] IReadOnlyList<AccountDocument> Accounts,
    IReadOnlyList<RuleDocument2>? Rules,
    IReadOnlyList<KindDocument>? Kinds = null,
    IReadOnlyList<string>? Unrelated = null,
    IReadOnlyList<string>? Skip = null,
    bool? Confirmed = null,
    string? AccountAssumedFor = null);

/// <summary>A column that says what kind of line it is, and the effect of its values.</summary>
/// <param name="Booked">The values of lines that are booked as their amount says.</param>
/// <param name="In">The values of lines that are incoming money, whatever their sign.</param>
/// <param name="Out">The values of lines that are outgoing money, whatever their sign.</param>
/// <param name="Open">True if other values are booked as their amount says, and false if they stop the import.</param>
internal sealed record KindDocument(
    [property: JsonRequired] string Column, IReadOnlyList<string>? Booked = null, IReadOnlyList<string>? In = null,
    IReadOnlyList<string>? Out = null, bool Open = false);

/// <summary>How the lines of a journal make entries: by columns that they share, or each by itself against a second account.</summary>
internal sealed record JournalDocument(IReadOnlyList<string>? By = null, string? Against = null);

/// <summary>A column that says whether a line happened, and the words in it that the program does not know.</summary>
internal sealed record StatusDocument(
    [property: JsonRequired] string Column, IReadOnlyList<string>? Booked = null, IReadOnlyList<string>? NotBooked = null);

/// <summary>How the file is written.</summary>
internal sealed record FileFormatDocument(
    string Format = "csv", string? Encoding = null, string Delimiter = "", string Quote = "\"", IReadOnlyList<string>? Columns = null,
    string Order = FileFormatDocument.OldestFirst, IReadOnlyList<string>? Repeat = null, bool JoinExtraCells = false)
{
    public const string OldestFirst = "oldest-first";
    public const string NewestFirst = "newest-first";
}

/// <summary>The transaction that each line becomes.</summary>
internal sealed record TransactionDocument2(
    [property: JsonRequired, JsonPropertyOrder(-2)] string Id,
    [property: JsonRequired] string Account,
    [property: JsonRequired] AmountDocument2 Amount,
    [property: JsonPropertyOrder(-1)] IReadOnlyList<string>? Same = null,
    [property: JsonPropertyOrder(-1)] IReadOnlyList<string>? Texts = null,
    FeeDocument? Fee = null,
    IReadOnlyList<FeeDocument>? Extras = null,
    string? Balance = null,
    bool BalanceIsDebt = false,
    bool CheckFirstLine = false,
    bool CheckEnd = false,
    bool AllowGaps = false,
    string? EffectiveAt = null,
    string Reference = "",
    Dictionary<string, string>? Metadata = null);

/// <summary>The amount's column, its format, and how its direction is given.</summary>
internal sealed record AmountDocument2(
    string? Column = null, DirectionDocument? Direction = null, string? In = null, string? Out = null, string? Positive = null,
    string? Decimal = null, int Decimals = 0, string? Units = null, Dictionary<string, string>? Currencies = null)
{
    /// <summary>The value of <see cref="Units"/> with which 1999 is 19.99 USD.</summary>
    public const string Minor = "minor";

    /// <summary>The columns of its numbers.</summary>
    public IEnumerable<string> Columns() => new[] { Column, In, Out }.OfType<string>();
}

/// <summary>A column that says whether money came in or left, and its words for that.</summary>
internal sealed record DirectionDocument(
    [property: JsonRequired] string Column,
    [property: JsonRequired] IReadOnlyList<string> In,
    [property: JsonRequired] IReadOnlyList<string> Out);

/// <summary>A fee beside the amount: in columns of its own, or the difference between the amount and a net amount.</summary>
internal sealed record FeeDocument(
    [property: JsonRequired] string To, string? Column = null, IReadOnlyList<string>? More = null, string? Net = null,
    bool Negative = false, string? Taken = null, Dictionary<string, string>? Currencies = null, string? Outgoing = null)
{
    /// <summary>The value of <see cref="Taken"/> that refuses lines with a fee.</summary>
    public const string Unknown = "unknown";

    /// <summary>The value of <see cref="Outgoing"/> with which an outgoing line costs its gross amount, fee included.</summary>
    public const string Gross = "gross";

    /// <summary>The columns whose sum is the fee, or the column of the net amount.</summary>
    public IReadOnlyList<string> Columns() => [Net ?? Column!, .. More ?? []];
}

/// <summary>The account on the other side of some lines.</summary>
internal sealed record RuleDocument2(Dictionary<string, JsonElement>? When, string? From, string? To);

/// <summary>How a column writes dates.</summary>
/// <param name="Zones">The offsets that names of time zones stand for, such as <c>+05:30</c> for <c>IST</c>.</param>
internal sealed record DateDocument(
    [property: JsonRequired] string Format, int TwoDigitYearsFrom = 2000, Dictionary<string, string>? Zones = null);

/// <summary>The settings for opening accounts whose ids match a pattern.</summary>
internal sealed record AccountDocument(
    [property: JsonRequired] string Match, string NormalSide = "credit", string Overdraft = "0");

/// <summary>A field that is misspelt, or stands twice, would be a rule that silently does nothing: both are refused.</summary>
[JsonSourceGenerationOptions(
    AllowDuplicateProperties = false,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    ReadCommentHandling = JsonCommentHandling.Skip,
    AllowTrailingCommas = true)]
[JsonSerializable(typeof(MapDocument1))]
[JsonSerializable(typeof(MapDocument2))]
[JsonSerializable(typeof(Dictionary<string, JsonElement>))]
[JsonSerializable(typeof(Dictionary<string, string[]>))]
[JsonSerializable(typeof(Dictionary<string, Dictionary<string, string>>))]
[JsonSerializable(typeof(string))]
internal sealed partial class MapJson : JsonSerializerContext;

/// <summary>Reads the version alone.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, ReadCommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true)]
[JsonSerializable(typeof(MapVersion))]
internal sealed partial class MapVersionJson : JsonSerializerContext;

/// <summary>Writes mappings without the fields that have their defaults.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(MapDocument2))]
internal sealed partial class MapWritingJson : JsonSerializerContext;
