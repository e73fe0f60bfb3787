using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Synod.Server.Consortium.Tests;

/// <summary>acme dials bolt.</summary>
public sealed class NetworkTests : IAsyncLifetime, IDisposable, ILogger
{
    private readonly Relay[] _addresses = [new(), new(), new(), new()];
    private readonly ConcurrentQueue<(int Sender, byte[] Message)> _received = [];
    private readonly ConcurrentQueue<string> _log = [];
    private readonly Keys _keys;
    private readonly MemberNetwork _acme;
    private readonly MemberNetwork _bolt;

    public NetworkTests()
    {
        _keys = new Keys(4, member => _addresses[member].Address);
        (_acme, _bolt) = (MemberNetwork.Listen(IPAddress.Loopback, 0, this), MemberNetwork.Listen(IPAddress.Loopback, 0, this));
        _addresses[1].Target = _bolt.Address;
    }

    [Fact]
    public async Task Messages_arrive_whole_with_their_sender_also_after_strangers_have_taken_all_places()
    {
        var strangers = Enumerable.Range(0, 80).Select(_ => new TcpClient()).ToList();
        strangers.ForEach(stranger => stranger.Connect(_bolt.Address));
        strangers[^1].GetStream().Write("GET / HTTP/1.1\r\n\r\n"u8);
        using var bolt = Connect(_bolt, 1, 1);
        using var acme = Connect(_acme, 0, 0);
        await UntilSendingAsync(acme, () => !_received.IsEmpty);
        var large = RandomNumberGenerator.GetBytes(IMemberNetwork.MaxMessageBytes);

        acme.Send(1, large);

        await Eventually.TrueAsync(() => _received.Any(one => one.Sender == 0 && one.Message.AsSpan().SequenceEqual(large)));
        strangers.ForEach(stranger => stranger.Dispose());
    }

    [Theory]
    [InlineData(2, 1, "has not joined")]
    [InlineData(0, 2, "does not have that member's key")]
    public async Task A_side_without_its_listed_key_is_refused(int keyOfAcme, int keyOfBolt, string reason)
    {
        using var bolt = Connect(_bolt, 1, keyOfBolt);
        using var acme = Connect(_acme, 0, keyOfAcme);

        await UntilSendingAsync(acme, () => _log.Any(line => line.Contains("bolt at", StringComparison.Ordinal)));

        Assert.Contains(_log, line => line.Contains(reason, StringComparison.Ordinal));
        Assert.Empty(_received);
    }

    [Fact]
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA5359", Justification = "It plays the party in the middle.")]
    public async Task A_party_in_the_middle_cannot_pass_the_handshake_on()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _addresses[1].Target = (IPEndPoint)listener.LocalEndpoint;
        using var own = NewCertificate();
        using var bolt = Connect(_bolt, 1, 1);
        using var acme = Connect(_acme, 0, 0);
        using var caller = await listener.AcceptTcpClientAsync();
        using var callee = new TcpClient();
        await callee.ConnectAsync(_bolt.Address);
        using var front = new SslStream(caller.GetStream(), false, (_, _, _, _) => true);
        using var back = new SslStream(callee.GetStream(), false, (_, _, _, _) => true, (_, _, _, _, _) => own);
        await front.AuthenticateAsServerAsync(own, clientCertificateRequired: true, checkCertificateRevocation: false);
        await back.AuthenticateAsClientAsync("", [own], checkCertificateRevocation: false);
        var hello = new byte[98];

        await front.ReadExactlyAsync(hello);
        await back.WriteAsync(hello);

        await Assert.ThrowsAnyAsync<IOException>(async () => await back.ReadExactlyAsync(new byte[1]));
    }

    [Fact]
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA5359", Justification = "It plays a member.")]
    public async Task A_member_that_has_only_TLS_1_2_proves_its_key_and_gets_the_other_proof()
    {
        using var bolt = Connect(_bolt, 1, 1);
        using var own = NewCertificate();
        using var acme = new TcpClient();
        await acme.ConnectAsync(_bolt.Address);
        using var tls = new SslStream(acme.GetStream(), false, (_, _, _, _) => true, (_, _, _, _, _) => own);
        await tls.AuthenticateAsClientAsync("", [own], SslProtocols.Tls12, checkCertificateRevocation: false);
        var (mine, theirs) = (Hash256.Of(own.RawData).ToBase64(), Hash256.Of(tls.RemoteCertificate!.GetRawCertData()).ToBase64());
        var link = $"synod link 1\n{_keys.List.Hash.ToBase64()}\n";
        var proof = new byte[Member.SignatureSize];

        await tls.WriteAsync((byte[])[.. _keys.List.Hash.ToArray(), 0, 1, .. _keys.Sign(0, $"{link}dials 1\n{mine}\n{theirs}\n")]);
        await tls.ReadExactlyAsync(proof);

        Assert.True(_keys.List.Members[1].HasSigned(Encoding.UTF8.GetBytes($"{link}answers 0\n{theirs}\n{mine}\n"), proof));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _acme.DisposeAsync();
        await _bolt.DisposeAsync();
    }

    public void Dispose()
    {
        Array.ForEach(_addresses, address => address.Dispose());
        _keys.Dispose();
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _log.Enqueue(formatter(state, exception));

    // Through PKCS #12, since Windows cannot use a key for TLS that is only in memory.
    private static X509Certificate2 NewCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var made = new CertificateRequest("CN=other", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), null);
    }

    private static Task UntilSendingAsync(IMemberLinks links, Func<bool> condition) => Eventually.TrueAsync(() =>
    {
        links.Send(1, [1]);
        return condition();
    });

    private IMemberLinks Connect(MemberNetwork network, int member, int key) => network.Connect(
        new MemberPorts(_keys.List, member, _keys.Signers[key], network), (sender, message) => _received.Enqueue((sender, message)));
}
