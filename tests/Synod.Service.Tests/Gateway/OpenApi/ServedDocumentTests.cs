using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Synod.Server;

namespace Synod.Gateway.Tests;

/// <summary>Each host serves the part of docs/openapi.json that it answers.</summary>
public sealed class ServedDocumentTests
{
    private readonly JsonNode _committed = JsonNode.Parse(File.ReadAllText(Checkout.PathOf("docs/openapi.json")))!;

    [Fact]
    public async Task A_server_serves_the_whole_document()
    {
        using var scratch = new Scratch();
        await using var server = await SynodServer.StartAsync(
            new ServerOptions(scratch.Data, "http://127.0.0.1:0"), TextWriter.Null, CancellationToken.None);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };

        Assert.True(JsonNode.DeepEquals(_committed, await http.GetFromJsonAsync<JsonNode>("/openapi/v1.json")));
    }

    [Fact]
    public async Task An_application_leaves_out_the_previews_of_imports()
    {
        await using var host = await GatewayHost.StartAsync();

        var served = await host.Client.GetFromJsonAsync<JsonNode>("/openapi/v1.json");

        Assert.Equal(
            new[] { Server.Previews.PreviewWork.OfImport.Route, Server.Previews.PreviewWork.OfReconciliation.Route },
            PathsOf(_committed).Except(PathsOf(served!)));
    }

    private static IEnumerable<string> PathsOf(JsonNode document) => document["paths"]!.AsObject().Select(path => path.Key);
}
