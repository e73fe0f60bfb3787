using System.Text;
using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads a change of the chart of accounts from JSON (docs/reference/api/chart.md).</summary>
internal static class ChartInput
{
    private const string RulesRule = "Rules is an array of rules whose text has at most 8,192 bytes";
    private const string PatternRule = "A pattern is a string like \"customers:*:promo\"";

    // More rules or patterns than this make a text that is too long anyway.
    private const int Most = Setting.MaxBytes / 2;

    private static readonly FieldNames Names = new("rules", "revision");
    private static readonly FieldNames RuleNames = new("accounts", "asset", "normalSide", "overdraft", "with");

    public static ChangeChart Read(ref Utf8JsonReader json, InputErrors errors)
    {
        const int Rules = 0;
        var (fields, change) = (new JsonFields(Names, errors), new ChangeChart([], null));
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                change = field == Rules
                    ? change with { Rules = fields.Items(ref json, field, Most, RulesRule, ReadRule) }
                    : change with { Revision = (int?)fields.Whole(ref json, field, 0, int.MaxValue, FieldRules.Revision) };
            }

            fields.Require(Rules, RulesRule);
        }

        return change;
    }

    private static ChartRule ReadRule(ref Utf8JsonReader json, InputErrors errors)
    {
        const int Accounts = 0;
        const int AssetField = 1;
        const int Side = 2;
        const int Limit = 3;
        var (fields, rule, before) = (new JsonFields(RuleNames, errors), new ChartRule(""), errors.Count);
        if (!fields.Enter(ref json))
        {
            return rule;
        }

        while (fields.TryNext(ref json, out var field))
        {
            rule = field switch
            {
                Accounts => rule with { Accounts = Encoding.UTF8.GetString(fields.Text(ref json, field, PatternRule)) },
                AssetField => rule with { Asset = fields.Read<Asset>(ref json, field, Asset.TryParse, FieldRules.Asset) },
                Side => rule with { NormalSide = fields.Read<NormalSide>(ref json, field, FieldRules.TryParseSide, FieldRules.NormalSide) },
                Limit => rule with { Overdraft = fields.Read<Overdraft>(ref json, field, Overdraft.TryParse, FieldRules.Overdraft) },
                _ => rule with { With = fields.Items(ref json, field, Most, "With is an array of patterns", ReadPattern) },
            };
        }

        fields.Require(Accounts, PatternRule);
        if (errors.Count == before && rule.Problem() is { } problem)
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
