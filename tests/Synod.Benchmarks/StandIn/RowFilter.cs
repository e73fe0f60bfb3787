using System.Text.RegularExpressions;

namespace Synod.Benchmarks.StandIn;

/// <summary>The <c>$filter</c> of a query: comparisons with strings, joined by <c>and</c>, <c>or</c> and parentheses.</summary>
internal abstract partial record RowFilter
{
    /// <summary>No matching row has a smaller partition key.</summary>
    public virtual string LeastPartition => "";

    /// <exception cref="NotSupportedException">The filter has other syntax.</exception>
    public static RowFilter Parse(string? text)
    {
        if (string.IsNullOrEmpty(text))
        {
            return new All([]);
        }

        var tokens = new Queue<string>(Token().Matches(text).Select(token => token.Value));
        var filter = ParseAny(tokens);
        return tokens.Count == 0 ? filter : throw new NotSupportedException($"The filter has an unexpected '{tokens.Peek()}'.");
    }

    /// <summary>The value of a string literal, such as <c>'it''s'</c>.</summary>
    public static string Unquote(string literal) => literal is ['\'', .. var text, '\'']
        ? text.Replace("''", "'", StringComparison.Ordinal)
        : throw new NotSupportedException($"{literal} is not a string.");

    /// <param name="property">Returns the value of a property, or null if the row lacks it.</param>
    public abstract bool Matches(Func<string, string?> property);

    /// <summary>True if no row of this partition or a later one can match.</summary>
    public virtual bool EndsBefore(string partition) => false;

    private static RowFilter ParseAny(Queue<string> tokens)
    {
        var parts = ParseSeries(tokens, "or", ParseAll);
        return parts is [var only] ? only : new Any(parts);
    }

    private static RowFilter ParseAll(Queue<string> tokens) => new All(ParseSeries(tokens, "and", ParseTerm));

    private static List<RowFilter> ParseSeries(Queue<string> tokens, string separator, Func<Queue<string>, RowFilter> parsePart)
    {
        List<RowFilter> parts = [parsePart(tokens)];
        while (tokens.TryPeek(out var next) && next == separator)
        {
            tokens.Dequeue();
            parts.Add(parsePart(tokens));
        }

        return parts;
    }

    private static RowFilter ParseTerm(Queue<string> tokens)
    {
        var first = tokens.Dequeue();
        if (first != "(")
        {
            return new Comparison(first, tokens.Dequeue(), Unquote(tokens.Dequeue()));
        }

        var inner = ParseAny(tokens);
        return tokens.Dequeue() == ")" ? inner : throw new NotSupportedException("The filter lacks a closing parenthesis.");
    }

    [GeneratedRegex(@"'([^']|'')*'|[()]|[^\s()]+")]
    private static partial Regex Token();

    private sealed record All(List<RowFilter> Parts) : RowFilter
    {
        public override string LeastPartition => Parts.Select(part => part.LeastPartition).Max(StringComparer.Ordinal) ?? "";

        public override bool Matches(Func<string, string?> property) => Parts.TrueForAll(part => part.Matches(property));

        public override bool EndsBefore(string partition) => Parts.Exists(part => part.EndsBefore(partition));
    }

    private sealed record Any(List<RowFilter> Parts) : RowFilter
    {
        public override bool Matches(Func<string, string?> property) => Parts.Exists(part => part.Matches(property));
    }

    private sealed record Comparison(string Name, string Operator, string Value) : RowFilter
    {
        public override string LeastPartition => Name == "PartitionKey" && Operator is "eq" or "ge" or "gt" ? Value : "";

        public override bool Matches(Func<string, string?> property)
        {
            if (property(Name) is not { } found)
            {
                return false;
            }

            var order = string.CompareOrdinal(found, Value);
            return Operator switch
            {
                "eq" => order == 0,
                "ne" => order != 0,
                "lt" => order < 0,
                "le" => order <= 0,
                "gt" => order > 0,
                "ge" => order >= 0,
                _ => throw new NotSupportedException($"The filter has the unknown operator '{Operator}'."),
            };
        }

        public override bool EndsBefore(string partition) =>
            Name == "PartitionKey" && Operator is "eq" or "le" or "lt" && string.CompareOrdinal(partition, Value) > 0;
    }
}
