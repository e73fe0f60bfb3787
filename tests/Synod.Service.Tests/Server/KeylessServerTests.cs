using System.Net;
using System.Text;
using Synod.Gateway.Tests;

namespace Synod.Server.Tests;

/// <summary>Whom a server without keys serves on its own machine.</summary>
public sealed class KeylessServerTests : IDisposable
{
    private const string Payment = """{"id":"gift","transfers":[{"debit":"cash","credit":"ada","amount":"1"}]}""";

    private readonly Scratch _scratch = new();

    private ServerOptions Options => new(_scratch.Data, "http://127.0.0.1:0");

    [Theory]
    [InlineData(null, true, "serves only its own machine")]
    [InlineData("https://ledger.example", true, "has a --public-url")]
    [InlineData("https://ledger.example", false, "has a --public-url")]
    public async Task It_refuses_with_the_command_that_creates_a_key(string? publicUrl, bool isForwarded, string reason)
    {
        await using var server = await SynodServer.StartAsync(Options with { PublicUrl = publicUrl }, TextWriter.Null, default);
        using var client = ClientOf(server, isForwarded);

        var problem = await (await PostAsync(client, "transactions", Payment)).ProblemAsync(401, "unauthorized");

        var detail = problem.GetProperty("detail").GetString();
        Assert.Contains(reason, detail, StringComparison.Ordinal);
        Assert.Contains("'synod key create NAME --may administer --data DIR'", detail, StringComparison.Ordinal);
        Assert.Contains("SYNOD_FIRST_KEY", detail, StringComparison.Ordinal);
        foreach (var path in (string[])["/v1/ledgers", "/v1/status", "/metrics"])
        {
            Assert.Equal((path, HttpStatusCode.Unauthorized), (path, (await client.GetAsync(path)).StatusCode));
        }

        foreach (var path in (string[])["/", "/health/live", "/health/ready", "/health/timeline"])
        {
            Assert.Equal((path, HttpStatusCode.OK), (path, (await client.GetAsync(path)).StatusCode));
        }

        await server.StopAsync();
    }

    [Theory]
    [InlineData(null)]
    [InlineData("https://ledger.example")]
    public async Task With_open_it_serves_every_caller(string? publicUrl)
    {
        var options = Options with { PublicUrl = publicUrl, IsOpen = true };
        await using var server = await SynodServer.StartAsync(options, TextWriter.Null, default);
        using var client = ClientOf(server, isForwarded: true);

        (await client.PutAsync("/v1/ledgers/bank", null)).EnsureSuccessStatusCode();
        await PostAsync(client, "accounts", """[{"id":"cash","asset":"USD/2","normalSide":"debit"},{"id":"ada","asset":"USD/2"}]""");

        Assert.Equal(HttpStatusCode.Created, (await PostAsync(client, "transactions", Payment)).StatusCode);
        await server.StopAsync();
    }

    [Theory]
    [InlineData("synod_unknown", false, HttpStatusCode.Unauthorized)]
    [InlineData("synod_unknown", true, HttpStatusCode.Unauthorized)]
    [InlineData("0123456789abcdef", false, HttpStatusCode.Unauthorized)]
    [InlineData("token.of-a.proxy", true, HttpStatusCode.OK)]
    [InlineData("", false, HttpStatusCode.OK)]
    public async Task It_refuses_a_request_with_a_key(string sent, bool isOpen, HttpStatusCode expected)
    {
        await using var server = await SynodServer.StartAsync(Options with { IsOpen = isOpen }, TextWriter.Null, default);
        using var client = ClientOf(server, isForwarded: false);
        client.DefaultRequestHeaders.Authorization = new("Bearer", sent);

        Assert.Equal(expected, (await client.GetAsync("/v1/ledgers")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("/health/ready")).StatusCode);
        await server.StopAsync();
    }

    [FactIf(Has.Linux | Has.Root)]
    public async Task Another_user_of_its_machine_gets_only_the_health_checks()
    {
        await using var server = await SynodServer.StartAsync(Options, TextWriter.Null, default);
        using var other = OtherUser.ClientOf(new Uri(server.Addresses.Single()));

        await (await other.GetAsync("/v1/ledgers")).ProblemAsync(401, "unauthorized");
        await (await PostAsync(other, "transactions", Payment)).ProblemAsync(401, "unauthorized");
        Assert.Equal(HttpStatusCode.OK, (await other.GetAsync("/health/ready")).StatusCode);
        await server.StopAsync();
    }

    [Fact]
    public async Task Open_does_not_unlock_a_service_that_has_a_key()
    {
        var options = Options with { FirstKey = new string('a', 64), IsOpen = true };
        await using var server = await SynodServer.StartAsync(options, TextWriter.Null, default);
        using var client = ClientOf(server, isForwarded: false);

        await (await PostAsync(client, "transactions", Payment)).ProblemAsync(401, "unauthorized");
        await server.StopAsync();
    }

    public void Dispose() => _scratch.Dispose();

    private static HttpClient ClientOf(SynodServer server, bool isForwarded)
    {
        var client = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };
        if (isForwarded)
        {
            client.DefaultRequestHeaders.Add("X-Forwarded-For", "203.0.113.7");
        }

        return client;
    }

    private static Task<HttpResponseMessage> PostAsync(HttpClient client, string path, string json) =>
        client.PostAsync("/v1/ledgers/bank/" + path, new StringContent(json, Encoding.UTF8, "application/json"));
}
