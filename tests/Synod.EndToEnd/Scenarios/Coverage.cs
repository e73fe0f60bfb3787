using System.Text.Json;
using Synod.Ledger;

namespace Synod.Scenarios;

/// <summary>A new route, parameter, field or property of a command fails these checks until a scenario uses it.</summary>
internal static class Coverage
{
    // A server refuses these: it is in no consortium, whose scenarios read the members, and it has no provider of tokens.
    private static readonly string[] NotOnAServer =
    [
        "GET /v1/ledgers/{ledger}/members: answer application/json",
        "PUT /v1/ledgers/{ledger}/members/next: answer application/json",
        "DELETE /v1/ledgers/{ledger}/members/next: answer application/json",
        "GET /.well-known/oauth-protected-resource: answer application/json",
    ];

    /// <summary>True for a route that only a store with a second timeline serves.</summary>
    public static bool NeedsTimeline(string route) => route.Contains("/timelines/", StringComparison.Ordinal);

    /// <summary>Asserts that a server's answers use all that the OpenAPI document offers on some routes.</summary>
    public static void AssertRoutesAreUsed(IEnumerable<Answer> answers, Func<string, bool> selectsRoute)
    {
        var operations = ApiDocument.Operations.Where(operation => selectsRoute(operation.Route)).ToArray();
        var unused =
            from operation in operations
            let used = answers
                .Where(answer => answer is { Status: not 400, Request.IsProbe: false } && operation.Method == answer.Request.Method)
                .Where(answer => operation.Path.IsMatch(answer.Request.Path.Split('?')[0]))
                .SelectMany(UsedBy)
            from part in OfferedBy(operation.Json).Except(used)
            select $"{operation.Method} {operation.Route}: {part}";

        Assert.NotEmpty(operations);
        AssertNone(unused.Except(NotOnAServer));
    }

    /// <summary>Asserts that each property that clients set has at least two values among the commands.</summary>
    public static void AssertPropertiesAreUsed(IEnumerable<Command> commands) => AssertNone(
        from property in CommandPathTests.OfClients
        where commands.Where(property.DeclaringType!.IsInstanceOfType).Select(property.GetValue).Distinct().Count() < 2
        select $"{property.DeclaringType!.Name}.{property.Name}");

    private static void AssertNone(IEnumerable<string> unused) =>
        Assert.False(unused.Any(), "No scenario uses:\n" + string.Join('\n', unused));

    private static IEnumerable<string> OfferedBy(JsonElement operation) =>
    [
        "the route",
        .. operation.Items("parameters").Where(parameter => parameter.GetProperty("in").GetString() != "path")
            .Select(parameter => "parameter " + parameter.GetProperty("name")),
        .. operation.Fields("requestBody").SelectMany(body => body.Value.Fields()).Where(content => content.Name.Contains('/'))
            .SelectMany(content => FieldsOf(content.Value.GetProperty("schema"), "field ").Append("body " + content.Name)),
        .. operation.Fields("responses").Where(response => response.Name.StartsWith('2'))
            .SelectMany(response => response.Value.Fields("content")).Select(content => "answer " + content.Name),
    ];

    private static IEnumerable<string> FieldsOf(JsonElement schema, string above) =>
        schema.TryGetProperty("$ref", out var reference)
            ? FieldsOf(ApiDocument.Resolve(reference.GetString()!), above)
            : schema.Items("oneOf").Concat(schema.Items("anyOf")).Concat(schema.TryGetProperty("items", out var item) ? [item] : [])
                .SelectMany(inner => FieldsOf(inner, above))
                .Concat(schema.Fields("properties")
                    .SelectMany(field => FieldsOf(field.Value, $"{above}{field.Name}.").Append(above + field.Name)));

    private static IEnumerable<string> UsedBy(Answer answer)
    {
        var request = answer.Request;
        var query = request.Path.Split('?', 2).Skip(1).SelectMany(all => all.Split('&')).Select(pair => pair.Split('=')[0]);
        return
        [
            "the route", "body " + request.MediaType.Split(';')[0],
            "answer " + answer.MediaType,
            .. query.Select(name => name.Split('.')[0]).Concat(request.Headers.Select(one => one.Name))
                .Select(name => "parameter " + name),
            .. request is { MediaType: "application/json", Body: { } json }
                ? FieldsIn(JsonDocument.Parse(json).RootElement, "field ")
                : request.FormFields.Select(name => "field " + name),
        ];
    }

    private static IEnumerable<string> FieldsIn(JsonElement value, string above) => value.ValueKind == JsonValueKind.Array
        ? value.EnumerateArray().SelectMany(item => FieldsIn(item, above))
        : value.Fields().SelectMany(field => FieldsIn(field.Value, $"{above}{field.Name}.").Append(above + field.Name));
}
