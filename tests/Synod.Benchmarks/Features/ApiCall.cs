using System.Net.Http.Headers;
using System.Text.Json;

namespace Synod.Benchmarks.Features;

/// <summary>A request of the HTTP API.</summary>
/// <param name="Path">The path and the query, from the root.</param>
internal sealed record ApiCall(HttpMethod Method, string Path, HttpContent? Body = null)
{
    /// <summary>True if further pages are read, until the list ends or has given <see cref="Turn.Page"/> items.</summary>
    public bool IsList { get; init; }

    public static HttpContent Json(object body) => new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body))
    {
        Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
    };
}
