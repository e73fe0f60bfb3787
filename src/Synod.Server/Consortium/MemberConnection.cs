using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Synod.Proofs;

namespace Synod.Server;

/// <summary>One connection from a member to another: the handshake, and the frames after it.</summary>
/// <remarks>
/// TLS only proves that each side has the key of the certificate that it shows. Both sides then sign the hashes of both certificates with
/// their listed keys. A party in the middle has to show other certificates, for which it gets no signatures.
/// </remarks>
internal sealed class MemberConnection : IAsyncDisposable
{
    private const int HelloSize = Hash256.Size + 2 + Member.SignatureSize;
    private const int WriteBytes = 1 << 16;

    // .NET serves no TLS 1.3 on macOS. The proof of keys is the same with 1.2.
    private const SslProtocols Protocols = SslProtocols.Tls12 | SslProtocols.Tls13;

    // The listener sends a byte each second, and members probe each other as often. So silence means that the connection is dead.
    private static readonly TimeSpan Pulse = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(15);

    private readonly Socket _socket;
    private readonly SslStream _tls;
    private readonly X509Certificate2 _certificate;
    private readonly CancellationTokenSource _alive;

    public MemberConnection(Socket socket, X509Certificate2 certificate, CancellationToken stop)
    {
        socket.NoDelay = true;
        _socket = socket;
        _certificate = certificate;
        _tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
        _alive = CancellationTokenSource.CreateLinkedTokenSource(stop);
        _alive.CancelAfter(Silence);
    }

    // A stranger's certificate must not make this process fetch anything.
    private static X509ChainPolicy NoLookUps => new()
    {
        DisableCertificateDownloads = true,
        RevocationMode = X509RevocationMode.NoCheck,
        TrustMode = X509ChainTrustMode.CustomRootTrust,
    };

    /// <summary>True for the exceptions that end a connection, and nothing else.</summary>
    public static bool IsBreak(Exception e) => e is IOException or SocketException or AuthenticationException or CryptographicException
        or OperationCanceledException or ObjectDisposedException or StoreException;

    /// <summary>A certificate for this process. No authority signs it, and no member looks at its dates.</summary>
    public static X509Certificate2 NewCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var made = new CertificateRequest("CN=synod member", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(20));

        // Windows cannot use a key for TLS that is only in memory.
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), null);
    }

    /// <summary>Connects to another member, and checks that it has its listed key.</summary>
    public static async Task<MemberConnection> DialAsync(
        MemberPorts member, int other, X509Certificate2 certificate, CancellationToken stop)
    {
        _ = Member.TryReadAddress(member.List.Members[other].Address, out var host, out var port);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        MemberConnection? connection = null;
        try
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
            timeout.CancelAfter(Silence / 3);
            await socket.ConnectAsync(host, port, timeout.Token);
            connection = new MemberConnection(socket, certificate, stop);
            await connection.GreetAsync(member, other);
            return connection;
        }
        catch
        {
            if (connection is not null)
            {
                await connection.DisposeAsync();
            }

            socket.Dispose();
            throw;
        }
    }

    /// <summary>Checks that the caller has a listed key, and proves this member's.</summary>
    /// <param name="find">Finds this server's membership by the hash of a list.</param>
    /// <returns>That membership, and the caller's number.</returns>
    [SuppressMessage("Security", "CA5359", Justification = "The members' signatures vouch for the certificates.")]
    public async Task<(MemberPorts Member, int Sender)> AcceptAsync(Func<Hash256, MemberPorts?> find)
    {
        await _tls.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions
            {
                ServerCertificateContext = SslStreamCertificateContext.Create(_certificate, null, offline: true),
                ClientCertificateRequired = true,
                EnabledSslProtocols = Protocols,
                AllowTlsResume = false,
                AllowRenegotiation = false,
                CertificateChainPolicy = NoLookUps,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            },
            _alive.Token);
        var hello = new byte[HelloSize];
        await _tls.ReadExactlyAsync(hello, _alive.Token);
        var sender = hello[Hash256.Size];
        var receiver = hello[Hash256.Size + 1];
        if (find(new Hash256(hello.AsSpan(0, Hash256.Size))) is not { } member || receiver != member.Self || sender == receiver
            || sender >= member.List.Members.Count
            || !member.List.Members[sender].HasSigned(TextOf(member, "dials", receiver, isOwn: false), hello.AsSpan(^Member.SignatureSize)))
        {
            throw new AuthenticationException("The caller is not a member.");
        }

        await _tls.WriteAsync(await SignAsync(member, "answers", sender), _alive.Token);
        return (member, sender);
    }

    /// <summary>Sends messages until the connection breaks.</summary>
    public Task SendAsync(Outbox outbox) => UntilOneEndsAsync(WriteFramesAsync(outbox), ReadPulsesAsync());

    /// <summary>Receives messages until the connection breaks.</summary>
    public Task ReceiveAsync(Action<byte[]> receive) => UntilOneEndsAsync(WritePulsesAsync(), ReadFramesAsync(receive));

    /// <summary>Breaks the connection. Any thread may call it, at any time.</summary>
    public void Abort() => _socket.Dispose();

    public async ValueTask DisposeAsync()
    {
        await _tls.DisposeAsync();
        _alive.Dispose();
    }

    [SuppressMessage("Security", "CA5359", Justification = "The members' signatures vouch for the certificates.")]
    private async Task GreetAsync(MemberPorts member, int other)
    {
        await _tls.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = "",
                ClientCertificateContext = SslStreamCertificateContext.Create(_certificate, null, offline: true),
                EnabledSslProtocols = Protocols,
                AllowTlsResume = false,
                AllowRenegotiation = false,
                CertificateChainPolicy = NoLookUps,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            },
            _alive.Token);
        byte[] hello = [.. member.List.Hash.ToArray(), (byte)member.Self, (byte)other, .. await SignAsync(member, "dials", other)];
        await _tls.WriteAsync(hello, _alive.Token);
        var signature = new byte[Member.SignatureSize];
        if (await _tls.ReadAtLeastAsync(signature, signature.Length, throwOnEndOfStream: false, _alive.Token) < signature.Length)
        {
            throw new AuthenticationException(
                "The server at that address has not joined, has a different member list, or is a different member.");
        }

        if (!member.List.Members[other].HasSigned(TextOf(member, "answers", member.Self, isOwn: false), signature))
        {
            throw new AuthenticationException("The server at that address does not have that member's key.");
        }
    }

    private async ValueTask<byte[]> SignAsync(MemberPorts member, string role, int other) =>
        Member.SignatureOf(await member.Key.SignAsync(TextOf(member, role, other, isOwn: true), _alive.Token));

    /// <summary>The text that one side signs: the list, its role, the other side's number, its certificate and the other side's.</summary>
    private byte[] TextOf(MemberPorts member, string role, int other, bool isOwn)
    {
        var own = Hash256.Of(_certificate.RawData).ToBase64();
        var remote = Hash256.Of(_tls.RemoteCertificate!.GetRawCertData()).ToBase64();
        return Encoding.UTF8.GetBytes(
            $"synod link 1\n{member.List.Hash.ToBase64()}\n{role} {other}\n{(isOwn ? own : remote)}\n{(isOwn ? remote : own)}\n");
    }

    private async Task UntilOneEndsAsync(Task writing, Task reading)
    {
        await Task.WhenAny(writing, reading);
        await _alive.CancelAsync();
        await Task.WhenAll(writing, reading);
    }

    private async Task WriteFramesAsync(Outbox outbox)
    {
        // Small messages that wait together share a write.
        var buffer = new ArrayBufferWriter<byte>();
        while (await outbox.WaitAsync(_alive.Token))
        {
            while (buffer.WrittenCount < WriteBytes && outbox.Take() is { } message)
            {
                BinaryPrimitives.WriteInt32BigEndian(buffer.GetSpan(sizeof(int)), message.Length);
                buffer.Advance(sizeof(int));
                buffer.Write(message);
            }

            await _tls.WriteAsync(buffer.WrittenMemory, _alive.Token);
            buffer.ResetWrittenCount();
        }
    }

    private async Task ReadFramesAsync(Action<byte[]> receive)
    {
        var head = new byte[sizeof(int)];
        while (true)
        {
            await ReadAsync(head);
            var message = BinaryPrimitives.ReadInt32BigEndian(head) is > 0 and <= IMemberNetwork.MaxMessageBytes and var length
                ? GC.AllocateUninitializedArray<byte>(length)
                : throw new IOException("The length of a message is out of range.");
            await ReadAsync(message);
            receive(message);
        }
    }

    private async Task WritePulsesAsync()
    {
        using var timer = new PeriodicTimer(Pulse);
        while (await timer.WaitForNextTickAsync(_alive.Token))
        {
            await _tls.WriteAsync(new byte[1], _alive.Token);
        }
    }

    private async Task ReadPulsesAsync()
    {
        while (true)
        {
            await ReadAsync(new byte[1]);
        }
    }

    // Any bytes count as a sign of life, so that a large message gets through a slow network.
    private async ValueTask ReadAsync(Memory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            bytes = await _tls.ReadAsync(bytes, _alive.Token) is > 0 and var read ? bytes[read..] : throw new EndOfStreamException();
            _alive.CancelAfter(Silence);
        }
    }
}
