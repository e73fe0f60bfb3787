using System.ComponentModel;
using System.Text;

namespace Synod.Ledger;

/// <summary>Puts a user's text into an error message.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class InvalidText
{
    private const int MaxLength = 64;

    /// <summary>The message for a text that breaks a rule.</summary>
    /// <param name="rule">The rule, as whole sentences.</param>
    public static string Message(string? text, string rule) => $"{(MayBeSecret(text) ? "The value" : Quote(text))} is not valid. {rule}";

    /// <summary>The text in quotes, cut to 64 characters and without control characters, so that it is safe to print.</summary>
    public static string Quote(string? text)
    {
        text ??= "";
        var quoted = new StringBuilder("'");

        // Runes, since the cut may leave half of a surrogate pair behind: it becomes U+FFFD.
        foreach (var rune in text.AsSpan(0, Math.Min(text.Length, MaxLength)).EnumerateRunes())
        {
            quoted.Append(Rune.IsControl(rune) ? "?" : rune.ToString());
        }

        return quoted.Append(text.Length > MaxLength ? "…'" : "'").ToString();
    }

    // A connection string or a URL in the wrong place may have a password.
    private static bool MayBeSecret(string? text) =>
        text is not null && (text.Contains('=', StringComparison.Ordinal) || text.Contains("://", StringComparison.Ordinal));
}
