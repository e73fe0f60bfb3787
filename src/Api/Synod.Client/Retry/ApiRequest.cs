using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Synod.Client;

/// <summary>
/// One request as bytes, so that every attempt sends exactly the same: a repeat with other content under the same id
/// would be a conflict.
/// </summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Path">The path and the query, without a leading slash.</param>
/// <param name="Body">The body; null for none.</param>
/// <param name="Accept">The media type that the answer should have.</param>
/// <param name="IsWrite">True if it may change something. A missing answer is then an unknown outcome.</param>
internal sealed record ApiRequest(HttpMethod Method, string Path, byte[]? Body, string Accept, bool IsWrite)
{
    private const string Json = "application/json";

    /// <summary>The type of the body.</summary>
    public string ContentType { get; init; } = Json;

    /// <summary>True if it is not sent again after an attempt that may have happened, since it could then undo a later change.</summary>
    public bool IsAtMostOnce { get; init; }

    public static ApiRequest Get(string path, string accept = Json) => new(HttpMethod.Get, path, null, accept, false);

    public static ApiRequest Post(string path) => new(HttpMethod.Post, path, null, Json, true);

    public static ApiRequest Post<T>(string path, T body, JsonTypeInfo<T> type) =>
        new(HttpMethod.Post, path, JsonSerializer.SerializeToUtf8Bytes(body, type), Json, true);

    public static ApiRequest PostBytes(string path, byte[] body, string contentType, string accept) =>
        new(HttpMethod.Post, path, body, accept, true) { ContentType = contentType };

    public static ApiRequest Put(string path) => new(HttpMethod.Put, path, null, Json, true);

    public static ApiRequest Put<T>(string path, T body, JsonTypeInfo<T> type) =>
        new(HttpMethod.Put, path, JsonSerializer.SerializeToUtf8Bytes(body, type), Json, true);

    public static ApiRequest Patch<T>(string path, T body, JsonTypeInfo<T> type) =>
        new(HttpMethod.Patch, path, JsonSerializer.SerializeToUtf8Bytes(body, type), Json, true);

    public static ApiRequest Delete(string path) => new(HttpMethod.Delete, path, null, Json, true);
}

/// <summary>An answer, read to its end.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Body">The body.</param>
/// <param name="RetryAfter">How long the server asked the client to wait; null if it did not.</param>
internal sealed record ApiAnswer(int Status, byte[] Body, TimeSpan? RetryAfter)
{
    private const int UriTooLong = 414;

    /// <summary>The body as an object, from a ledger in this process; null if the body is in bytes.</summary>
    public object? Model { get; init; }

    /// <summary>The query of the next page, where the body does not say it; null for none.</summary>
    public string? NextPage { get; init; }

    /// <summary>True if an earlier attempt of the write may have happened.</summary>
    public bool FollowsUnknown { get; init; }

    /// <summary>True if the request was a write.</summary>
    public bool IsOfWrite { get; init; }

    /// <summary>The <c>Location</c> header; null for none.</summary>
    public Uri? Location { get; init; }

    /// <summary>The alias of the silo that has responded; null for none.</summary>
    public string? Silo { get; init; }

    /// <summary>The alias of the ledger's leader; null for none.</summary>
    public string? Leader { get; init; }

    public bool IsSuccess => Status is >= 200 and < 300;

    /// <summary>True for a failure without one of Synod's problems. A proxy may send it after it has passed the request on.</summary>
    public bool IsForeign => !IsSuccess && ReadProblem().Code.Length == 0;

    /// <summary>The query in a header such as <c>Link: &lt;?cursor=x&gt;; rel="next"</c> (RFC 8288); null for none.</summary>
    public static string? NextPageIn(string? link) => link is ['<', '?', ..] ? link[1..link.IndexOf('>', StringComparison.Ordinal)] : null;

    /// <summary>Reads the body.</summary>
    /// <exception cref="SynodProtocolException">The body does not conform to the API.</exception>
    public T Read<T>(JsonTypeInfo<T> type)
        where T : class
    {
        if (Model is not null)
        {
            return (T)Model;
        }

        try
        {
            return JsonSerializer.Deserialize(Body, type) ?? throw new JsonException("The response is null.");
        }
        catch (JsonException exception)
        {
            throw Unreadable(exception);
        }
    }

    /// <summary>The error for a body that does not conform to the API.</summary>
    public SynodProtocolException Unreadable(Exception why) =>
        new("The response does not match Synod's API: " + why.Message, why) { IsOutcomeUnknown = IsOfWrite };

    /// <summary>The body as problem details. For any other body, such as a proxy's page, a problem is made from the status.</summary>
    public Problem ReadProblem()
    {
        try
        {
            var problem = JsonSerializer.Deserialize(Body, SynodJson.Default.Problem);
            if (problem?.Type is not null || problem?.Title is not null)
            {
                return problem;
            }
        }
        catch (JsonException)
        {
            // Not an answer of the service: only the status is used.
        }

        return new Problem(null, null, Status, Status switch
        {
            >= 300 and < 400 when Location is not null => $"The response redirects to {Location}. Use the service's final address.",
            UriTooLong => "The request's URL is too long for the server, or for a proxy in front of it.",
            _ => "The response has no problem details. It may come from a proxy or another service.",
        });
    }
}
