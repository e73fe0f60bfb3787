using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Runtime;

/// <summary>The keys of a service. Once it has had one, it requires a key from every caller, even if none is left.</summary>
public sealed class AccessKeys
{
    /// <summary>The most characters of the text of all keys: a row of a table has room for no more. That is some hundred keys.</summary>
    public const int MostText = 30_000;

    private const int Version = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
    };

    private readonly Dictionary<string, AccessKey> _byHash;

    /// <summary>The keys.</summary>
    /// <param name="keys">The valid keys, with unique names.</param>
    /// <param name="revoked">The revoked keys whose names are not erased.</param>
    public AccessKeys(IEnumerable<AccessKey> keys, IReadOnlyList<RevokedKey> revoked)
    {
        Keys = [.. keys.OrderBy(key => key.Name, StringComparer.Ordinal)];
        Revoked = revoked;
        _byHash = Keys.ToDictionary(key => key.Hash);
    }

    /// <summary>The valid keys, by name.</summary>
    public IReadOnlyList<AccessKey> Keys { get; }

    /// <summary>The records of revoked keys, in the order of their revocation.</summary>
    public IReadOnlyList<RevokedKey> Revoked { get; }

    /// <summary>The key whose secret a caller sends; null if there is none.</summary>
    public AccessKey? Find(string secret) => _byHash.GetValueOrDefault(AccessKey.HashOf(secret));

    /// <summary>The name of an author's key; null if the author had no key, or the name was erased.</summary>
    public string? NameOf(AuthorId author) => Keys.FirstOrDefault(key => key.Author == author)?.Name
        ?? Revoked.FirstOrDefault(key => key.Author == author)?.Name;

    /// <summary>The authors that a text names: the one with this id, and those of all keys that have or had this name.</summary>
    /// <param name="text">A name or an id.</param>
    /// <param name="keys">The keys; null for a service without any.</param>
    public static ValueList<AuthorId> AuthorsOf(string text, AccessKeys? keys) => new(
    [
        .. AuthorId.TryParse(text, out var id) ? [id] : Array.Empty<AuthorId>(),
        .. (keys?.Keys ?? []).Where(key => key.Name == text).Select(key => key.Author),
        .. (keys?.Revoked ?? []).Where(key => key.Name == text).Select(key => key.Author),
    ]);

    /// <summary>A copy with one more key; null if its name is taken.</summary>
    internal AccessKeys? With(AccessKey key) => Keys.Any(other => other.Name == key.Name) ? null : new([.. Keys, key], Revoked);

    /// <summary>A copy with one key revoked; null if no key has that name.</summary>
    internal AccessKeys? Without(string name) => Keys.FirstOrDefault(key => key.Name == name) is { } revoked
        ? new(Keys.Where(key => key != revoked), [.. Revoked, new RevokedKey(name, revoked.Author)])
        : null;

    /// <summary>A copy without the revoked keys of a name; null if there are none.</summary>
    internal AccessKeys? WithoutRevoked(string name) =>
        Revoked.Any(key => key.Name == name) ? new(Keys, [.. Revoked.Where(key => key.Name != name)]) : null;

    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    /// <exception cref="FormatException">This program does not understand it.</exception>
    public static AccessKeys Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<Document>(text, Json) is { Version: Version } document
                ? new AccessKeys(
                    document.Keys.Select(KeyOf), [.. document.Revoked.Select(row => new RevokedKey(row.Name, AuthorOf(row.Author)))])
                : throw new FormatException("The keys are of another version of Synod.");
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

    private static AccessKey KeyOf(Row row) => new(
        row.Name, AuthorOf(row.Author), row.Hash,
        Timestamp.TryParse(row.CreatedAt, out var time) ? time : throw new FormatException($"'{row.CreatedAt}' is no time."),
        new ValueList<Permission>([.. row.May.Select(text => Permission.TryParse(text, out var permission, out var problem)
            ? permission
            : throw new FormatException(problem))]));

    private static AuthorId AuthorOf(string text) =>
        AuthorId.TryParse(text, out var author) ? author : throw new FormatException($"'{text}' is no author's id.");

    private sealed record Document(int Version, IReadOnlyList<Row> Keys, IReadOnlyList<RevokedRow> Revoked);

    private sealed record Row(string Name, string Author, string Hash, string CreatedAt, IReadOnlyList<string> May);

    private sealed record RevokedRow(string Name, string Author);
}

/// <summary>An access key. Only the hash of its secret is kept.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Author">The id that stands for its owner in entries.</param>
/// <param name="Hash">SHA-256 of its secret, in hex.</param>
/// <param name="CreatedAt">When it was made.</param>
/// <param name="May">Its permissions.</param>
public sealed record AccessKey(string Name, AuthorId Author, string Hash, Timestamp CreatedAt, ValueList<Permission> May)
{
    /// <summary>The rule for names.</summary>
    public const string NameRule = "A key's name is 1 to 63 of a-z 0-9 -.";

    /// <summary>The name of the key that a service may have from its first start on.</summary>
    public const string FirstName = "first";

    private const string Prefix = "synod_";

    /// <summary>How many items a second it may submit to one process; null for that process's default.</summary>
    public int? Rate { get; init; }
    private const int SecretSize = 32;

    /// <summary>True for a name: see <see cref="NameRule"/>.</summary>
    public static bool IsName(string? text) => Webhook.IsName(text);

    /// <summary>True for a <see cref="Hash"/>.</summary>
    public static bool IsHash(string text) => text.Length == 2 * SHA256.HashSizeInBytes && text.All(char.IsAsciiHexDigitLower);

    /// <summary>Makes a key.</summary>
    /// <returns>The key, and its secret, which is shown once and never stored.</returns>
    public static (AccessKey Key, string Secret) Create(
        string name, IEnumerable<Permission> may, IEntropy entropy, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(entropy);
        ArgumentNullException.ThrowIfNull(time);
        Span<byte> random = stackalloc byte[SecretSize];
        entropy.Fill(random);
        var secret = Prefix + Base64Url.EncodeToString(random);
        return (Create(name, HashOf(secret), may, entropy, time), secret);
    }

    /// <summary>Makes a key of which only the <see cref="Hash"/> is known.</summary>
    internal static AccessKey Create(string name, string hash, IEnumerable<Permission> may, IEntropy entropy, TimeProvider time)
    {
        Span<byte> author = stackalloc byte[AuthorId.Size];
        entropy.Fill(author);
        return new AccessKey(
            name, AuthorId.Of(author), hash, Timestamp.From(time.GetUtcNow()), new ValueList<Permission>([.. may]));
    }

    /// <summary>The hash of a secret.</summary>
    public static string HashOf(string secret) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));
}

/// <summary>The record of a revoked key.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Author">The id that stands for its owner in entries.</param>
public sealed record RevokedKey(string Name, AuthorId Author);
