using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Runtime;

/// <content>The one text that holds all keys until they move to the key log, and is a marker afterwards.</content>
public sealed partial class AccessKeys
{
    /// <summary>The most characters of the text of all keys: a row of a table has room for no more. That is some hundred keys.</summary>
    public const int MostText = 30_000;

    private const int Version = 1;

    // No key can have such a name.
    private const string Moved = "moved:";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
    };

    /// <summary>A marker for a slot that no key log reaches. A process that reads it accepts no key, and changes none.</summary>
    public static string ClosingMarker => MarkerOf(1UL << 62);

    /// <summary>For a marker, the slot of the key log that has the import; otherwise null.</summary>
    internal ulong? MovedTo => Revoked.FirstOrDefault(key => key.Name.StartsWith(Moved, StringComparison.Ordinal)) is not { } marker ? null
        : ulong.TryParse(marker.Name.AsSpan(Moved.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var slot) && slot > 0 ? slot
        : throw new FormatException($"'{marker.Name}' names no slot of the key log.");

    /// <summary>True for a text which says that the keys have moved to the key log.</summary>
    /// <exception cref="FormatException">This program does not understand it.</exception>
    public static bool IsMarker(string? text) => text is not null && Parse(text).MovedTo is not null;

    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    /// <exception cref="FormatException">This program does not understand it.</exception>
    public static AccessKeys Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<Document>(text, Json) is { Version: Version } document
                ? new AccessKeys(
                    document.Keys.Select(KeyOf), [.. document.Revoked.Select(row => new RevokedKey(row.Name, AuthorOf(row.Author)))])
                : throw new FormatException("The keys were written by another version of Synod.");
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
            throw new FormatException($"The keys cannot be read: {e.Message}", e);
        }
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        var keys = Keys.Select(key => new Row(
            key.Name, key.Author.ToString(), key.Hash, key.CreatedAt.ToString(),
            [.. key.May.Select(permission => permission.ToString())]));
        var revoked = Revoked.Select(key => new RevokedRow(key.Name, key.Author.ToString()));
        return JsonSerializer.Serialize(new Document(Version, [.. keys], [.. revoked]), Json) + "\n";
    }

    /// <summary>A marker is a valid text without keys, so a version without the key log refuses every caller.</summary>
    internal static string MarkerOf(ulong slot) =>
        new AccessKeys([], [new RevokedKey($"{Moved}{slot}", AuthorOf(new string('f', 2 * AuthorId.Size)))]).ToString();

    internal static Timestamp TimeOf(string text) =>
        Timestamp.TryParse(text, out var time) ? time : throw new FormatException($"'{text}' is not a time.");

    internal static ValueList<Permission> PermissionsOf(IEnumerable<string?> texts) => new(
        [.. texts.Select(text => Permission.TryParse(text ?? "", out var may, out var why) ? may : throw new FormatException(why))]);

    internal static AuthorId AuthorOf(string text) =>
        AuthorId.TryParse(text, out var author) ? author : throw new FormatException($"'{text}' is not an author id.");

    private static AccessKey KeyOf(Row row) => new(row.Name, AuthorOf(row.Author), row.Hash, TimeOf(row.CreatedAt), PermissionsOf(row.May));

    private sealed record Document(int Version, IReadOnlyList<Row> Keys, IReadOnlyList<RevokedRow> Revoked);

    private sealed record Row(string Name, string Author, string Hash, string CreatedAt, IReadOnlyList<string> May);

    private sealed record RevokedRow(string Name, string Author);
}
