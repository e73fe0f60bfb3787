using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Ledgers;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/events.md.</summary>
public class EventTests(QuietHost quiet) : IClassFixture<QuietHost>
{
    private const string Events = "/v1/ledgers/bank/events";

    [Fact]
    public async Task An_event_is_a_cloud_event()
    {
        await using var host = await StartAsync();
        await PayAsync(host, "t-1");
        var page = await (await host.Client.GetAsync(Events + "?after=" + await CursorAsync(host, "customers:43"))).JsonAsync();
        var happened = Assert.Single(page.GetProperty("events").EnumerateArray());
        var cursor = happened.GetProperty("cursor").GetString();
        Assert.Equal(
            """
            {"specversion":"1.0","id":"0.4","source":"/v1/ledgers/bank","type":"synod.posted","subject":"t-1",
            "time":"2026-01-31T12:00:00.000005Z","datacontenttype":"application/json","cursor":"CURSOR",
            "data":{"transaction":{"id":"t-1","transfers":[{"debit":"cash","credit":"customers:42","amount":"7"}],"reference":"",
            "metadata":{},"reverses":null,"partOf":null,"assets":["USD/2"]}}}
            """.ReplaceLineEndings("").Replace("CURSOR", cursor, StringComparison.Ordinal),
            happened.GetRawText());
        Assert.Equal(cursor, page.GetProperty("next").GetString());
    }

    [Fact]
    public async Task A_page_waits_for_the_first_event()
    {
        await using var host = await StartAsync();
        var waiting = host.Client.GetAsync(Events + "?after=now&prefix=cash&kind=posted&kind=reserved&wait=60");
        await Eventually.TrueAsync(() => host.Ledgers.All<AwaitEvents>().Any());
        Assert.Equal(TimeSpan.FromSeconds(60), host.Ledgers.All<AwaitEvents>().First().Wait);
        await PayAsync(host, "t-1");

        var page = await (await waiting).JsonAsync();
        Assert.Equal("t-1", Assert.Single(page.GetProperty("events").EnumerateArray()).GetProperty("subject").GetString());
        Assert.Equal(new EventFilter("cash", EventKinds.Posted | EventKinds.Reserved), host.Ledgers.Last<ReadEvents>().Filter);
    }

    [Fact]
    public async Task A_stream_that_is_cut_off_anywhere_goes_on_without_loss_or_repetition()
    {
        await using var host = await StartAsync();
        var (seen, last) = (new List<string>(), "");
        for (var i = 0; i < 12; i++)
        {
            await PayAsync(host, $"t-{i}");
            using var request = new HttpRequestMessage(HttpMethod.Get, Events);
            request.Headers.TryAddWithoutValidation("Accept", "text/event-stream");
            request.Headers.TryAddWithoutValidation("Last-Event-ID", last);
            using var response = await host.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            Assert.Equal("text/event-stream", response.Content.Headers.ContentType?.ToString());
            using var stream = new StreamReader(await response.Content.ReadAsStreamAsync());
            for (var events = 0; events <= i % 3; events++)
            {
                last = (await stream.ReadLineAsync())!["id: ".Length..];
                using var happened = JsonDocument.Parse((await stream.ReadLineAsync())!["data: ".Length..]);
                Assert.Equal(last, happened.RootElement.GetProperty("cursor").GetString());
                Assert.Equal("", await stream.ReadLineAsync());
                seen.Add(happened.RootElement.GetProperty("subject").GetString()!);
                if (seen.Count == i + 4)
                {
                    break;
                }
            }
        }

        string[] expected = ["cash", "customers:42", "customers:43", .. Enumerable.Range(0, 12).Select(i => $"t-{i}")];
        Assert.Equal(expected[..seen.Count], seen);
        Assert.InRange(seen.Count, 12, expected.Length);
    }

    [Fact]
    public async Task A_stream_tells_nginx_not_to_buffer_it()
    {
        await using var host = await StartAsync();
        using var response = await StreamAsync(host, Events);

        Assert.Equal(["no"], response.Headers.GetValues("X-Accel-Buffering"));
    }

    [Fact]
    public async Task A_server_that_stops_ends_its_streams()
    {
        var host = await StartAsync();
        using var response = await StreamAsync(host, Events + "?after=now");
        using var stream = new StreamReader(await response.Content.ReadAsStreamAsync());

        // A message without a data line is no event, but browsers still remember its id.
        Assert.StartsWith("id: ", await stream.ReadLineAsync(), StringComparison.Ordinal);
        Assert.Equal("", await stream.ReadLineAsync());
        var stopping = host.StopAsync();
        Assert.Equal("", (await stream.ReadToEndAsync()).Trim());
        await stopping;
        await host.DisposeAsync();
    }

    [Fact]
    public async Task A_stream_opens_while_the_service_starts_and_waits_for_it()
    {
        await using var started = await StartAsync();
        var (ledgers, time) = (new StartingLedgers(), new FakeTimeProvider());
        await using var host = await GatewayHost.StartAsync(service: ledgers, time: time);
        using var response = await StreamAsync(host, Events);
        using var stream = new StreamReader(await response.Content.ReadAsStreamAsync());

        Assert.Equal((HttpStatusCode.OK, "text/event-stream"), (response.StatusCode, response.Content.Headers.ContentType?.ToString()));
        Assert.Equal(":", await stream.ReadLineAsync());
        ledgers.Open(started.Ledgers);
        var line = NextAsync(stream);
        await Eventually.RepeatAsync(() => time.Advance(TimeSpan.FromSeconds(1)), () => line.IsCompleted);

        Assert.StartsWith("id: ", await line, StringComparison.Ordinal);

        static async Task<string?> NextAsync(StreamReader stream)
        {
            string? line;
            while ((line = await stream.ReadLineAsync()) == ":")
            {
            }

            return line;
        }
    }

    [Fact]
    public async Task A_stream_of_no_ledger_is_404_and_one_for_which_there_is_no_room_ends_at_once()
    {
        await using var host = await GatewayHost.StartAsync(new GatewayOptions { MaxEventReaders = 1 });
        await (await StreamAsync(host, Events)).ProblemAsync(404, "ledger-not-found");
        await host.OpenBankAsync();
        using var first = await StreamAsync(host, Events);

        // A browser reconnects after a stream ends, but never after a 429.
        using var second = await StreamAsync(host, Events);

        Assert.Equal((HttpStatusCode.OK, ""), (second.StatusCode, await second.TextAsync()));
        await (await host.Client.GetAsync(Events)).ProblemAsync(429, "overloaded");
    }

    [Theory]
    [InlineData("?after=AAAA", "query.after")]
    [InlineData("?after=", "query.after")]
    [InlineData("?kind=payment", "query.kind")]
    [InlineData("?kind=posted&kind=", "query.kind")]
    [InlineData("?wait=61", "query.wait")]
    [InlineData("?limit=0&prefix=%20", "query.prefix", "query.limit")]
    [InlineData("?since=now", "query")]
    public async Task Bad_queries_are_refused(string query, params string[] paths)
    {
        var host = quiet.Host;
        Assert.Equal(paths, await (await host.Client.GetAsync(Events + query)).MalformedAsync());
        Assert.Equal(0, host.Ledgers.Calls);
    }

    private static async Task<GatewayHost> StartAsync()
    {
        var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        return host;
    }

    private static async Task<HttpResponseMessage> StreamAsync(GatewayHost host, string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.TryAddWithoutValidation("Accept", "text/event-stream");
        return await host.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    private static async Task<string?> CursorAsync(GatewayHost host, string subject) =>
        (await (await host.Client.GetAsync(Events)).JsonAsync()).GetProperty("events").EnumerateArray()
            .Single(happened => happened.GetProperty("subject").GetString() == subject).GetProperty("cursor").GetString();

    private static async Task PayAsync(GatewayHost host, string id) => (await host.PostAsync(
        "/v1/ledgers/bank/transactions",
        $$"""{"id":"{{id}}","transfers":[{"debit":"cash","credit":"customers:42","amount":"7"}]}""")).EnsureSuccessStatusCode();
}
