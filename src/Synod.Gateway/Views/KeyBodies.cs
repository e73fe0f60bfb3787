using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;

namespace Synod.Gateway;

internal sealed record KeyRequestBody(
    [property: Description("Its permissions: LEDGER/RIGHT:ACCOUNTS each, where LEDGER/ and :ACCOUNTS may be left out.")]
    IReadOnlyList<string> May);

[Description("A key, which lets its owner ask the service.")]
internal sealed record KeyBody(
    string Name,
    IReadOnlyList<string> May,
    [property: Description(Patterns.Time)] string CreatedAt,
    [property: Description("The id that stands for its owner in entries: 32 hex digits.")] string Author)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("The secret to send with requests. Shown only once.")]
    public string? Secret { get; init; }

    public static KeyBody From(AccessKey key) =>
        new(key.Name, [.. key.May.Select(may => may.ToString())], key.CreatedAt.ToString(), key.Author.ToString());
}

internal sealed record KeysBody(IReadOnlyList<KeyBody> Keys);

[Description("Who submitted a transaction.")]
internal sealed record AuthorBody(
    [property: Description("The author's id in the chain: 32 hex digits. Null if access control was off.")] string? Author,
    [property: Description("The name of the author's key. Null for the holder of a token, and for a name that was erased.")] string? Name)
{
    public static AuthorBody From(AuthorId author, AccessKeys? keys) =>
        author == AuthorId.None ? new(null, null) : new(author.ToString(), keys?.NameOf(author));
}

[Description("The caller of this request.")]
internal sealed record CallerBody(
    [property: AllowedValues("key", "token", "anyone"), Description("anyone: the service has no keys.")] string Kind,
    [property: Description("The name of the key, or the subject of the token; null for anyone.")] string? Name,
    [property: Description("The permissions.")] IReadOnlyList<string> May);

[Description("Where callers get tokens for this service: protected resource metadata (RFC 9728).")]
internal sealed record ProtectedResourceBody(
    [property: Description("The address of this service.")] string Resource,
    [property: JsonPropertyName("authorization_servers"), Description("The issuer.")] IReadOnlyList<string> AuthorizationServers,
    [property: JsonPropertyName("bearer_methods_supported")] IReadOnlyList<string> BearerMethodsSupported,
    [property: Description("The audience that tokens for this service name.")] string Audience)
{
    [JsonPropertyName("console_client_id"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("The console's client id at the issuer; left out if it has none.")]
    public string? ConsoleClientId { get; init; }

    [JsonPropertyName("scopes_supported"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("The scopes that the console asks for; left out if it has no client id.")]
    public IReadOnlyList<string>? ScopesSupported { get; init; }
}
