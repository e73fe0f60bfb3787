using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>The account of these tests accepts connections, and never answers.</summary>
public sealed class HandshakeLimitTests : IDisposable
{
    private const int Limit = 2;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly TcpListener _account = new(IPAddress.Loopback, 0);
    private readonly List<TcpClient> _accepted = [];
    private readonly HttpClient _http;

    public HandshakeLimitTests()
    {
        _account.Start();
        var sockets = new SocketsHttpHandler { UseProxy = false };
        new HandshakeLimit(Limit, Turn, _time).ApplyTo(sockets);
        _http = new HttpClient(sockets) { Timeout = Timeout.InfiniteTimeSpan };
    }

    public void Dispose()
    {
        _http.Dispose();
        _accepted.ForEach(connection => connection.Dispose());
        _account.Dispose();
    }

    [Fact]
    public async Task Further_handshakes_wait_until_one_has_failed()
    {
        var requests = Send("https", 10);
        await AcceptAsync(Limit);
        Assert.False(_account.Pending());

        _accepted[0].Dispose();

        await Assert.ThrowsAsync<HttpRequestException>(async () => await await Task.WhenAny(requests));
        await AcceptAsync(1);
        Assert.False(_account.Pending());
    }

    [Fact]
    public async Task Handshakes_that_hang_lose_their_turns()
    {
        var requests = Send("https", 10);
        await AcceptAsync(Limit);

        _time.Advance(Turn);

        await AcceptAsync(Limit);
        Assert.DoesNotContain(requests, request => request.IsCompleted);
    }

    [Fact]
    public async Task Established_connections_have_no_limit()
    {
        // Without TLS, a connection is established at once.
        var requests = Send("http", 10);

        await AcceptAsync(10);

        Assert.DoesNotContain(requests, request => request.IsCompleted);
    }

    [Fact]
    public async Task Refused_connections_give_their_turns_back()
    {
        using var closed = new ClosedPort();

        for (var i = 0; i <= Limit; i++)
        {
            var error = await Assert.ThrowsAsync<HttpRequestException>(() => _http.GetAsync(closed.Url));
            Assert.Equal(HttpRequestError.ConnectionError, error.HttpRequestError);
        }
    }

    [Fact]
    public async Task A_full_heap_takes_no_turn_away()
    {
        var sockets = new SocketsHttpHandler { UseProxy = false };
        new HandshakeLimit(Limit, Turn, new FullHeap()).ApplyTo(sockets);
        using var http = new HttpClient(sockets) { Timeout = Timeout.InfiniteTimeSpan };

        for (var i = 0; i <= Limit; i++)
        {
            await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"https://{_account.LocalEndpoint}"));
        }
    }

    private Task<HttpResponseMessage>[] Send(string scheme, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => _http.GetAsync($"{scheme}://{_account.LocalEndpoint}"))];

    // Each has sent its first bytes: a TLS hello, or a request.
    private async Task AcceptAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _accepted.Add(await _account.AcceptTcpClientAsync());
            await _accepted[^1].GetStream().ReadExactlyAsync(new byte[1]);
        }
    }

    private sealed class FullHeap : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            throw new InsufficientMemoryException();
    }
}
