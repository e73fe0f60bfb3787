using System.Text.Json.Serialization;

namespace Synod.Client;

/// <summary>An API key of the service.</summary>
/// <param name="Name">Its name.</param>
/// <param name="May">Its permissions.</param>
/// <param name="CreatedAt">When it was made.</param>
/// <param name="Author">The author id of the entries submitted with it: 32 hex digits.</param>
public sealed record KeyDetails(string Name, IReadOnlyList<string> May, Timestamp CreatedAt, string Author)
{
    /// <summary>The secret to send with requests. Only the response that created the key has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Secret { get; init; }

    /// <summary>Who made or imported it: an author id, or <c>machine</c> for direct access. Only the key log records it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CreatedBy { get; init; }

    /// <summary>The name of that author's key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CreatedByName { get; init; }

    /// <summary>The maximum items per second that it may submit to one process.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Rate { get; init; }

    /// <summary>When it expires. An expired key is listed until it is revoked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? ExpiresAt { get; init; }
}

/// <summary>A change of an API key.</summary>
/// <param name="Change"><c>created</c>, <c>revoked</c>, or <c>forgotten</c> for the erasure of its name.</param>
/// <param name="Author">The key's author id: 32 hex digits.</param>
public sealed record KeyLogChange(string Change, string Author)
{
    /// <summary>The key's name, unless it is erased.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    /// <summary>For a creation, the permissions, unless the name is erased.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? May { get; init; }

    /// <summary>For a creation, the rate.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Rate { get; init; }

    /// <summary>For a creation, when the key expires.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? ExpiresAt { get; init; }

    /// <summary>When it happened. Unknown for a revocation before the key log.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? At { get; init; }

    /// <summary>Who did it: an author id, or <c>machine</c> for direct access to the store. Unknown before the key log.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? By { get; init; }

    /// <summary>The name of that author's key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ByName { get; init; }

    /// <summary>When it was imported from another store.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? ImportedAt { get; init; }

    /// <summary>The importer's author id. The change, with its time and maker, is only that caller's claim.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ImportedBy { get; init; }

    /// <summary>The SHA-256 of the secret, which an import needs. The service never returns it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hash { get; init; }
}

/// <summary>The result of an import of keys.</summary>
/// <param name="Imported">How many keys were added, including revoked ones.</param>
/// <param name="Known">How many the service had already, valid or revoked.</param>
/// <param name="Taken">The keys that were skipped, because another key has their name or their secret.</param>
public sealed record KeyImportDetails(int Imported, int Known, IReadOnlyList<string> Taken)
{
    /// <summary>The keys that the import has revoked, because one of the two stores had revoked them or their secret.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Revoked { get; init; }

    /// <summary>The numbers of acceptors that did not answer, and may still have an erased name. Repeat the import later.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? MissingAcceptors { get; init; }
}

/// <summary>The author of a transaction.</summary>
/// <param name="Author">The author's id in the chain: 32 hex digits. Null if access control was off.</param>
/// <param name="Name">The name of the author's key. Null for a user or the holder of a token, and for a name that was erased.</param>
public sealed record AuthorDetails(string? Author, string? Name);

/// <summary>The caller, as the service knows it.</summary>
/// <param name="Kind">
/// How it was identified. <c>user</c> is a user of the application that hosts the silo, and <c>anyone</c> means that access control is off.
/// </param>
/// <param name="Name">The name of the key, or the subject of the token or user; null for anyone.</param>
/// <param name="May">The permissions.</param>
public sealed record CallerDetails(string Kind, string? Name, IReadOnlyList<string> May)
{
    /// <summary>The author id of the entries that this caller submits now: 32 hex digits. A read replica has none for a token.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Author { get; init; }
}

/// <summary>The OpenID Connect provider whose tokens the service accepts.</summary>
/// <param name="Issuer">Its address.</param>
/// <param name="Audience">The audience that tokens for the service name.</param>
public sealed record ProviderDetails(string Issuer, string Audience);

internal sealed record ProtectedResource(
    [property: JsonPropertyName("authorization_servers")] IReadOnlyList<string> AuthorizationServers, string Audience);

/// <summary>The settings of a new API key.</summary>
/// <param name="Name">Its name: 1 to 63 of <c>a-z 0-9 -</c>.</param>
/// <param name="May">Its permissions, such as <c>read</c> or <c>shop/write</c>.</param>
public sealed record NewKey(string Name, IReadOnlyList<string> May)
{
    /// <summary>Its <see cref="KeyDetails.Rate"/>; null for none. A rate moves the keys to the key log.</summary>
    public int? Rate { get; init; }

    /// <summary>When it expires; null for never. An expiry moves the keys to the key log.</summary>
    public Timestamp? ExpiresAt { get; init; }
}

internal sealed record KeyRequest(IReadOnlyList<string> May, int? Rate = null, Timestamp? ExpiresAt = null);

/// <summary>The keys, without their secrets.</summary>
internal sealed record KeyList(IReadOnlyList<KeyDetails> Keys)
{
    /// <summary>The <c>after</c> of the next page.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Next { get; init; }

    /// <summary>The numbers of acceptors that did not answer, and may still have an erased name. Repeat the erasure later.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? MissingAcceptors { get; init; }
}

/// <summary>Changes of keys, oldest first.</summary>
internal sealed record KeyLogPage(IReadOnlyList<KeyLogChange> Changes)
{
    /// <summary>The <c>after</c> of the next page.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Next { get; init; }
}
