using System.Text.Json.Nodes;

namespace Synod.Server.Tests;

/// <summary>An operation of the OpenAPI document that takes JSON.</summary>
/// <param name="Fields">Whether each field allows null, by its path, such as <c>.transfers[0].amount</c>.</param>
internal sealed record DocumentedWrite(HttpMethod Method, string Route, IReadOnlyDictionary<string, bool> Fields);

/// <summary>Reads the writes from docs/openapi.json.</summary>
internal static class DocumentedWrites
{
    private static readonly JsonNode Document = JsonNode.Parse(File.ReadAllText(Checkout.PathOf("docs/openapi.json")))!;

    public static IReadOnlyDictionary<string, DocumentedWrite> ById { get; } = (
        from route in Document["paths"]!.AsObject()
        from operation in route.Value!.AsObject()
        let body = (operation.Value as JsonObject)?["requestBody"]?["content"]?["application/json"]?["schema"]
        where body is not null
        let write = new DocumentedWrite(HttpMethod.Parse(operation.Key), route.Key, FieldsOf(body, "").ToDictionary())
        select (operation.Value!["operationId"]!.ToString(), write)).ToDictionary();

    private static IEnumerable<(string Path, bool AllowsNull)> FieldsOf(JsonNode schema, string path)
    {
        foreach (var choice in ChoicesOf(schema))
        {
            var members = (choice["properties"]?.AsObject() ?? []).Select(field => ($"{path}.{field.Key}", field.Value!));
            foreach (var (inner, type) in choice["items"] is { } items ? [($"{path}[0]", items)] : members)
            {
                yield return (inner, ChoicesOf(type).Any(AllowsNull));
                foreach (var deeper in FieldsOf(type, inner))
                {
                    yield return deeper;
                }
            }
        }
    }

    private static bool AllowsNull(JsonNode schema) => schema["type"]?.ToJsonString().Contains("null", StringComparison.Ordinal) == true;

    private static IEnumerable<JsonNode> ChoicesOf(JsonNode schema)
    {
        if (schema["$ref"] is { } name)
        {
            return ChoicesOf(Document["components"]!["schemas"]![name.ToString().Split('/')[^1]]!);
        }

        return schema["oneOf"] is JsonArray choices ? choices.SelectMany(choice => ChoicesOf(choice!)) : [schema];
    }
}
