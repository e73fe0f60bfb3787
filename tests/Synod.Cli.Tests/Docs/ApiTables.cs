using System.Text.Json.Nodes;

namespace Synod.Cli.Tests;

/// <summary>The tables of docs/reference/api, from docs/openapi.json.</summary>
internal sealed class ApiTables
{
    // errors.md describes these once for all routes.
    private static readonly string[] CommonErrors =
    [
        "malformed-request", "unauthorized", "forbidden", "other-site", "ledger-not-found", "request-timeout", "too-large",
        "unsupported-media-type", "overloaded", "headers-too-large", "internal-error", "no-quorum", "fenced", "starting", "draining",
        "stopped", "clock", "follower", "outcome-unknown", "ledger-sealed", "ledger-deleted",
    ];

    private static readonly string[] QueryHeader = ["Parameter", "Type", "Description"];

    private readonly JsonNode _document = JsonNode.Parse(File.ReadAllText(Checkout.PathOf("docs/openapi.json")))!;
    private readonly Dictionary<string, JsonNode> _operations;

    public ApiTables() => _operations = _document["paths"]!.AsObject()
        .SelectMany(path => path.Value!.AsObject().Select(method => method.Value!))
        .ToDictionary(operation => $"{operation["operationId"]}");

    public IEnumerable<string> OperationIds => _operations.Keys;

    public static string Common() => Markdown.Paragraph(Markdown.Codes(CommonErrors) + ".");

    public string Routes(IEnumerable<string> ids) => Markdown.Table(
        ["Route", "Description", "Success"],
        from id in ids
        let statuses = Responses(id).Select(response => response.Key).Where(status => status[0] < '4')
        select new[] { Route(id), $"{_operations[id]["summary"]}", string.Join(", ", statuses) });

    public string Errors(IEnumerable<string> ids)
    {
        const string Link = "[common errors](errors.md#common-errors)";
        var rows = ids
            .Select(id => new[]
            {
                Route(id).Replace("/v1/ledgers/{ledger}/", "…/", StringComparison.Ordinal), string.Join("; ", SpecificErrors(id)),
            })
            .Where(row => row[1].Length > 0)
            .GroupBy(row => row[1], row => row[0], (errors, routes) => new[] { string.Join(", ", routes), errors })
            .ToList();
        return rows.Count == 0
            ? $"Only the {Link} apply.\n"
            : $"These [errors](errors.md#error-types) apply in addition to the {Link}.\n\n{Markdown.Table(["Route", "Errors"], rows)}";
    }

    public string ListParameters() => Markdown.Table(QueryHeader, ListRows());

    public string Query(string id)
    {
        var rows = Parameters(id).ToList();
        var shared = rows.FindAll(row => ListRows().Any(other => Enumerable.SequenceEqual(row, other)));
        var table = shared.Count == rows.Count ? "" : Markdown.Table(QueryHeader, rows.Except(shared));
        var names = string.Join(", ", shared.Select(row => row[0]));
        return shared.Count == 0 ? table : $"{table}\n[List parameters](README.md#list-parameters): {names}.\n".TrimStart();
    }

    /// <summary>The fields of a schema, and of those of its fields that are named as <paramref name="nested"/>.</summary>
    public string Fields(string name, string[] nested, bool isRequest)
    {
        return Markdown.Table([isRequest ? "Request field" : "Field", "Type", "Description"], Rows(Schema(name), ""));

        IEnumerable<string[]> Rows(JsonNode schema, string prefix) =>
            from field in schema["properties"]!.AsObject()
            let value = Alternatives(field.Value).First()
            let items = value["items"]
            let path = prefix + field.Key
            let isRequired = isRequest && Words(schema["required"]).Contains(field.Key)
            let description = field.Value["description"] ?? value["description"] ?? Resolve(items ?? value)["description"]
                ?? throw new KeyNotFoundException($"docs/openapi.json has no description of {name}.{path}.")
            let inner = nested.Contains(path) ? Rows(Resolve(items ?? value), path + (items is null ? "." : "[].")) : []
            from row in inner.Prepend([$"`{path}`", TypeOf(field.Value) + (isRequired ? ", required" : ""), $"{description}"])
            select row;
    }

    private static IEnumerable<string> Words(JsonNode? node) =>
        node is JsonArray array ? array.OfType<JsonNode>().Select(word => $"{word}") : node is null ? [] : [$"{node}"];

    private static IEnumerable<JsonNode> Alternatives(JsonNode schema) => (schema["oneOf"] ?? schema["anyOf"]) is JsonArray choices
        ? choices.OfType<JsonNode>().Where(choice => $"{choice["type"]}" != "null")
        : [schema];

    private static string Range(JsonNode schema, string least, string most) =>
        schema[most] is { } limit && (decimal)limit != int.MaxValue ? $" ({schema[least] ?? 0} to {limit})" : "";

    // The journal has all parameters that lists share, and no others.
    private IEnumerable<string[]> ListRows() => Parameters("GetJournal");

    private IEnumerable<string[]> Parameters(string id) =>
        from parameter in _operations[id]["parameters"]!.AsArray()
        where $"{parameter["in"]}" == "query"
        select new[] { $"`{parameter["name"]}`", TypeOf(parameter["schema"]!), $"{parameter["description"]}" };

    private string TypeOf(JsonNode schema) =>
        string.Join(" or ", Alternatives(schema).Select(Resolve).Select(NameOf).Distinct())
        + (schema["default"] is { } value ? $"; default `{value}`" : "");

    private string NameOf(JsonNode schema) => Words(schema["type"]).FirstOrDefault(type => type != "null") switch
    {
        _ when schema["enum"] is JsonArray { Count: <= 10 } values => Markdown.Codes(Words(values)),
        "array" => $"array{Range(schema, "minItems", "maxItems")} of {TypeOf(schema["items"]!)}",
        "integer" => "integer" + Range(schema, "minimum", "maximum"),
        "string" => (string?)schema["format"] ?? "string",
        var type => type ?? "object",
    };

    private IEnumerable<string> SpecificErrors(string id) =>
        from response in Responses(id)
        let names = Markdown.Codes($"{response.Value["description"]}".Split(", ").Except(CommonErrors))
        where response.Key[0] >= '4' && names.Length > 0
        select $"{response.Key} {names}";

    private string Route(string id) =>
        $"`{_operations[id].GetPropertyName().ToUpperInvariant()} {_operations[id].Parent!.GetPropertyName()}`";

    private JsonObject Responses(string id) => _operations[id]["responses"]!.AsObject();

    private JsonNode Resolve(JsonNode schema) => schema["$ref"] is { } reference ? Schema($"{reference}".Split('/')[^1]) : schema;

    private JsonNode Schema(string name) =>
        _document["components"]!["schemas"]![name] ?? throw new KeyNotFoundException($"docs/openapi.json has no schema {name}.");
}
