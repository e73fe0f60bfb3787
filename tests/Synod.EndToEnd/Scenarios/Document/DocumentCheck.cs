using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;

namespace Synod.Scenarios;

/// <summary>Holds a request and its answer to the OpenAPI document.</summary>
internal static class DocumentCheck
{
    private const string Json = "application/json";
    private const string NdJson = "application/x-ndjson";

    // The headers that belong to HTTP or to the process, and to no operation.
    private static readonly string[] General =
    [
        "Accept", "Cache-Control", "Content-Length", "Content-Type", "Date", "Transfer-Encoding", "Vary", "X-Content-Type-Options",
        "Synod-Leader", "Synod-Silo",
    ];

    /// <summary>The contradictions. A request may break the document only if the service refuses it before the ledger's rules.</summary>
    public static IEnumerable<string> Errors(Answer answer)
    {
        var (method, path) = (answer.Request.IsRead ? "GET" : answer.Request.Method, answer.Request.Path.Split('?')[0]);
        var (_, _, route, operation) = ApiDocument.Operations.FirstOrDefault(one => one.Method == method && one.Path.IsMatch(path));
        return route is null ? Unless(answer.Status is 404 or 405, "undeclared route")
            : !WasValid(answer.Status) ? OfAnswer(operation, answer)
            : [.. OfParameters(operation, answer.Request, route.Match(path)), .. OfBody(operation, answer), .. OfAnswer(operation, answer)];
    }

    private static bool WasValid(int status) => status is < 400 or 422;

    private static string[] Unless(bool holds, string error) => holds ? [] : [error];

    private static IEnumerable<string> OfParameters(JsonElement operation, Request request, Match path)
    {
        var query = QueryHelpers.ParseQuery(request.Path[path.Length..]);
        (string Place, string Name, string?[] Values)[] given =
        [
            .. path.Groups.Values.Skip(1).Select(group => ("path", group.Name, new string?[] { Uri.UnescapeDataString(group.Value) })),
            .. query.Select(pair => ("query", pair.Key, pair.Value.ToArray())),
            .. request.Headers.ExceptBy(General, one => one.Name).Select(one => ("header", one.Name, new string?[] { one.Value })),
        ];
        return
            from one in given
            let declared = operation.Items("parameters").FirstOrDefault(parameter =>
                parameter.GetProperty("in").ValueEquals(one.Place) && parameter.GetProperty("name").ValueEquals(one.Name.Split('.')[0]))
            from error in declared.Find("schema") is { } schema
                ? ApiDocument.Errors(schema, ValueOf(schema, one.Name, one.Values))
                : ["is undeclared"]
            select $"{one.Place} {one.Name} {error}";
    }

    private static JsonElement ValueOf(JsonElement schema, string name, string?[] texts) =>
        JsonSerializer.SerializeToElement<object?>(schema.Find("type")?.GetString() switch
        {
            "array" => texts,
            "object" => new Dictionary<string, string?> { [name] = texts.Single() },
            not "string" when long.TryParse(texts.Single(), out var number) => number,
            _ => texts.Single(),
        });

    private static IEnumerable<string> OfBody(JsonElement operation, Answer answer)
    {
        var (body, type) = (answer.Request.Body, answer.Request.MediaType.Split(';')[0]);
        if (body is null && answer.Request.Bytes is null)
        {
            return Unless(operation.Find("requestBody", "required") is null, "no body");
        }

        if (operation.Find("requestBody", "content", type, "schema") is not { } schema)
        {
            return ["undeclared body " + type];
        }

        if (type == "multipart/form-data")
        {
            return answer.Request.FormFields.SelectMany(name => Unless(schema.Find("properties", name) is not null, "undeclared " + name));
        }

        string[] items = type == NdJson ? LinesOf(body!)
            : type != Json ? []
            : IsMany(operation, answer.Request) ? [.. JsonElement.Parse(body!).Items().Select(item => item.GetRawText())]
            : [body!];
        var results = answer.Status != 207 ? []
            : answer.MediaType == Json ? answer.Json.Items("results")
            : ValuesOf(answer);
        return items.Where((_, at) => results.Length == 0 || WasValid(results[at].GetProperty("status").GetInt32()))
            .SelectMany(item => ApiDocument.Errors(schema, JsonElement.Parse(item))).Select(error => "request " + error);
    }

    // The only exception: the two routes that take NDJSON also take arrays, and answer many items with the JSON of their status 207.
    private static bool IsMany(JsonElement operation, Request request) => operation.Find("requestBody", "content", NdJson) is not null
        && (request.Bytes is not null || request.Body?.TrimStart() is ['[', ..]);

    private static IEnumerable<string> OfAnswer(JsonElement operation, Answer answer)
    {
        var status = answer.Status is 200 or 201 && IsMany(operation, answer.Request) ? 207 : answer.Status;
        if (operation.Find("responses", $"{status}") is not { } response)
        {
            return ["undeclared status"];
        }

        var problems = response.GetProperty("description").GetString()!.Split(", ").Select(name => $"{status} {name}");
        return
        [
            .. answer.Headers.Keys.Except(General).Except(response.Fields("headers").Select(header => header.Name))
                .Select(name => "undeclared header " + name),
            .. Unless(answer.Problem is null || problems.Contains(answer.Problem), "undeclared problem"),
            .. response.Find("content", answer.MediaType, "schema") is { } schema
                ? ValuesOf(answer).SelectMany(value => ApiDocument.Errors(schema, value)).Select(error => "answer " + error)
                : Unless(answer.Bytes.Length == 0 && response.Find("content") is null, "undeclared answer " + answer.MediaType),
        ];
    }

    private static JsonElement[] ValuesOf(Answer answer) => answer.MediaType switch
    {
        NdJson => [.. LinesOf(answer.Text).Select(line => JsonElement.Parse(line))],
        Json or "application/problem+json" when answer.Request.Method != "HEAD" => [answer.Json],
        _ => [],
    };

    private static string[] LinesOf(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
