using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>One pattern for ids of accounts, written as in a chart: <see cref="ChartRule.Accounts"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class IdPattern
{
    /// <summary>The syntax, for messages.</summary>
    public const string Rule = "A pattern is an account id in which whole parts between colons may be *, such as *:promo";

    private readonly AccountPatterns _patterns;

    private IdPattern(string pattern) => _patterns = AccountPatterns.Of([pattern]);

    /// <summary>True for a text that is a pattern.</summary>
    public static bool IsValid(string? pattern) => AccountPatterns.IsValid(pattern);

    /// <summary>Reads a pattern; null for null.</summary>
    /// <exception cref="ArgumentException">The text is not a pattern.</exception>
    public static IdPattern? Of(string? pattern) =>
        pattern is null ? null : IsValid(pattern) ? new(pattern) : throw new ArgumentException(Rule + ".", nameof(pattern));

    /// <summary>Extends a prefix by the text before a pattern's first wildcard, since all ids that fit both begin with that.</summary>
    /// <param name="prefix">The prefix; empty for all ids.</param>
    /// <param name="pattern">The pattern; null for none.</param>
    public static string Narrow(string prefix, string? pattern) =>
        pattern?.Split('*')[0] is { } literal && literal.StartsWith(prefix, StringComparison.Ordinal) ? literal : prefix;

    /// <summary>True if an id, in ASCII, fits the pattern.</summary>
    public bool Fits(ReadOnlySpan<byte> id) => _patterns.FitAny(id);
}
