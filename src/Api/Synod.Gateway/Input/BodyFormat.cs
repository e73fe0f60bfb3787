using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Synod.Gateway;

/// <summary>How the body of a request is written.</summary>
internal enum BodyFormat
{
    /// <summary>There is no body.</summary>
    None,

    /// <summary>One JSON value (RFC 8259).</summary>
    Json,

    /// <summary>One JSON value a line.</summary>
    Lines,

    /// <summary>The binary form of many items (docs/reference/formats.md, "Bulk transactions").</summary>
    Bulk,
}

/// <summary>The formats that an endpoint accepts for a body.</summary>
internal enum BodyTypes
{
    /// <summary>One JSON value.</summary>
    Json,

    /// <summary>One JSON value, or JSON lines.</summary>
    JsonOrLines,

    /// <summary>One JSON value, JSON lines, or the bulk format.</summary>
    JsonOrLinesOrBulk,
}

/// <summary>Reads the headers that say how a body is written.</summary>
internal static class BodyFormats
{
    private static readonly Problem Compressed = new(
        ProblemType.UnsupportedMediaType, "Compressed bodies are not supported. Send the body without Content-Encoding.")
    {
        AcceptEncoding = "identity",
    };

    /// <summary>The format of a body.</summary>
    /// <param name="types">The accepted formats.</param>
    /// <param name="refusal">Why the body is refused; null if it is accepted, or there is none.</param>
    public static BodyFormat Of(HttpRequest request, BodyTypes types, out Problem? refusal)
    {
        var format = FormatOf(request, types);
        refusal = IsCompressed(request) ? Compressed : format == BodyFormat.None ? Unsupported(request.ContentType, types) : null;
        return format;
    }

    // None for a type that is not accepted here.
    private static BodyFormat FormatOf(HttpRequest request, BodyTypes types)
    {
        if (request.ContentType == "application/json")
        {
            return BodyFormat.Json;
        }

        if (!MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            || (type.Charset.HasValue && !HeaderUtilities.RemoveQuotes(type.Charset).Equals("utf-8", StringComparison.OrdinalIgnoreCase)))
        {
            return BodyFormat.None;
        }

        return Is("application/json") ? BodyFormat.Json
            : types >= BodyTypes.JsonOrLines && Is(NdJson.MediaType) ? BodyFormat.Lines
            : types >= BodyTypes.JsonOrLinesOrBulk && Is(BulkTransactions.MediaType) ? BodyFormat.Bulk
            : BodyFormat.None;

        bool Is(string name) => type.MediaType.Equals(name, StringComparison.OrdinalIgnoreCase);
    }

    private static bool IsCompressed(HttpRequest request) => request.Headers.ContentEncoding is { Count: > 0 } codings
        && codings.Any(coding => !string.IsNullOrEmpty(coding) && !coding.Equals("identity", StringComparison.OrdinalIgnoreCase));

    private static Problem Unsupported(string? sent, BodyTypes types)
    {
        var others = types switch
        {
            BodyTypes.Json => "",
            BodyTypes.JsonOrLines => " Several items can also be sent as application/x-ndjson.",
            _ => $" Several items can also be sent as application/x-ndjson or {BulkTransactions.MediaType}.",
        };
        var fault = sent is null ? "The request has no Content-Type." : $"The Content-Type {InvalidText.Quote(sent)} is not supported.";
        return new Problem(ProblemType.UnsupportedMediaType, $"{fault} Send JSON in UTF-8, with Content-Type: application/json.{others}");
    }
}
