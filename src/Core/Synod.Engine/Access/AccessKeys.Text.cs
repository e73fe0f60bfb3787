using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Engine.Access;

/// <content>
/// The key document: one JSON text that holds all API keys until they move to the key log. After the move it is a <i>marker</i>, which only
/// names the slot of the key log that the keys were copied to.
/// </content>
public sealed partial class AccessKeys
{
    /// <summary>
    /// The maximum length of the key document (the JSON text with all API keys) in characters, so that it fits into one table row. That is
    /// enough for about 100 keys.
    /// </summary>
    public const int MostText = 30_000;

    /// <summary>
    /// The key document of a store that requires keys, and has never had one of its own. Its pseudo key distinguishes it from the document
    /// of a store whose keys were all revoked and erased, which must not get its first key again.
    /// </summary>
    internal const string AwaitingFirstKey =
        """{"version":1,"keys":[],"revoked":[{"name":"no-key-yet","author":"fffffffffffffffffffffffffffffffe"}]}""";

    private const int Version = 1;

    // After the keys have moved to the key log, the key document has only a pseudo key, whose name is this prefix and the log slot that the
    // keys were copied to. No real key's name can contain a colon.
    private const string Moved = "moved:";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
    };

    /// <summary>
    /// A key document (the JSON text that has the API keys or points to their log) that locks every caller out. It points to a slot that
    /// the log will never reach. A process that reads it accepts no key, and changes none.
    /// </summary>
    public static string ClosingMarker => MarkerOf(1UL << 62);

    /// <summary>
    /// If this key document says that the keys have moved to the key log, the slot of the log that they were copied to; otherwise null.
    /// </summary>
    internal ulong? MovedTo => Revoked.FirstOrDefault(key => key.Name.StartsWith(Moved, StringComparison.Ordinal)) is not { } marker ? null
        : ulong.TryParse(marker.Name.AsSpan(Moved.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var slot) && slot > 0 ? slot
        : throw new FormatException($"'{marker.Name}' names no slot of the key log.");

    /// <summary>True if the text is a marker: a key document which says that the keys have moved to the key log.</summary>
    /// <exception cref="FormatException">The text is not a key document that this version can read.</exception>
    public static bool IsMarker(string? text) => text is not null && Parse(text).MovedTo is not null;

    /// <summary>True if a store with this key document, or with none, may get the key that <c>--first-key</c> names.</summary>
    public static bool AcceptsFirstKey(string? text) => text is null or AwaitingFirstKey;

    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    /// <exception cref="FormatException">The text is not a key document that this version can read.</exception>
    public static AccessKeys Parse(string text)
    {
        if (text == AwaitingFirstKey)
        {
            return None;
        }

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

    /// <summary>
    /// Returns the key document which says that the keys have moved to a slot of the key log. It is a valid document without keys, so a
    /// version that does not know the key log refuses every caller.
    /// </summary>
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
