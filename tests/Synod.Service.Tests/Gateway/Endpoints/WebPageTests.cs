using Microsoft.AspNetCore.Hosting;

namespace Synod.Gateway.Tests;

/// <summary>A service without keys, and the browsers that can reach it.</summary>
public class WebPageTests
{
    private const string Ledger = "/v1/ledgers/bank";

    [Theory]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    [InlineData("Sec-Fetch-Site", "same-site")]
    [InlineData("Origin", "http://other.example")]
    [InlineData("Origin", "http://localhost:3000")]
    [InlineData("Origin", "null")]
    public async Task A_page_of_another_site_writes_nothing(string header, string value)
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();

        // Requests that the browser sends without a preflight, as for a form.
        await (await SendAsync(host, HttpMethod.Post, Ledger + "/transactions/t-1/void", (header, value)))
            .ProblemAsync(403, "other-site");
        await (await SendAsync(host, HttpMethod.Delete, Ledger + "/accounts/cash/metadata", (header, value)))
            .ProblemAsync(403, "other-site");

        // Reading gives a page of another site nothing: the browser keeps the answer from it.
        Assert.Equal(200, (int)(await SendAsync(host, HttpMethod.Get, Ledger, (header, value))).StatusCode);
    }

    [Fact]
    public async Task A_page_makes_no_entries_by_what_it_shows()
    {
        await using var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        foreach (var proof in (string[])["proof", "statement"])
        {
            await (await SendAsync(host, HttpMethod.Get, $"{Ledger}/accounts/cash/{proof}", ("Sec-Fetch-Site", "cross-site")))
                .ProblemAsync(403, "other-site");
        }
    }

    [Theory]
    [InlineData("Sec-Fetch-Site", "same-origin")]
    [InlineData("Sec-Fetch-Site", "none")]
    [InlineData("Origin", "http://localhost")]
    [InlineData("User-Agent", "a program")]
    public async Task Programs_and_pages_of_the_service_itself_write(string header, string value)
    {
        await using var host = await GatewayHost.StartAsync();

        Assert.Equal(201, (int)(await SendAsync(host, HttpMethod.Put, Ledger, (header, value))).StatusCode);
    }

    [Theory]
    [InlineData("site.example.com", false)]
    [InlineData("site.example.com.:5080", false)]
    [InlineData("LEDGER.example.com:5080", true)]
    [InlineData("ledger", true)]
    [InlineData("ledger.test", true)]
    [InlineData("localhost:5080", true)]
    [InlineData("192.168.0.7:5080", true)]
    [InlineData("[fd00::7]:5080", true)]
    [InlineData("ledger.bank.svc", true)]
    [InlineData("ledger.bank.svc.cluster.local:5080", true)]
    [InlineData("host.docker.internal", true)]
    public async Task A_public_name_that_nobody_gave_to_the_service_may_be_a_sites(string name, bool isAnswered)
    {
        await using var host = await GatewayHost.StartAsync(
            configure: builder => builder.WebHost.UseUrls("http://*:80", "http://ledger.example.com:5080"));

        var answer = await SendAsync(host, HttpMethod.Get, "/v1/ledgers", ("Host", name));
        Assert.Equal(isAnswered ? 200 : 403, (int)answer.StatusCode);
        if (!isAnswered)
        {
            var detail = (await answer.JsonAsync()).GetProperty("detail").GetString();
            Assert.Contains($"AllowedHosts='{name.Split(':')[0]};localhost;127.0.0.1'", detail, StringComparison.Ordinal);
            Assert.DoesNotContain("--public-url", detail, StringComparison.Ordinal);
        }

        Assert.Equal(200, (int)(await SendAsync(host, HttpMethod.Get, "/health/ready", ("Host", name))).StatusCode);
    }

    [Fact]
    public async Task Allowed_hosts_are_the_web_servers_to_check()
    {
        await using var host = await GatewayHost.StartAsync(configure: builder => builder.Configuration["AllowedHosts"] = "*");

        Assert.Equal(200, (int)(await SendAsync(host, HttpMethod.Get, "/v1/ledgers", ("Host", "ledger.example.com"))).StatusCode);
    }

    private static Task<HttpResponseMessage> SendAsync(GatewayHost host, HttpMethod method, string path, (string Name, string Value) header)
    {
        var request = new HttpRequestMessage(method, path);
        Assert.True(request.Headers.TryAddWithoutValidation(header.Name, header.Value));
        return host.Client.SendAsync(request);
    }
}
