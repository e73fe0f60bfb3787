using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Synod.Client.Tests;

namespace Synod.Gateway.Tests;

/// <summary>The limits on large bodies: memory for all together, and time for each.</summary>
public class BodyLimitTests
{
    private const int LargeBody = 600_000;
    private const string Bank = "/v1/ledgers/bank";

    [Fact]
    public async Task Large_bodies_that_do_not_fit_together_are_429_and_small_requests_go_on()
    {
        await using var host = await GatewayHost.StartAsync(
            new GatewayOptions { MaxBodyBytes = 1_000_000, MaxBodyBytesTogether = 3_000_000 }, onKestrel: true);
        await host.OpenBankAsync();
        host.Ledgers.Block = new byte[1_000_000];
        using var first = new HttpClient(new SocketsHttpHandler { MaxConnectionsPerServer = 1 }) { BaseAddress = host.Address };

        // One is worked on. Its body is read, and counts until it is answered.
        var gate = new TaskCompletionSource();
        host.Ledgers.Gate = gate.Task;
        var waiting = first.PostAsync(Bank + "/accounts", Account("a", LargeBody));
        await host.Ledgers.Arrived;
        host.Ledgers.Gate = null;

        var refused = await host.Client.PostAsync(Bank + "/accounts", Account("b", LargeBody));
        await refused.ProblemAsync(429, "overloaded");
        Assert.Equal("1", refused.Headers.RetryAfter?.ToString());
        await (await BlockAsync(host.Client)).ProblemAsync(429, "overloaded");
        Assert.Equal(HttpStatusCode.Created, (await host.Client.PostAsync(Bank + "/accounts", Account("b", 1_000))).StatusCode);

        // The later requests use the same connection, so they begin only when the first one has ended completely.
        gate.SetResult();
        Assert.Equal(HttpStatusCode.Created, (await waiting).StatusCode);
        Assert.Equal(HttpStatusCode.Created, (await first.PostAsync(Bank + "/accounts", Account("c", LargeBody))).StatusCode);
        Assert.Equal(host.Ledgers.Block, await (await BlockAsync(first)).Content.ReadAsByteArrayAsync());
    }

    [Fact]
    public async Task A_large_body_that_does_not_end_is_408()
    {
        var time = new ManualTimeProvider();
        await using var host = await GatewayHost.StartAsync(onKestrel: true, time: time);
        await host.OpenBankAsync();
        var calls = host.Ledgers.Calls;
        var rest = new TaskCompletionSource();
        var request = host.Client.PostAsync(Bank + "/accounts", new PausingContent(new byte[LargeBody], rest.Task));

        await time.PassAsync(new GatewayOptions().BodyTimeout);
        rest.SetResult();
        var response = await request;
        await response.ProblemAsync(408, "request-timeout");
        Assert.True(response.Headers.ConnectionClose);
        Assert.Equal(calls, host.Ledgers.Calls);
    }

    [Fact]
    public async Task A_large_answer_that_is_not_read_is_broken_off()
    {
        var time = new ManualTimeProvider();
        await using var host = await GatewayHost.StartAsync(time: time);
        await host.OpenBankAsync();
        host.Ledgers.Block = new byte[10_000_000];
        using var request = BlockRequest();
        var response = await host.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        await time.PassAsync(new GatewayOptions().BodyTimeout);
        await Assert.ThrowsAnyAsync<Exception>(() => response.Content.ReadAsByteArrayAsync());
    }

    // Uses Kestrel's real clock, whose grace period is at least a second.
    [Fact]
    public async Task A_client_that_pauses_in_its_body_is_408()
    {
        await using var host = await GatewayHost.StartAsync(
            onKestrel: true, kestrel: server => server.Limits.MinRequestBodyDataRate = new MinDataRate(240, TimeSpan.FromSeconds(1.1)));
        var response = await RawHttp.SendAsync(
            host.Address!, "PUT /v1/ledgers/bank HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 12\r\n\r\n{");
        Assert.StartsWith("HTTP/1.1 408 ", response, StringComparison.Ordinal);
        Assert.Contains("Connection: close", response, StringComparison.Ordinal);
        Assert.Contains("urn:synod:problem:request-timeout", response, StringComparison.Ordinal);
        Assert.Equal(0, host.Ledgers.Calls);
    }

    private static StringContent Account(string id, int size) =>
        new($$"""{"id":"{{id}}","asset":"USD/2"}""".PadRight(size), Encoding.UTF8, "application/json");

    private static HttpRequestMessage BlockRequest() => new(HttpMethod.Get, Bank + "/shards/0/blocks/1")
    {
        Headers = { { "Accept", "application/octet-stream" } },
    };

    private static async Task<HttpResponseMessage> BlockAsync(HttpClient client)
    {
        using var request = BlockRequest();
        return await client.SendAsync(request);
    }

    /// <summary>A body whose last byte waits.</summary>
    private sealed class PausingContent : HttpContent
    {
        private readonly byte[] _bytes;
        private readonly Task _last;

        public PausingContent(byte[] bytes, Task last)
        {
            (_bytes, _last) = (bytes, last);
            Headers.ContentType = new MediaTypeHeaderValue("application/json");
        }

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.WriteAsync(_bytes.AsMemory(..^1));
            await stream.FlushAsync();
            await _last;
            await stream.WriteAsync(_bytes.AsMemory(^1..));
        }

        protected override bool TryComputeLength(out long length)
        {
            length = _bytes.Length;
            return true;
        }
    }
}
