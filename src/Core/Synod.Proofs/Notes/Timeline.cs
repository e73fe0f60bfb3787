using System.Globalization;
using System.Text.RegularExpressions;

namespace Synod.Proofs;

/// <summary>
/// The history of a store from one setback to the next (docs/operate/timelines.md). Each is a log with an origin of its own, such as
/// <c>example.com/timeline-7c41e0a9/bank/0</c>.
/// </summary>
/// <param name="Value">Its id; 0 for the history before any setback.</param>
public readonly partial record struct Timeline(uint Value)
{
    // With a timeline, a ledger's name and a shard's number, an origin then has at most 255 bytes.
    private const int MaxPrefix = 169;

    /// <summary>The history before any setback.</summary>
    public static Timeline First => default;

    /// <summary>True for the history before any setback.</summary>
    public bool IsFirst => Value == 0;

    /// <summary>Eight hex digits; null for <see cref="First"/>.</summary>
    public string? Id => IsFirst ? null : Value.ToString("x8", CultureInfo.InvariantCulture);

    /// <summary>The timeline that a shard's origin names.</summary>
    public static Timeline Of(string origin) => FromId(OriginParts().Match(origin).Groups["id"].Value);

    /// <summary>The timeline of an <see cref="Id"/>; <see cref="First"/> for any other text.</summary>
    public static Timeline FromId(string? id) =>
        uint.TryParse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value) && new Timeline(value).Id == id
            ? new Timeline(value)
            : First;

    /// <summary>True if two origins are those of one shard of one store, in any timelines.</summary>
    public static bool AreOfOneShard(string origin, string other) => ShardOf(origin) == ShardOf(other);

    /// <summary>The prefix of a store's origins in this timeline.</summary>
    /// <param name="prefix">The prefix that the store was created with.</param>
    public string PrefixOf(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return IsFirst ? prefix : $"{Cut(prefix)}/timeline-{Id}";
    }

    /// <summary>Appends a dot and the <see cref="Id"/>, if there is one: so ids and cursors say which history they belong to.</summary>
    public string Mark(string text) => IsFirst ? text : $"{text}.{Id}";

    /// <summary>The timeline in a sentence: "the first timeline", or "the timeline 7c41e0a9".</summary>
    public override string ToString() => IsFirst ? "the first timeline" : "the timeline " + Id;

    /// <summary>An origin without its timeline.</summary>
    internal static string ShardOf(string origin) =>
        OriginParts().Match(origin) is { Success: true, Groups: var parts } ? Cut(parts["prefix"].Value) + parts["shard"].Value : origin;

    private static string Cut(string prefix) => prefix[..Math.Min(prefix.Length, MaxPrefix)];

    [GeneratedRegex("^(?<prefix>.+?)(/timeline-(?!0{8})(?<id>[0-9a-f]{8}))?(?<shard>/[^/]+/[0-9]+)$")]
    private static partial Regex OriginParts();
}
