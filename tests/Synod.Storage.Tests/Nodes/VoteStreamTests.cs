using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Time.Testing;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Storage.Contract;
using Synod.Storage.Sqlite;

namespace Synod.Silo.Tests;

/// <summary>Vote streams to the port of one node, on real sockets and files.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Reliability", "CA1001", Justification = "DisposeAsync disposes of the fields.")]
public sealed class VoteStreamTests : IAsyncLifetime
{
    private static readonly string Store = new('c', 32);

    private readonly Scratch _scratch = new();
    private readonly IPEndPoint _own = IPEndPoint.Parse("127.0.0.1:" + Ports.Free());
    private readonly FakeTimeProvider _time = new();
    private PemCheckpointSigner _signer = null!;
    private PeerCertificates _certificates = null!;
    private NodeDirectory _directory = null!;
    private ClusterNode _node = null!;
    private NodeRoutes _routes = null!;
    private NodeLink _link = null!;
    private BareServer? _port;

    public async Task InitializeAsync()
    {
        _signer = PemCheckpointSigner.Create(_scratch["signing.key"]);
        _certificates = new PeerCertificates(_signer);
        var description = new NodeDescription { Format = 3, Machines = [$"{_own}"], Id = new string('a', 32), Key = "signing.key" };
        description = description with { Store = Store, Place = 1, HasAcceptor = true };
        _directory = NodeDirectory.OpenOrCreate(_scratch.Data, description, null);
        await _directory.CreateVotesAsync(description, default);
        _node = new ClusterNode(description, _directory, new NodeLinks(_signer), new CryptographicEntropy(), TimeProvider.System);
        _routes = new NodeRoutes(_node, new SignsOfLife(TimeProvider.System));
        _port = await NodePort.ListenAsync(_own, _certificates, _routes);
        _link = new NodeLink($"{_own}", _certificates, TimeSpan.FromHours(1));
        await _node.StartAsync(_ => { }, default);
    }

    public async Task DisposeAsync()
    {
        _link.Dispose();
        await ClosePortAsync();
        await _directory.DisposeAsync();
        _signer.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task Each_vote_of_a_frame_has_its_own_outcome_and_is_stored_before_the_reply()
    {
        var stream = await OpenAsync();

        var reply = await stream.TrySend(Votes("1", "x", "1", "2"))!;

        Assert.Equal([200, 400, 412, 200], NodeWire.Split(reply.Body).Select(part => (int)VoteOutcome.Read(part).Status));
        Assert.Equal(2, await CountStoredAsync());
        Assert.Equal(HttpStatusCode.OK, (await stream.TrySend(Votes("3"))!).Status);
    }

    [Fact]
    public async Task The_votes_of_a_link_move_to_a_stream_whose_own_thread_writes_them()
    {
        var (votes, writer) = (_link.VotesOf(Store, 1), default(string));
        _node.Voted = (_, _, _) => writer = Thread.CurrentThread.Name;

        for (var slot = 1UL; writer != "Vote stream"; slot++)
        {
            Assert.True(slot < 20_000, "No vote went on a stream.");
            Assert.True((await votes.WriteAsync(Sample.Shard, new Slot(slot), Sample.Voted(1), SlotVersion.None, default)).Written);
        }
    }

    [Fact]
    public async Task A_node_without_streams_gets_http_and_is_tried_again_only_after_a_period()
    {
        await ClosePortAsync();
        var tls = new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = Timeouts.NodeHandshake,
            OnConnection = _ => new(NodePort.TlsOf(_certificates)),
        };
        _port = await BareServer.StartAsync(
            host => host.ConfigureKestrel(kestrel => kestrel.Listen(_own, listen => listen.UseHttps(tls).Protocols = HttpProtocols.Http2)),
            _routes.AnswerAsync);
        var (stream, votes) = (await OpenAsync(), _link.VotesOf(Store, 1));
        var refused = stream.Opening;
        for (var slot = 1UL; slot <= 3; slot++)
        {
            Assert.True((await votes.WriteAsync(Sample.Shard, new Slot(slot), Sample.Voted(1), SlotVersion.None, default)).Written);
        }

        await ClosePortAsync();
        _port = await NodePort.ListenAsync(_own, _certificates, _routes);
        Assert.False(Sends(stream));
        Assert.Same(refused, stream.Opening);

        _time.Advance(VoteStream.Period);
        Assert.False(Sends(stream));
        await stream.Opening;
        Assert.Equal(HttpStatusCode.OK, (await stream.TrySend(Votes("4"))!).Status);
        Assert.Equal(4, await CountStoredAsync());
    }

    [Fact]
    public async Task A_frame_that_hangs_holds_up_no_other_votes_and_fails_at_the_time_limit()
    {
        var stream = await OpenAsync();
        using var thawed = new ManualResetEventSlim();
        _node.Voted = (_, _, _) => thawed.Wait();
        try
        {
            var hanging = stream.TrySend(Votes("1"))!;
            Assert.False(Sends(stream));

            _time.Advance(Timeouts.Acceptor);

            Assert.Equal("It did not answer in time.", Encoding.UTF8.GetString((await hanging).Body));
        }
        finally
        {
            thawed.Set();
            await ClosePortAsync();
        }
    }

    [Fact]
    public async Task A_stream_that_has_been_silent_for_a_period_gets_no_votes()
    {
        var stream = await OpenAsync();
        Assert.Equal(HttpStatusCode.OK, (await stream.TrySend(Votes("1"))!).Status);

        _time.Advance(VoteStream.Period);

        Assert.False(Sends(stream));
        await stream.Opening;
    }

    [Fact]
    public async Task A_stream_closes_with_its_link()
    {
        var stream = await OpenAsync();
        Assert.Equal(HttpStatusCode.OK, (await stream.TrySend(Votes("1"))!).Status);

        _link.Dispose();

        Assert.NotEqual(HttpStatusCode.OK, stream.TrySend(Votes("2")) is { } sent ? (await sent).Status : default);
        Assert.Equal(1, await CountStoredAsync());
    }

    [Fact]
    public async Task A_stream_closes_with_its_port()
    {
        await using var raw = await _link.ConnectStreamAsync(default);
        await raw.WriteAsync(NodeWire.Join([Encoding.UTF8.GetBytes($"{Store}/1")]));
        await raw.ReadExactlyAsync(new byte[sizeof(int) + sizeof(ushort)]);

        await ClosePortAsync();

        await Assert.ThrowsAnyAsync<IOException>(() => raw.ReadExactlyAsync(new byte[1]).AsTask());
    }

    [Theory]
    [InlineData("cccccccccccccccccccccccccccccccc/2", 503, "was asked as node 2")]
    [InlineData("bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb/1", 503, "It has the store")]
    [InlineData("nonsense", 400, "begins with a store")]
    public async Task A_stream_to_another_acceptor_is_refused_and_closed(string acceptor, int status, string reason)
    {
        using var connection = new VoteStreamConnection(await _link.ConnectStreamAsync(default), _time, default);

        var reply = await connection.ExchangeAsync(Encoding.UTF8.GetBytes(acceptor));

        Assert.Equal((status, false), ((int)reply.Status, connection.IsOpen));
        Assert.Contains(reason, Encoding.UTF8.GetString(reply.Body), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_frame_above_the_limit_closes_the_stream_and_gets_no_reply()
    {
        await using var raw = await _link.ConnectStreamAsync(default);
        byte[] head = [0, 0x40, 0, 1];

        await raw.WriteAsync(head);

        Assert.Throws<FormatException>(() => NodeWire.FrameLength(head));
        await Assert.ThrowsAnyAsync<IOException>(() => raw.ReadExactlyAsync(new byte[1]).AsTask());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_caller_without_the_signing_key_gets_no_stream(bool hasCertificate)
    {
        using var other = PemCheckpointSigner.Create(_scratch["other.key"]);
        using var socket = await ConnectAsync([NodeWire.StreamMark]);
        await using var raw = new SslStream(new NetworkStream(socket));

        var failure = await Record.ExceptionAsync(async () =>
        {
            await raw.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                RemoteCertificateValidationCallback = (_, shown, _, _) => _certificates.IsOfPeer(shown),
                LocalCertificateSelectionCallback = hasCertificate ? (_, _, _, _, _) => new PeerCertificates(other).Create() : null,
            });
            await raw.WriteAsync(NodeWire.Join([Encoding.UTF8.GetBytes($"{Store}/1"), Votes("1")]));
            await raw.ReadExactlyAsync(new byte[1]);
        });

        Assert.True(failure is IOException or AuthenticationException, $"{failure}");
        Assert.Equal(0, await CountStoredAsync());
    }

    [Fact]
    public async Task A_node_without_the_signing_key_gets_no_stream()
    {
        using var other = PemCheckpointSigner.Create(_scratch["other.key"]);
        using var link = new NodeLink($"{_own}", new PeerCertificates(other), TimeSpan.FromHours(1));

        await Assert.ThrowsAsync<AuthenticationException>(() => link.ConnectStreamAsync(default));
    }

    [Fact]
    public async Task Silent_strangers_hold_no_threads_and_delay_neither_a_node_nor_the_stop()
    {
        const int Count = 200;
        var before = CountThreads();
        var strangers = new List<Socket>();
        for (var i = 0; i < Count; i++)
        {
            strangers.Add(await ConnectAsync(i % 2 == 0 ? [] : [NodeWire.StreamMark, 22, 3]));
        }

        Assert.Equal(HttpStatusCode.OK, (await (await OpenAsync()).TrySend(Votes("1"))!).Status);
        Assert.InRange(CountThreads(), 0, before + (Count / 2) - 1);
        await ClosePortAsync();
        Assert.All(strangers, stranger => Assert.True(stranger.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead)));
        strangers.ForEach(stranger => stranger.Dispose());
    }

    private static int CountThreads()
    {
        using var process = Process.GetCurrentProcess();
        return process.Threads.Count;
    }

    private static bool Sends(VoteStream stream) => stream.TrySend([]) is not null;

    private static byte[] Votes(params string[] slots) => NodeWire.Join(
        [.. slots.SelectMany(slot => new[] { Encoding.UTF8.GetBytes($"{Sample.Shard}/{slot}/"), SlotRecord.Encode(Sample.Voted(1)) })]);

    private async Task<int> CountStoredAsync() =>
        (await _node.VotesFor(Store, 1).ReadRangeAsync(Sample.Shard, new Slot(1), 10, default)).Count;

    private async Task<VoteStream> OpenAsync()
    {
        var stream = _link.StreamTo(Store, 1, _time);
        Assert.False(Sends(stream));
        await stream.Opening;
        return stream;
    }

    private async Task<Socket> ConnectAsync(byte[] first)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(_own);
        await socket.SendAsync(first);
        return socket;
    }

    private ValueTask ClosePortAsync() => Interlocked.Exchange(ref _port, null)?.DisposeAsync() ?? default;
}
