using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Gateway;

/// <summary>Serves docs/openapi.json, which the build embeds, without the paths that this host lacks.</summary>
internal static class DocumentEndpoint
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        byte[]? document = null;
        routes.MapGet("/openapi/v1.json", http =>
        {
            document ??= Read(routes.ServiceProvider.GetRequiredService<EndpointDataSource>());
            return TypedResults.Bytes(document, "application/json;charset=utf-8").ExecuteAsync(http);
        }).ExcludeFromDescription().WithMetadata(new ForEveryCaller()).LimitAnswers();
    }

    private static byte[] Read(EndpointDataSource source)
    {
        var mapped = source.Endpoints.Select(endpoint => endpoint.Metadata.GetMetadata<OperationDoc>()?.Id).OfType<string>().ToHashSet();
        using var file = typeof(DocumentEndpoint).Assembly.GetManifestResourceStream("openapi.json")!;
        var document = JsonNode.Parse(file)!;
        var paths = document["paths"]!.AsObject();
        foreach (var (path, operations) in paths.ToArray())
        {
            if (!operations!.AsObject().Any(operation => mapped.Contains((string)operation.Value!["operationId"]!)))
            {
                paths.Remove(path);
            }
        }

        using var bytes = new MemoryStream();
        using (var writer = new Utf8JsonWriter(bytes, new() { Encoder = GatewayJson.Written.Encoder, Indented = true }))
        {
            document.WriteTo(writer);
        }

        return bytes.ToArray();
    }
}
