using System.Text.Json.Nodes;

namespace Synod.Gateway.Tests;

/// <summary>The gateway embeds docs/openapi.json, clients are generated from it, and the scenarios are checked against it.</summary>
public sealed class CommittedDocumentTests
{
    [Fact]
    public async Task The_committed_document_describes_the_routes()
    {
        var generated = await GatewayDocument.GenerateAsync();
        var file = Checkout.PathOf("docs/openapi.json");
        if (Environment.GetEnvironmentVariable("UPDATE_OPENAPI") == "1")
        {
            await File.WriteAllTextAsync(file, generated);
        }

        Assert.True(
            generated == await File.ReadAllTextAsync(file),
            "docs/openapi.json is outdated. Type: dotnet test tests/Synod.Service.Tests --filter CommittedDocument -e UPDATE_OPENAPI=1");
    }

    [Fact]
    public void Null_is_a_choice_of_its_own_since_NSwag_skips_choices_that_allow_it()
    {
        var document = JsonNode.Parse(File.ReadAllText(Checkout.PathOf("docs/openapi.json")));

        Assert.NotEmpty(Choices(document));
        Assert.Empty(Choices(document).Select(choice => choice!["type"]).OfType<JsonArray>().Select(types => types.GetPath()));

        static IEnumerable<JsonNode?> Choices(JsonNode? node) => node switch
        {
            JsonObject all => all.SelectMany(one => Choices(one.Value)).Concat((all["oneOf"] ?? all["anyOf"])?.AsArray() ?? []),
            JsonArray all => all.SelectMany(Choices),
            _ => [],
        };
    }
}
