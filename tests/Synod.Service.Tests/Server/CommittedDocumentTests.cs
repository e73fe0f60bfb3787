namespace Synod.Server.Tests;

/// <summary>Clients are generated from docs/openapi.json, and the scenarios are checked against it.</summary>
public sealed class CommittedDocumentTests
{
    [Fact]
    public async Task The_committed_document_is_the_one_that_a_server_serves()
    {
        using var scratch = new Scratch();
        await using var server = await SynodServer.StartAsync(
            new ServerOptions(scratch.Data, "http://127.0.0.1:0"), TextWriter.Null, CancellationToken.None);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };
        var served = (await http.GetStringAsync("/openapi/v1.json")).ReplaceLineEndings("\n");
        var file = Path.Combine(Checkout.Root, "docs", "openapi.json");
        if (Environment.GetEnvironmentVariable("UPDATE_OPENAPI") == "1")
        {
            await File.WriteAllTextAsync(file, served);
        }

        Assert.True(
            served == await File.ReadAllTextAsync(file),
            "docs/openapi.json is outdated. Type: dotnet test tests/Synod.Service.Tests --filter CommittedDocument -e UPDATE_OPENAPI=1");
    }
}
