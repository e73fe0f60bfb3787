using System.Collections.Concurrent;
using System.Text.Json;

namespace Synod.Scenarios;

/// <summary>A new route, parameter, field or property of a command fails here until a scenario uses it.</summary>
[Trait("Tier", "Thorough")]
public sealed class CoverageTests
{
    [Fact]
    public async Task Scenarios_use_all_that_the_OpenAPI_document_offers()
    {
        RecordedServer[] servers = [new(), new() { IsSetBack = true }];
        await Task.WhenAll(servers.Select(PlayAllAsync));

        var unused =
            from operation in ApiDocument.Operations
            let used = servers.SelectMany(server => server.Answers)
                .Where(answer => answer.Status != 400 && operation.Path.IsMatch(answer.Request.Path.Split('?')[0])
                    && operation.Method == answer.Request.Method)
                .SelectMany(UsedBy)
            from part in OfferedBy(operation.Json).Except(used)
            select $"{operation.Method} {operation.Route}: {part}";

        // This server refuses these: it is in no consortium, whose scenarios read the members, and it has no provider of tokens.
        AssertNone(unused.Except([
            "GET /v1/ledgers/{ledger}/members: answer application/json",
            "PUT /v1/ledgers/{ledger}/members/next: answer application/json",
            "DELETE /v1/ledgers/{ledger}/members/next: answer application/json",
            "GET /.well-known/oauth-protected-resource: answer application/json"]));
    }

    [Fact]
    public async Task Scenarios_set_every_property_of_every_command()
    {
        var application = new RecordedApplication();
        await PlayAllAsync(application);

        // A property that has the same value in all commands counts as untested.
        var unused =
            from property in CommandPathTests.OfClients
            let commands = application.Commands.Where(property.DeclaringType!.IsInstanceOfType)
            where commands.Select(property.GetValue).Distinct().Count() < 2
            select $"{property.DeclaringType!.Name}.{property.Name}";

        AssertNone(unused);
    }

    private static void AssertNone(IEnumerable<string> unused) =>
        Assert.False(unused.Any(), "No scenario uses:\n" + string.Join('\n', unused));

    private static async Task PlayAllAsync(Setting setting)
    {
        await setting.InitializeAsync();
        try
        {
            var scenarios = new Played(setting);
            await Parallel.ForEachAsync(Scenario.All, async (scenario, _) => await (Task)scenario.Invoke(scenarios, null)!);
        }
        finally
        {
            await setting.DisposeAsync();
        }
    }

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

#pragma warning disable xUnit1000 // Not public, so that xUnit does not run its scenarios a second time.
    private sealed class Played(Setting setting) : Scenario(setting);
#pragma warning restore xUnit1000

    private sealed class RecordedServer : Server
    {
        public ConcurrentBag<Answer> Answers { get; } = [];

        internal override async Task<Answer> SendAsync(Request request)
        {
            var answer = await base.SendAsync(request);
            Answers.Add(answer);
            return answer;
        }
    }
}
