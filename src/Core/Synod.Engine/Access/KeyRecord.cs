using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Engine.Access;

/// <summary>The steps in the life of a key, in their order.</summary>
public enum KeyStep
{
    /// <summary>The key was made.</summary>
    Created,

    /// <summary>It was revoked.</summary>
    Revoked,

    /// <summary>Its name was erased.</summary>
    Forgotten,
}

/// <summary>A change of one access key.</summary>
/// <param name="Step">The kind of change.</param>
/// <param name="Author">The key's author id.</param>
/// <param name="Name">The key's name; null once it is erased.</param>
public sealed record KeyRecord(KeyStep Step, AuthorId Author, string? Name)
{
    private const string Machine = "machine";

    private static readonly string[] Words = ["created", "revoked", "forgotten"];

    /// <summary>For a creation, <see cref="AccessKey.Hash"/>.</summary>
    public string? Hash { get; init; }

    /// <summary>For a creation, the permissions. They may contain account ids, so they are erased together with the key's name.</summary>
    public ValueList<Permission>? May { get; init; }

    /// <summary>For a creation, <see cref="AccessKey.Rate"/>.</summary>
    public int? Rate { get; init; }

    /// <summary>For a creation, <see cref="AccessKey.ExpiresAt"/>.</summary>
    public Timestamp? ExpiresAt { get; init; }

    /// <summary>
    /// When the change was made; null for a revocation that was made while the keys were still stored in one JSON document, which has no
    /// such times.
    /// </summary>
    public Timestamp? At { get; init; }

    /// <summary>
    /// Who made the change. It is <see cref="AuthorId.None"/> if the change was made directly in the store, and null if it was made while
    /// the keys were still stored in one JSON document.
    /// </summary>
    public AuthorId? By { get; init; }

    /// <summary>
    /// Who imported this record from another store; null if it was not imported. The original fields of an imported record are unverified
    /// claims of that caller.
    /// </summary>
    public AuthorId? ImportedBy { get; init; }

    /// <summary>When this record was imported from another store.</summary>
    public Timestamp? ImportedAt { get; init; }

    /// <summary><see cref="Step"/> as a word.</summary>
    public string Change => Words[(int)Step];

    /// <summary>Formats a value of <see cref="By"/>. <see cref="AuthorId.None"/> becomes "machine".</summary>
    public static string? TextOf(AuthorId? by) => by == AuthorId.None ? Machine : by?.ToString();

    /// <summary>Parses what <see cref="TextOf"/> has written.</summary>
    public static bool TryParseBy(string? text, out AuthorId by) => AuthorId.TryParse(text, out by) || text == Machine;

    /// <summary>Parses a word of <see cref="Change"/>, such as "created".</summary>
    public static bool TryParseStep(string? text, out KeyStep step) => (step = (KeyStep)Array.IndexOf(Words, text)) >= 0;

    internal KeyRecord Erased() => this with { Name = null, May = null };

    internal static KeyRecord Of(AccessKey key) => new(KeyStep.Created, key.Author, key.Name)
    {
        Hash = key.Hash,
        May = key.May,
        Rate = key.Rate,
        ExpiresAt = key.ExpiresAt,
        At = key.CreatedAt,
        By = key.CreatedBy,
    };
}

/// <summary>The text of one slot of the key log, or of the keys in a backup (docs/reference/formats.md, "Key log").</summary>
/// <param name="Records">The changes, which take effect together.</param>
/// <param name="IsImport">
/// True if the records are a copy of the key document (the JSON text that had all keys), made when the keys moved to the key log. Readers
/// use such a copy only if the document now points to the copy's slot.
/// </param>
internal sealed record KeyBatch(IReadOnlyList<KeyRecord> Records, bool IsImport = false)
{
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <exception cref="FormatException">The text is not a batch of key changes that this version can read.</exception>
    public static KeyBatch Parse(string text)
    {
        try
        {
            var document = JsonSerializer.Deserialize<Document>(text, Json) ?? throw new JsonException("It is null.");
            return new KeyBatch([.. document.Changes.Select(RecordOf)], document.Imported);
        }
        catch (JsonException e)
        {
            throw new FormatException($"A record of the key log cannot be read: {e.Message}", e);
        }
    }

    public override string ToString() => JsonSerializer.Serialize(new Document([.. Records.Select(RowOf)], IsImport), Json);

    private static Row RowOf(KeyRecord record) => new(
        record.Change, record.Author.ToString(), record.Name, record.Hash, record.May?.Select(may => may.ToString()).ToArray(), record.Rate,
        record.At?.ToString(), KeyRecord.TextOf(record.By), record.ImportedAt?.ToString(), KeyRecord.TextOf(record.ImportedBy),
        record.ExpiresAt?.ToString());

    private static KeyRecord RecordOf(Row? row) =>
        KeyRecord.TryParseStep(row?.Change, out var step)
        && (step != KeyStep.Created || row is { Name: null } or { Hash: { }, May: { }, At: { } })
            ? new KeyRecord(step, AccessKeys.AuthorOf(row!.Author), row.Name)
            {
                Hash = row.Hash,
                May = row.May is null ? null : AccessKeys.PermissionsOf(row.May),
                Rate = row.Rate,
                ExpiresAt = row.ExpiresAt is null ? null : AccessKeys.TimeOf(row.ExpiresAt),
                At = row.At is null ? null : AccessKeys.TimeOf(row.At),
                By = ByOf(row.By),
                ImportedAt = row.ImportedAt is null ? null : AccessKeys.TimeOf(row.ImportedAt),
                ImportedBy = ByOf(row.ImportedBy),
            }
            : throw new JsonException($"The change '{row?.Change}' is unknown or incomplete.");

    private static AuthorId? ByOf(string? text) =>
        text is null ? null : KeyRecord.TryParseBy(text, out var by) ? by : throw new JsonException($"'{text}' is not an author.");

    private sealed record Document(Row[] Changes, bool Imported = false);

    private sealed record Row(
        string Change, string Author, string? Name = null, string? Hash = null, string[]? May = null, int? Rate = null, string? At = null,
        string? By = null, string? ImportedAt = null, string? ImportedBy = null, string? ExpiresAt = null);
}
