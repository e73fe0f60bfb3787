using System.Text;
using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads a change of the chart of accounts from JSON (docs/reference/api/chart.md).</summary>
internal static class ChartInput
{
    private const string RulesRule = "The rules must be an array of at most 8,192 bytes of text";
    private const string PatternRule = "A pattern must be a string like \"customers:*:promo\"";

    // More rules or patterns than this make a text that is too long anyway.
    private const int MaxItems = Setting.MaxBytes / 2;

    public static readonly FieldTable<ChangeChart> Change = new FieldTable<ChangeChart>("A chart of accounts.")
        .Required("rules", FieldTypes.ArrayOf(FieldTypes.Model<ChartRule>(), ReadRule, RulesRule, MaxItems),
            (change, rules) => change with { Rules = rules },
            "The first rule that matches an account applies. Without rules, everything is allowed.")
        .Optional("revision", FieldTypes.Revision, (change, revision) => change with { Revision = revision },
            "The revision that the client has read: if the chart was changed since, this is refused.");

    // Responses have rules too, so their model describes them.
    private static readonly FieldTable<ChartRule> Rule = new FieldTable<ChartRule>()
        .Required("accounts", FieldTypes.Text(PatternRule), (rule, pattern) => rule with { Accounts = pattern })
        .Optional("asset", FieldTypes.Asset, (rule, asset) => rule with { Asset = asset })
        .Optional("normalSide", FieldTypes.Side, (rule, side) => rule with { NormalSide = side })
        .Optional("overdraft", FieldTypes.Overdraft, (rule, limit) => rule with { Overdraft = limit })
        .Optional("with", FieldTypes.ArrayOf(FieldTypes.AnyText, ReadPattern, "'with' must be an array of patterns", MaxItems),
            (rule, patterns) => rule with { With = patterns })
        .Optional("debitLimits", LimitInput.Limits, (rule, limits) => rule with { DebitLimits = limits });

    public static ChangeChart Read(ref Utf8JsonReader json, InputErrors errors) => Change.Read(ref json, errors, new([], null));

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

    private static string ReadPattern(ref Utf8JsonReader json, InputErrors errors)
    {
        if (json.TokenType == JsonTokenType.String)
        {
            return StrictJson.TryGetText(ref json, errors, "This string", out var text) ? Encoding.UTF8.GetString(text) : "";
        }

        errors.Add($"{PatternRule}, not {StrictJson.KindOf(in json)}.");
        json.Skip();
        return "";
    }
}
