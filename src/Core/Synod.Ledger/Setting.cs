using System.Text;

namespace Synod.Ledger;

/// <summary>
/// A setting: a named text that belongs to a ledger, for the services around it, such as a webhook. Its chain has every change, and the
/// state of its first shard the newest text.
/// </summary>
/// <param name="Name">Its name.</param>
/// <param name="Value">Its text, not empty.</param>
/// <param name="Position">The position in the shard's tree of the entry that set it.</param>
public sealed record Setting(string Name, string Value, ulong Position)
{
    /// <summary>The most bytes of a text, in UTF-8.</summary>
    public const int MaxBytes = 8_192;

    /// <summary>The setting in which a shard's state keeps the text of its chart of accounts.</summary>
    internal const string OfChart = "chart";

    /// <summary>The setting in which a shard's state keeps its step of a deletion.</summary>
    internal const string OfStage = "stage";

    internal const string Rule = "a setting has a name like an account's id, but not 'chart' or 'stage', and a text of at most 8,192 bytes";

    /// <summary>True if the name and the text are valid. An empty text removes a setting.</summary>
    internal static bool IsValid(string? name, string? value) =>
        IdSyntax.IsValid(name) && value is not null && WellFormedText.IsValid(value) && Encoding.UTF8.GetByteCount(value) <= MaxBytes;

    /// <summary>True if a change of a setting may have this name and text. Chart and stage have entries of their own.</summary>
    internal static bool IsValidChange(string? name, string? value) => name is not (OfChart or OfStage) && IsValid(name, value);
}
