using System.Text.Json;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>A rule's condition on a column.</summary>
/// <param name="Matches">True for the values that meet it.</param>
internal sealed record ColumnCondition(string Column, Func<string, bool> Matches)
{
    /// <summary>Conditions of version 1: the column has exactly this value, or one of a list.</summary>
    public static IReadOnlyList<ColumnCondition> Exactly(Dictionary<string, JsonElement>? when) =>
        [.. (when ?? []).Select(w => Of(w.Key, Texts(w.Key, w.Value), (value, wanted) => value == wanted))];

    /// <summary>
    /// Conditions of version 2, ignoring case: a value, or one of a list; <c>{"contains": …}</c>, a text or one of a list; <c>{"pattern":
    /// …}</c>, a regular expression.
    /// </summary>
    public static IReadOnlyList<ColumnCondition> Of(Dictionary<string, JsonElement>? when) =>
        [.. (when ?? []).Select(w => Of(w.Key, w.Value))];

    private static ColumnCondition Of(string column, JsonElement wanted)
    {
        if (wanted.ValueKind != JsonValueKind.Object)
        {
            return Of(column, Texts(column, wanted), (value, text) => value.Equals(text, StringComparison.OrdinalIgnoreCase));
        }

        var kinds = wanted.EnumerateObject().ToArray();
        return kinds is [{ Name: "contains" } part]
                ? Of(column, Texts(column, part.Value), (value, text) => value.Contains(text, StringComparison.OrdinalIgnoreCase))
            : kinds is [{ Name: "pattern", Value.ValueKind: JsonValueKind.String } pattern]
                ? new ColumnCondition(column, RegexOf(column, pattern.Value.GetString()!).IsMatch)
            : throw new FormatException($"the condition of '{column}' is neither 'contains' with texts nor 'pattern' with a text");
    }

    private static ColumnCondition Of(string column, string[] texts, Func<string, string, bool> isWanted) => new(column, value =>
    {
        foreach (var text in texts)
        {
            if (isWanted(value, text))
            {
                return true;
            }
        }

        return false;
    });

    // Without backtracking no pattern can hold an import up.
    private static Regex RegexOf(string column, string pattern)
    {
        try
        {
            return new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            throw new FormatException($"the pattern of '{column}' cannot be used: {exception.Message}", exception);
        }
    }

    private static string[] Texts(string column, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => [value.GetString()!],
        JsonValueKind.Array when value.EnumerateArray().All(v => v.ValueKind == JsonValueKind.String) =>
            [.. value.EnumerateArray().Select(v => v.GetString()!)],
        _ => throw new FormatException($"in a rule, '{column}' is neither a string nor a list of strings"),
    };
}

/// <summary>Conditions that must all hold.</summary>
internal static class ColumnConditions
{
    public static bool Match(this IReadOnlyList<ColumnCondition> conditions, LineValues line)
    {
        for (var i = 0; i < conditions.Count; i++)
        {
            if (!conditions[i].Matches(line[conditions[i].Column]))
            {
                return false;
            }
        }

        return true;
    }
}
