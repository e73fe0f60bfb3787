using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Json.Schema;

namespace Synod.Scenarios;

/// <summary>docs/openapi.json, and the validation of values against its schemas.</summary>
internal static class ApiDocument
{
    public static readonly JsonElement Root = JsonElement.Parse(File.ReadAllBytes(Checkout.PathOf("docs/openapi.json")));

    private static readonly ConcurrentDictionary<string, Lazy<JsonSchema>> Schemas = new();

    /// <summary>All operations. The pattern of a path has a group for each parameter.</summary>
    public static IReadOnlyList<(string Method, string Route, Regex Path, JsonElement Json)> Operations { get; } =
    [
        .. from route in Root.Fields("paths")
           let path = new Regex("^" + Regex.Replace(route.Name.Replace("{tile}", "(?<tile>.+)"), @"\{(\w+)\}", "(?<$1>[^/]+)") + "$")
           from operation in route.Value.Fields()
           select (operation.Name.ToUpperInvariant(), route.Name, path, operation.Value),
    ];

    public static JsonElement Resolve(string reference) => Root.Find(reference.Split('/')[1..])!.Value;

    public static JsonElement? Find(this JsonElement value, params string[] path) => path.Length == 0 ? value
        : value.ValueKind == JsonValueKind.Object && value.TryGetProperty(path[0], out var inner) ? inner.Find(path[1..])
        : null;

    public static JsonElement[] Items(this JsonElement value, params string[] path) =>
        value.Find(path) is { ValueKind: JsonValueKind.Array } items ? [.. items.EnumerateArray()] : [];

    public static JsonProperty[] Fields(this JsonElement value, params string[] path) =>
        value.Find(path) is { ValueKind: JsonValueKind.Object } fields ? [.. fields.EnumerateObject()] : [];

    /// <summary>The places where a value breaks a schema of the document.</summary>
    public static IEnumerable<string> Errors(JsonElement schema, JsonElement value)
    {
        var built = Schemas.GetOrAdd(schema.GetRawText(), _ => new(() => JsonSchema.FromText(
            Strict(schema)!.ToJsonString(), new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() }))).Value;
        return Evaluate(OutputFormat.Flag).IsValid ? [] : ErrorsIn(Evaluate(OutputFormat.Hierarchical)).DefaultIfEmpty("does not fit");

        EvaluationResults Evaluate(OutputFormat format) =>
            built.Evaluate(value, new EvaluationOptions { OutputFormat = format, RequireFormatValidation = true });
    }

    private static IEnumerable<string> ErrorsIn(EvaluationResults result) => result.IsValid ? [] : (result.Errors ?? [])
        .Select(error => $"{result.InstanceLocation} {error.Value}").Concat((result.Details ?? []).SelectMany(ErrorsIn));

    // Resolves references. The document allows further fields in answers, for later versions. Here every field has to be declared.
    private static JsonNode? Strict(JsonElement schema)
    {
        if (schema.Find("$ref") is { } reference)
        {
            return Strict(Resolve(reference.GetString()!));
        }

        JsonNode? copy = schema.ValueKind switch
        {
            JsonValueKind.Array => new JsonArray([.. schema.Items().Select(Strict)]),
            JsonValueKind.Object => new JsonObject(schema.Fields().Select(field => KeyValuePair.Create(field.Name, Strict(field.Value)))),
            _ => JsonValue.Create(schema),
        };
        if (schema.Find("properties") is not null)
        {
            copy!["additionalProperties"] = false;
        }

        return copy;
    }
}
