using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Synod.Benchmarks.StandIn;

/// <summary>A request to the stand-in, or one operation of a batch.</summary>
/// <param name="Account">The first segment of its path: the account of a table, or the container of a blob.</param>
/// <param name="Resource">The rest of its path, unescaped.</param>
internal sealed record StandInRequest(string Method, string Account, string Resource, string Query, IHeaderDictionary Headers, byte[] Body)
{
    /// <param name="target">The path and the query, as they were sent.</param>
    public static StandInRequest Of(string method, string target, IHeaderDictionary headers, byte[] body)
    {
        var parts = target.Split('?', 2);
        var path = Uri.UnescapeDataString(parts[0]).TrimStart('/').Split('/', 2);

        // The SDK may send a merge as a POST.
        var meant = (string?)headers["X-HTTP-Method"] ?? method;
        return new(meant, path[0], path.ElementAtOrDefault(1) ?? "", parts.ElementAtOrDefault(1) ?? "", headers, body);
    }

    /// <summary>The value of a header; null if it is missing.</summary>
    public string? Header(string name) => Headers[name];

    /// <summary>The value of a parameter of the query; null if it is missing.</summary>
    public string? Parameter(string name) => QueryHelpers.ParseQuery(Query).GetValueOrDefault(name);
}

/// <summary>A response of the stand-in.</summary>
internal sealed record StandInResponse(int Status, string? ContentType = null, ReadOnlyMemory<byte> Body = default)
{
    public const string Json = "application/json;odata=minimalmetadata;streaming=true;charset=utf-8";

    public Dictionary<string, string> Headers { get; } = [];

    /// <summary>An error of the table service.</summary>
    /// <param name="operation">The position of the failed operation in its batch, with which the service begins the message.</param>
    public static StandInResponse TableError(int status, string code, int operation = 0)
    {
        var body = $$"""{"odata.error":{"code":"{{code}}","message":{"lang":"en-US","value":"{{operation}}:{{code}}"} } }""";
        return new(status, Json, Encoding.UTF8.GetBytes(body)) { Headers = { ["x-ms-error-code"] = code } };
    }

    /// <summary>An error of the blob service.</summary>
    public static StandInResponse BlobError(int status, string code)
    {
        var body = $"<Error><Code>{code}</Code><Message>{code}</Message></Error>";
        return new(status, "application/xml", Encoding.UTF8.GetBytes(body)) { Headers = { ["x-ms-error-code"] = code } };
    }
}
