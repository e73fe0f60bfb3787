using System.Text;
using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads a change of the chart of accounts from JSON (docs/reference/api/chart.md).</summary>
internal static class ChartInput
{
    private const string RulesRule = "The rules must be an array of at most 8,192 bytes of text";
    private const string PatternRule = "A pattern must be a string like \"customers:*:promo\"";
    private const string VersionRule = "The version must be a whole number, 0 or greater";
    private const string FingerprintRule = "A fingerprint must be a string of 32 hex digits";
    private const string ReplacesRule = "'replaces' must be an array of at most 100 fingerprints";

    // More rules or patterns than this make a text that is too long anyway.
    private const int MaxItems = Setting.MaxBytes / 2;

    public static readonly FieldTable<ChangeChart> Change = new FieldTable<ChangeChart>("A chart of accounts.")
        .Required("rules", FieldTypes.ArrayOf(FieldTypes.Model<ChartRule>(), ReadRule, RulesRule, MaxItems),
            (change, rules) => change with { Rules = rules },
            "The first rule that matches an account applies. Without rules, everything is allowed.")
        .Optional("revision", FieldTypes.Revision, (change, revision) => change with { Revision = revision },
            "The revision that the client has read: if the chart was changed since, this is refused.")
        .Add(
            new("declare", FieldTypes.Model<ChartDeclaration>(), "The declaration to record with the chart. The .NET client sends it."),
            (change, ref json, ref fields, at, _) => change with { Declaration = ReadDeclaration(ref json, ref fields, at) })
        .Optional("release", FieldTypes.Flag, (change, flag) => change with { Releases = flag },
            "True to remove the recorded declaration, when no application declares the chart any longer.");

    private static readonly FieldTable<ChartDeclaration> Declaration = new FieldTable<ChartDeclaration>()
        .Required("version", FieldTypes.Whole(0, int.MaxValue, VersionRule), (one, version) => one with { Version = version ?? 0 })
        .Required("fingerprint", FieldTypes.Text(FingerprintRule), (one, text) => one with { Fingerprint = text })
        .Optional("allowsEdits", FieldTypes.Flag, (one, flag) => one with { AllowsEdits = flag })
        .Optional("replaces", FieldTypes.ArrayOf(FieldTypes.AnyText, ReadFingerprint, ReplacesRule, ChartDeclaration.MaxReplaced),
            (one, fingerprints) => one with { Replaces = fingerprints });

    // Responses have rules too, so their model describes them.
    private static readonly FieldTable<ChartRule> Rule = new FieldTable<ChartRule>()
        .Required("accounts", FieldTypes.Text(PatternRule), (rule, pattern) => rule with { Accounts = pattern })
        .Optional("asset", FieldTypes.Asset, (rule, asset) => rule with { Asset = asset })
        .Optional("normalSide", FieldTypes.Side, (rule, side) => rule with { NormalSide = side })
        .Optional("overdraft", FieldTypes.Overdraft, (rule, limit) => rule with { Overdraft = limit })
        .Optional("with", FieldTypes.ArrayOf(FieldTypes.AnyText, ReadPattern, "'with' must be an array of patterns", MaxItems),
            (rule, patterns) => rule with { With = patterns })
        .Optional("debitLimits", LimitInput.Limits, (rule, limits) => rule with { DebitLimits = limits });

    public static ChangeChart Read(ref Utf8JsonReader json, InputErrors errors)
    {
        var change = new ChangeChart([], null);
        if (Change.TryRead(ref json, errors, ref change, out var fields) && change is { Releases: true, Declaration: not null })
        {
            fields.Refuse("release", "Give declare or release, but not both.");
        }

        return change;
    }

    private static ChartDeclaration ReadDeclaration(ref Utf8JsonReader json, ref JsonFields fields, int field)
    {
        using var place = fields.At(field);
        var before = fields.Errors.Count;
        var declaration = Declaration.Read(ref json, fields.Errors, new(0, ""));
        if (fields.Errors.Count == before && declaration.Problem() is { } problem)
        {
            fields.Errors.Add(problem);
        }

        return declaration;
    }

    private static ChartRule ReadRule(ref Utf8JsonReader json, InputErrors errors)
    {
        var rule = new ChartRule("");
        var before = errors.Count;
        if (Rule.TryRead(ref json, errors, ref rule, out _) && errors.Count == before && rule.Problem() is { } problem)
        {
            errors.Add(problem);
        }

        return rule;
    }

    private static string ReadPattern(ref Utf8JsonReader json, InputErrors errors) => ReadText(ref json, errors, PatternRule);

    private static string ReadFingerprint(ref Utf8JsonReader json, InputErrors errors) => ReadText(ref json, errors, FingerprintRule);

    private static string ReadText(ref Utf8JsonReader json, InputErrors errors, string rule)
    {
        if (json.TokenType == JsonTokenType.String)
        {
            return StrictJson.TryGetText(ref json, errors, "This string", out var text) ? Encoding.UTF8.GetString(text) : "";
        }

        errors.Add($"{rule}, not {StrictJson.KindOf(in json)}.");
        json.Skip();
        return "";
    }
}
