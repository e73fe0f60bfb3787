using System.Buffers.Text;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Ports;

namespace Synod.Engine.Access;

/// <summary>
/// The API keys of a service. Once a service has had a key, it requires one from every caller, even if all keys are revoked.
/// </summary>
/// <remarks>It is immutable. A change shares most of its memory with the state before, and takes logarithmic time.</remarks>
public sealed partial class AccessKeys
{
    // The valid keys.
    private readonly ImmutableDictionary<string, AccessKey> _byHash = ImmutableDictionary<string, AccessKey>.Empty;
    private readonly ImmutableSortedSet<AccessKey> _byName =
        ImmutableSortedSet.Create<AccessKey>(Comparer<AccessKey>.Create((one, other) => string.CompareOrdinal(one.Name, other.Name)));

    // The names of all keys that ever existed, valid or revoked. An erased name is null.
    private readonly ImmutableDictionary<AuthorId, string?> _names = ImmutableDictionary<AuthorId, string?>.Empty;
    private readonly ImmutableDictionary<string, AuthorId[]> _authors = ImmutableDictionary<string, AuthorId[]>.Empty;
    private readonly ImmutableList<KeyRecord> _history = [];

    // The hashes of revoked keys. It lacks keys that were revoked while all keys were still stored in one JSON document, since that
    // document drops their hashes.
    private readonly ImmutableHashSet<string> _revokedHashes = [];

    /// <summary>Creates a set of API keys.</summary>
    /// <param name="keys">The valid keys, with unique names.</param>
    /// <param name="revoked">The revoked keys whose names are not erased.</param>
    public AccessKeys(IEnumerable<AccessKey> keys, IReadOnlyList<RevokedKey> revoked)
        : this(None, revoked.Select(key => new KeyRecord(KeyStep.Revoked, key.Author, key.Name))
            .Concat(keys.OrderBy(key => key.CreatedAt).Select(KeyRecord.Of)))
    {
    }

    private AccessKeys()
    {
    }

    private AccessKeys(AccessKeys before, IEnumerable<KeyRecord> records)
    {
        var byHash = before._byHash.ToBuilder();
        var byName = before._byName.ToBuilder();
        var names = before._names.ToBuilder();
        var authors = before._authors.ToBuilder();
        var history = before._history.ToBuilder();
        var revokedHashes = before._revokedHashes.ToBuilder();
        foreach (var record in records)
        {
            history.Add(record);
            if (names.TryAdd(record.Author, record.Name) && record.Name is not null)
            {
                authors[record.Name] = [.. authors.GetValueOrDefault(record.Name, []), record.Author];
            }

            // A record without a name never makes a key valid, because only revoked keys have their names erased.
            if ((record.Name ?? names[record.Author]) is not { } name)
            {
                revokedHashes.UnionWith(record.Hash is null ? [] : [record.Hash]);
                continue;
            }

            if (record is { Step: KeyStep.Created, Hash: { } hash, At: { } at, May: { } may })
            {
                var by = record.ImportedBy ?? record.By;
                var key = new AccessKey(name, record.Author, hash, at, may)
                {
                    Rate = record.Rate,
                    ExpiresAt = record.ExpiresAt,
                    CreatedBy = by,
                };
                if (!byHash.ContainsKey(hash) && byName.Add(key))
                {
                    byHash.Add(hash, key);
                }
                else
                {
                    // A valid key already has this name or hash. That happens only when a revoked key is imported, so record the hash as
                    // revoked.
                    revokedHashes.Add(hash);
                }
            }
            else if (byName.TryGetValue(Probe(name), out var key) && key.Author == record.Author)
            {
                byName.Remove(key);
                byHash.Remove(key.Hash);
                revokedHashes.Add(key.Hash);
            }

            if (record.Step == KeyStep.Forgotten)
            {
                names[record.Author] = null;
            }
        }

        _byHash = byHash.ToImmutable();
        _byName = byName.ToImmutable();
        _revokedHashes = revokedHashes.ToImmutable();
        _names = names.ToImmutable();
        _authors = authors.ToImmutable();
        _history = history.ToImmutable();
    }

    /// <summary>No keys.</summary>
    public static AccessKeys None { get; } = new();

    /// <summary>The valid keys, sorted by name.</summary>
    public IReadOnlyList<AccessKey> Keys => _byName;

    /// <summary>The records of revoked keys, in the order of their revocation.</summary>
    public IReadOnlyList<RevokedKey> Revoked => field ??=
        [.. History(0).Where(one => one is { Step: KeyStep.Revoked, Name: { } }).Select(one => new RevokedKey(one.Name!, one.Author))];

    /// <summary>The memory that the keys and their history take.</summary>
    internal StateSize Size => StateSize.OfKeys(_history.Count);

    /// <summary>The key whose secret a caller sends; null if there is none.</summary>
    public AccessKey? Find(string secret) => _byHash.GetValueOrDefault(AccessKey.HashOf(secret));

    /// <summary>The valid key of a name; null if there is none.</summary>
    public AccessKey? Named(string name) => _byName.TryGetValue(Probe(name), out var key) ? key : null;

    /// <summary>Returns the valid keys that match all filters, sorted by name. A null filter matches every key.</summary>
    /// <param name="ledger">A ledger that one of a key's permissions names.</param>
    /// <param name="search">Text that the key's name must contain, ignoring case.</param>
    /// <param name="after">For paging: only keys whose names sort after this name are returned.</param>
    public IEnumerable<AccessKey> Matching(LedgerName? ledger, string? search, string? after) =>
        _byName.Skip(_byName.IndexOf(Probe(after ?? "")) is var index && index < 0 ? ~index : index + 1).Where(key =>
            key.Name.Contains(search ?? "", StringComparison.OrdinalIgnoreCase)
            && (ledger is null || key.May.Any(permission => permission.Ledger == ledger)));

    /// <summary>Returns the changes of all keys, oldest first. Erased names are removed from the records.</summary>
    /// <param name="skipped">How many of the oldest changes to skip.</param>
    public IEnumerable<KeyRecord> History(int skipped) =>
        _history.Skip(skipped).Select(record => NameOf(record.Author) is null ? record.Erased() : record);

    /// <summary>The name of an author's key; null if the author had no key, or the name was erased.</summary>
    public string? NameOf(AuthorId author) => _names.GetValueOrDefault(author);

    /// <summary>
    /// Resolves a user's text to author ids: the text itself if it is an id, and the ids of all keys that have or had it as their name.
    /// </summary>
    /// <param name="text">A name or an id.</param>
    /// <param name="keys">The keys; null for a service without any.</param>
    public static ValueList<AuthorId> AuthorsOf(string text, AccessKeys? keys) => new(
    [
        .. AuthorId.TryParse(text, out var id) ? [id] : Array.Empty<AuthorId>(),
        .. keys?.Named(text) is { } key ? [key.Author] : Array.Empty<AuthorId>(),
        .. keys?.RevokedAs(text) ?? [],
    ]);

    /// <summary>True if this author id belongs to a valid or a revoked key.</summary>
    public bool Knows(AuthorId author) => _names.ContainsKey(author);

    internal AccessKey? WithHash(string hash) => _byHash.GetValueOrDefault(hash);

    internal bool HasHash(string hash) => _byHash.ContainsKey(hash);

    /// <summary>The authors of the revoked keys that still have this name.</summary>
    internal IEnumerable<AuthorId> RevokedAs(string name) =>
        (_authors.GetValueOrDefault(name) ?? []).Where(author => NameOf(author) is not null && author != Named(name)?.Author);

    /// <summary>Returns a new set of keys with these changes applied.</summary>
    internal AccessKeys With(IEnumerable<KeyRecord> records) => new(this, records);

    private static AccessKey Probe(string name) => new(name, default, "", default, new([]));
}

/// <summary>An access key. Only the hash of its secret is kept.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Author">The author id that is recorded in the ledger entries that are made with this key.</param>
/// <param name="Hash">SHA-256 of its secret, in hex.</param>
/// <param name="CreatedAt">When it was made.</param>
/// <param name="May">Its permissions.</param>
public sealed record AccessKey(string Name, AuthorId Author, string Hash, Timestamp CreatedAt, ValueList<Permission> May)
{
    /// <summary>The rule for key names, as a message for users.</summary>
    public const string NameRule = "A key's name is 1 to 63 of a-z 0-9 -.";

    /// <summary>The name of the key that a service may have from its first start on.</summary>
    public const string FirstName = "first";

    /// <summary>The start of every secret that Synod makes.</summary>
    public const string Prefix = "synod_";

    private const int SecretSize = 32;

    /// <summary>How many items a second the key's user may submit to one process; null to use that process's default.</summary>
    public int? Rate { get; init; }

    /// <summary>
    /// The time from which the key is no longer accepted; null if it never expires. An expired key is listed until it is revoked.
    /// </summary>
    public Timestamp? ExpiresAt { get; init; }

    /// <summary>Who created or imported this key, as in <see cref="KeyRecord.By"/>.</summary>
    public AuthorId? CreatedBy { get; init; }

    /// <summary>True if this key does not expire before a time.</summary>
    /// <param name="end">The time; null for the end of time.</param>
    public bool LastsUntil(Timestamp? end) => ExpiresAt is null || ExpiresAt >= end;

    /// <summary>True if the text is a valid key name: see <see cref="NameRule"/>.</summary>
    public static bool IsName(string? text) => Webhook.IsName(text);

    /// <summary>True if the text has the form of a <see cref="Hash"/>.</summary>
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
/// <param name="Author">The author id that is recorded in the ledger entries that were made with this key.</param>
public sealed record RevokedKey(string Name, AuthorId Author);
