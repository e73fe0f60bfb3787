using System.Net.Mime;
using Microsoft.OpenApi;

namespace Synod.Gateway.Tests;

/// <summary>The headers of requests and answers in the OpenAPI document.</summary>
internal static class HeaderDocs
{
    public static void AddTo(OpenApiOperation operation, OperationDoc doc)
    {
        (bool Applies, string Name, string Description)[] ofRequest =
        [
            (doc.TakesKey, HeaderInput.IdempotencyKey,
                "The transaction id, with or without quotes. If the body has an id too, they must be equal."),
            (doc.HasETag, "If-None-Match", "The ETag of an earlier response."),
            (doc.OtherType == MediaTypeNames.Text.EventStream, "Last-Event-ID", "The cursor of an event, in place of after."),
        ];
        foreach (var (_, name, description) in ofRequest.Where(header => header.Applies))
        {
            (operation.Parameters ??= []).Add(Parameter(name, description));
        }

        foreach (var (status, response) in operation.Responses!)
        {
            ((OpenApiResponse)response).Headers = OfAnswer(status, doc).Where(header => header.Applies).ToDictionary(
                header => header.Name, IOpenApiHeader (header) => new OpenApiHeader { Description = header.Description, Schema = Text() });
        }
    }

    public static OpenApiParameter Parameter(string name, string description, bool isRequired = false) =>
        new() { Name = name, In = ParameterLocation.Header, Description = description, Required = isRequired, Schema = Text() };

    private static (bool Applies, string Name, string Description)[] OfAnswer(string status, OperationDoc doc) =>
    [
        (status is "200" or "304" && doc.HasETag, "ETag", "The block that the read saw: \"<shard>.<height>.<hash>\"."),
        (status is "200" && doc.OtherType == MediaTypeNames.Text.Csv && doc.Query.Contains(QueryDoc.Cursor), "Link",
            "With CSV, the address of the next page, if there is one (RFC 8288)."),
        (status is "200" && doc.Id == StatementFileEndpoints.Id, "Link", "The address of the next file, if there is one (RFC 8288)."),
        (status is "200" && doc.OtherType == MediaTypeNames.Text.EventStream, "X-Accel-Buffering",
            "With server-sent events: no, so that nginx passes each event on at once."),
        (status is "201", "Location", "Where it can be read."),
        (status is "401", "WWW-Authenticate", "The scheme: Bearer."),
        (status is "415", "Accept-Encoding", "identity, if the body was compressed."),
        (status is "429" or "503", "Retry-After", "Seconds to wait before a retry."),
    ];

    private static OpenApiSchema Text() => new() { Type = JsonSchemaType.String };
}
