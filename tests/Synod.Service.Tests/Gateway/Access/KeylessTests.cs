using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.HttpOverrides;

namespace Synod.Gateway.Tests;

/// <summary>Which requests a gateway without keys takes for those of its own machine.</summary>
public sealed class KeylessTests
{
    [Theory]
    [InlineData(null, null, HttpStatusCode.OK)]
    [InlineData("127.0.0.1", "127.0.0.1", HttpStatusCode.OK)]
    [InlineData("127.0.0.9", "127.0.0.1", HttpStatusCode.OK)]
    [InlineData("::1", "::1", HttpStatusCode.OK)]
    [InlineData("::ffff:127.0.0.9", "::ffff:127.0.0.1", HttpStatusCode.OK)]
    [InlineData("203.0.113.7", "198.51.100.1", HttpStatusCode.Unauthorized)]
    [InlineData("203.0.113.7", "127.0.0.1", HttpStatusCode.Unauthorized)]
    [InlineData("::ffff:203.0.113.7", "::ffff:198.51.100.1", HttpStatusCode.Unauthorized)]
    [InlineData("2001:db8::7", "2001:db8::1", HttpStatusCode.Unauthorized)]
    public async Task The_address_of_the_connection_decides(string? remote, string? local, HttpStatusCode expected)
    {
        await using var host = await StartAsync(remote, local);

        Assert.Equal(expected, (await host.Client.GetAsync("/v1/ledgers")).StatusCode);
    }

    [Theory]
    [InlineData("Forwarded", "for=127.0.0.1")]
    [InlineData("Via", "1.1 proxy")]
    [InlineData("X-Real-IP", "127.0.0.1")]
    [InlineData("x-forwarded-for", "127.0.0.1")]
    [InlineData("X-Forwarded-Host", "localhost")]
    [InlineData("X-Forwarded-Proto", "https")]
    [InlineData("X-Forwarded-Prefix", "/ledger")]
    public async Task A_forwarding_header_is_refused_even_after_the_application_has_applied_it(string name, string value)
    {
        var all = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.All };
        await using var plain = await GatewayHost.StartAsync(onKestrel: true);
        await using var applying = await GatewayHost.StartAsync(onKestrel: true, ahead: app => app.UseForwardedHeaders(all));

        foreach (var client in new[] { plain.Client, applying.Client })
        {
            client.DefaultRequestHeaders.Add(name, value);
            await (await client.GetAsync("/v1/ledgers")).ProblemAsync(401, "unauthorized");
        }
    }

    [Theory]
    [InlineData("HTTP/1.1", "X-Forwarded-For: 203.0.113.7\r\n")]
    [InlineData("HTTP/1.1", "Authorization: Bearer synod_unknown\r\n")]
    [InlineData("HTTP/1.0", "")]
    public async Task The_fast_path_takes_no_payment_through_a_proxy_or_with_a_key(string protocol, string header)
    {
        const string Body = """{"id":"gift","transfers":[{"debit":"cash","credit":"customers:42","amount":"1"}]}""";
        await using var host = await TwoPathHost.StartAsync(hasFastPath: true);

        Assert.StartsWith("HTTP/1.1 401", await PayAsync(protocol, header), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 201", await PayAsync("HTTP/1.1", ""), StringComparison.Ordinal);
        Assert.Equal(1, host.FastRequests);

        Task<string> PayAsync(string version, string lines) => host.SendAsync(Encoding.ASCII.GetBytes(
            $"POST /v1/ledgers/bank/transactions {version}\r\nHost: localhost\r\nConnection: close\r\n{lines}"
            + $"Content-Type: application/json\r\nContent-Length: {Body.Length}\r\n\r\n{Body}"));
    }

    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("203.0.113.7", false)]
    public async Task The_health_check_shows_its_warnings_only_to_the_own_machine(string remote, bool isShown)
    {
        await using var host = await StartAsync(remote, "127.0.0.1");
        host.Ledgers.Warnings = ["It is a copy."];

        var body = await host.Client.GetStringAsync("/health/ready");

        Assert.Equal(isShown, body.Contains("It is a copy.", StringComparison.Ordinal));
    }

    private static Task<GatewayHost> StartAsync(string? remote, string? local) =>
        GatewayHost.StartAsync(ahead: app => app.Use((http, next) =>
        {
            http.Connection.RemoteIpAddress = remote is null ? null : IPAddress.Parse(remote);
            http.Connection.LocalIpAddress = local is null ? null : IPAddress.Parse(local);
            return next(http);
        }));
}
