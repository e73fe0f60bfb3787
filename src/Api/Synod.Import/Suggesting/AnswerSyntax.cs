namespace Synod.Import;

/// <summary>The values that each <see cref="AnswerOption"/> accepts.</summary>
internal static class AnswerSyntax
{
    /// <summary>Returns a value if the option accepts it.</summary>
    /// <exception cref="FormatException">The option does not accept the value.</exception>
    public static string Check(this AnswerOption option, string text) =>
        option == AnswerOption.Account ? AccountId.Parse(text).Value
        : option == AnswerOption.Asset ? string.Join(
            ',', text.Split(',', StringSplitOptions.TrimEntries).Select(one => Currencies.AssetOf(one) ?? Asset.Parse(one)))
        : option == AnswerOption.Category && Category.Parse(text) is var category
            ? $"{category.Text}={category.Account}"
        : option == AnswerOption.Zone && !IsZone(text) ? throw new FormatException("Use NAME=OFFSET, such as IST=+05:30.")
        : option == AnswerOption.Encoding && TextEncodings.Of(text) is null ? throw new FormatException(
            "Unknown encoding. Use a name such as utf-8, windows-1252 or big5.")
        : option.Value.Split('|') is [.. { Length: > 0 } others, var last] words && !words.Contains(text)
            ? throw new FormatException($"Use {string.Join(", ", others)} or {last}.")
        : text;

    private static bool IsZone(string text) => text.Split('=') is [[_, ..], var offset] && WrittenDate.FindOffset(offset) is not null;
}
