using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.RegularExpressions;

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
        var document = (await Server.Document).Json;

        var unused =
            from route in document.GetProperty("paths").EnumerateObject()
            let pattern = new Regex("^" + Regex.Replace(route.Name.Replace("{tile}", ".+"), @"\{\w+\}", "[^/]+") + "$")
            from operation in route.Value.EnumerateObject()
            let used = servers.SelectMany(server => server.Answers)
                .Where(answer => answer.Status != 400 && pattern.IsMatch(answer.Request.Path.Split('?')[0])
                    && operation.Name.Equals(answer.Request.Method, StringComparison.OrdinalIgnoreCase))
                .SelectMany(UsedBy)
            from part in OfferedBy(operation.Value, document).Except(used)
            select $"{operation.Name} {route.Name}: {part}";

        // This server refuses both: it is in no consortium, whose scenarios read the members, and it has no provider of tokens.
        AssertNone(unused.Except([
            "get /v1/ledgers/{ledger}/members: answer application/json",
            "get /.well-known/oauth-protected-resource: answer application/json"]));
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

    private static IEnumerable<string> OfferedBy(JsonElement operation, JsonElement document) =>
    [
        "the route",
        .. Items(operation, "parameters").Where(parameter => parameter.GetProperty("in").GetString() != "path")
            .Select(parameter => "parameter " + parameter.GetProperty("name")),
        .. Fields(operation, "requestBody").SelectMany(body => Fields(body.Value)).Where(content => content.Name.Contains('/'))
            .SelectMany(content => FieldsOf(content.Value.GetProperty("schema"), "field ", document).Append("body " + content.Name)),
        .. Fields(operation, "responses").Where(response => response.Name.StartsWith('2'))
            .SelectMany(response => Fields(response.Value, "content")).Select(content => "answer " + content.Name),
    ];

    private static IEnumerable<string> FieldsOf(JsonElement schema, string above, JsonElement document) =>
        schema.TryGetProperty("$ref", out var reference)
            ? FieldsOf(reference.GetString()!.Split('/')[1..].Aggregate(document, (node, name) => node.GetProperty(name)), above, document)
            : Items(schema, "oneOf").Concat(Items(schema, "anyOf")).Concat(schema.TryGetProperty("items", out var item) ? [item] : [])
                .SelectMany(inner => FieldsOf(inner, above, document))
                .Concat(Fields(schema, "properties")
                    .SelectMany(field => FieldsOf(field.Value, $"{above}{field.Name}.", document).Append(above + field.Name)));

    private static IEnumerable<string> UsedBy(Answer answer)
    {
        var request = answer.Request;
        var query = request.Path.Split('?', 2).Skip(1).SelectMany(all => all.Split('&')).Select(pair => pair.Split('=')[0]);
        return
        [
            "the route", "body " + request.MediaType.Split(';')[0],
            "answer " + answer.Headers.GetValueOrDefault("Content-Type")?.Split(';')[0],
            .. query.Select(name => Regex.Replace(name, @"^metadata\..*", "metadata.KEY")).Concat(request.Headers.Select(one => one.Name))
                .Select(name => "parameter " + name),
            .. request is { MediaType: "application/json", Body: { } json }
                ? FieldsIn(JsonDocument.Parse(json).RootElement, "field ")
                : Regex.Matches(request.Body ?? "", "; name=\"(.+?)\"").Select(part => "field " + part.Groups[1].Value),
        ];
    }

    private static IEnumerable<string> FieldsIn(JsonElement value, string above) => value.ValueKind == JsonValueKind.Array
        ? value.EnumerateArray().SelectMany(item => FieldsIn(item, above))
        : Fields(value).SelectMany(field => FieldsIn(field.Value, $"{above}{field.Name}.").Append(above + field.Name));

    private static JsonElement[] Items(JsonElement value, string name) =>
        value.TryGetProperty(name, out var items) ? [.. items.EnumerateArray()] : [];

    private static JsonProperty[] Fields(JsonElement value, string name) => value.TryGetProperty(name, out var inner) ? Fields(inner) : [];

    private static JsonProperty[] Fields(JsonElement value) => value.ValueKind == JsonValueKind.Object ? [.. value.EnumerateObject()] : [];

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
