using System.Text;

namespace Synod.Gateway;

/// <summary>The types of field that several tables share.</summary>
internal static class FieldTypes
{
    public static readonly FieldType AnyText = new(JsonKind.String);
    public static readonly FieldType<int?> Revision = Whole(0, int.MaxValue, FieldRules.Revision);
    public static readonly FieldType<Asset> Asset = Parsed<Asset>(Ledger.Asset.TryParse, FieldRules.Asset, Patterns.Asset);

    public static readonly FieldType<Overdraft> Overdraft =
        Parsed<Overdraft>(Ledger.Overdraft.TryParse, FieldRules.Overdraft, Patterns.Overdraft);

    public static readonly FieldType<NormalSide> Side =
        Parsed<NormalSide>(FieldRules.TryParseSide, FieldRules.NormalSide) with { Words = ["credit", "debit"] };

    public static readonly FieldType<bool> Flag =
        new(JsonKind.Boolean, "The value must be true or false", (ref json, ref fields, field, _) => fields.Flag(ref json, field));

    public static readonly FieldType<Metadata> Metadata =
        new(JsonKind.Object, FieldRules.Metadata, (ref json, ref fields, field, _) => fields.Metadata(ref json, field))
        {
            Items = AnyText,
        };

    public static readonly FieldType<Timestamp?> Date =
        new(JsonKind.String, FieldRules.EffectiveAt, (ref json, ref fields, field, body) => fields.Date(ref json, field, body.Dates!))
        {
            Format = Formats.LedgerTime,
        };

    public static FieldType<string> Text(string rule) =>
        new(JsonKind.String, rule, (ref json, ref fields, field, _) => Encoding.UTF8.GetString(fields.Text(ref json, field, rule)));

    public static FieldType<string?> Text(Func<string, bool> isValid, string rule, string? pattern = null) =>
        Parsed<string>((text, out value) => isValid(value = text ?? ""), rule, pattern);

    public static FieldType<T?> Parsed<T>(TextParser<T> parser, string rule, string? pattern = null) =>
        new(JsonKind.String, rule, (ref json, ref fields, field, _) => fields.Read(ref json, field, parser, rule))
        {
            Pattern = pattern,
        };

    public static FieldType<int?> Whole(int min, int max, string rule) =>
        new(JsonKind.Integer, rule, (ref json, ref fields, field, _) => (int?)fields.Whole(ref json, field, min, max, rule))
        {
            Format = "int32",
            Range = (min, max),
        };

    /// <summary>An array. Of too many items it reads one past the most, and leaves the error to the caller.</summary>
    public static FieldType<List<T>> ArrayOf<T>(FieldType items, JsonValueReader<T> read, string rule, int most = int.MaxValue) =>
        new(JsonKind.Array, rule, (ref json, ref fields, field, _) => fields.Items(ref json, field, most, rule, read))
        {
            Items = items,
        };

    /// <summary>An object that a .NET type describes.</summary>
    public static FieldType Model<T>() => new(JsonKind.Object) { Model = typeof(T) };
}
