using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Access;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Gateway.Tests;

/// <summary>An event stream ends when a new request of its reader would be refused.</summary>
public sealed class StreamEndTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(1)]
    [InlineData(24 * 365)]
    public async Task The_stream_of_a_token_ends_at_its_expiry(int hours)
    {
        var life = TimeSpan.FromHours(hours);
        var access = new AccessControl(entropy: null, _time, isLocked: true);
        await using var ledgers = await RealLedgers.StartAsync();
        await using var host = await StartAsync(ledgers, access, new AnyToken(_time.GetUtcNow() + life));
        host.Client.DefaultRequestHeaders.Authorization = new("Bearer", "a.b.c");
        await host.OpenBankAsync();
        using var stream = await OpenStreamAsync(host);

        _time.Advance(TimeSpan.FromMinutes(59));
        await PayAsync(host, "before-the-expiry");
        await ReadUntilAsync(stream, "before-the-expiry");
        _time.Advance(life - TimeSpan.FromMinutes(59));

        await AssertEndsAsync(stream, host);
    }

    [Fact]
    public async Task The_stream_of_a_caller_without_a_key_ends_with_the_first_key()
    {
        var access = new AccessControl(new CryptographicEntropy(), _time);
        await access.OpenAsync(new AccessFile(_scratch.Root), default);
        await using var ledgers = await RealLedgers.StartAsync();
        await using var host = await StartAsync(ledgers, access, new AnyToken(DateTimeOffset.MaxValue));
        await host.OpenBankAsync();
        using var stream = await OpenStreamAsync(host);
        await PayAsync(host, "before-the-key");
        await ReadUntilAsync(stream, "before-the-key");

        await access.EnsureFirstAsync(new string('a', 64), default);

        host.Client.DefaultRequestHeaders.Authorization = new("Bearer", "a.b.c");
        await AssertEndsAsync(stream, host);
    }

    public void Dispose() => _scratch.Dispose();

    private static async Task<StreamReader> OpenStreamAsync(GatewayHost host)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/ledgers/bank/events");
        request.Headers.Accept.ParseAdd("text/event-stream");
        var response = await host.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return new StreamReader(await response.Content.ReadAsStreamAsync());
    }

    private static async Task PayAsync(GatewayHost host, string id)
    {
        var payment = $$"""{"id":"{{id}}","transfers":[{"debit":"cash","credit":"customers:42","amount":"1"}]}""";
        (await host.PostAsync("/v1/ledgers/bank/transactions", payment)).EnsureSuccessStatusCode();
    }

    private static async Task ReadUntilAsync(StreamReader stream, string text)
    {
        while (!(await stream.ReadLineAsync() ?? throw new EndOfStreamException()).Contains(text, StringComparison.Ordinal))
        {
            // Earlier events, and the other lines of this one.
        }
    }

    private static async Task AssertEndsAsync(StreamReader stream, GatewayHost host)
    {
        await PayAsync(host, "too-late");
        await Assert.ThrowsAnyAsync<IOException>(() => ReadUntilAsync(stream, "too-late"));
    }

    private Task<GatewayHost> StartAsync(RealLedgers ledgers, AccessControl access, ITokenVerifier tokens) => GatewayHost.StartAsync(
        onKestrel: true, time: _time, service: ledgers.Service, sendsWebhooks: false,
        configure: builder => builder.Services.AddSingleton(access).AddSingleton(tokens));

    // It also accepts a token after that time, so that a test can still pay.
    private sealed class AnyToken(DateTimeOffset acceptedUntil) : ITokenVerifier
    {
        public ValueTask<(Caller? Caller, Problem? Problem)> VerifyAsync(string token, CancellationToken cancellationToken)
        {
            var may = new ValueList<Permission>([new Permission(Right.Administer, null, null)]);
            return new((new Caller("alice", may, CallerKind.Token) { AcceptedUntil = acceptedUntil }, null));
        }
    }
}
