using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Synod.Silo;

/// <summary>The port on which a node offers its votes. It admits only peers that have the signing key.</summary>
internal static class NodePort
{
    // Every shard may have a vote and a read under way, and all share one connection.
    private const int MaxStreams = 4_096;

    /// <exception cref="NodeRefusedException">The port cannot be listened on.</exception>
    public static async Task<BareServer> ListenAsync(IPEndPoint own, PeerCertificates certificates, NodeRoutes routes)
    {
        var tls = new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = Timeouts.NodeHandshake,
            OnConnection = _ => new(TlsOf(certificates)),
        };
        var transport = new SharedPort.Factory(new VoteStreamServer(certificates, routes));
        try
        {
            return await BareServer.StartAsync(
                host => host.ConfigureServices(services => services.AddSingleton<IConnectionListenerFactory>(transport))
                    .ConfigureKestrel(kestrel => Configure(kestrel, own, tls)),
                routes.AnswerAsync);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            throw new NodeRefusedException($"Cannot listen for votes on {own}: {e.Message}", e);
        }
    }

    /// <summary>The authentication of one connection, for HTTP and vote streams alike.</summary>
    public static SslServerAuthenticationOptions TlsOf(PeerCertificates certificates) => new()
    {
        ServerCertificate = certificates.Create(),
        ClientCertificateRequired = true,
        RemoteCertificateValidationCallback = (_, certificate, _, _) => certificates.IsOfPeer(certificate),

        // A stranger's certificate must not make this node fetch anything.
        CertificateChainPolicy = new()
        {
            DisableCertificateDownloads = true,
            RevocationMode = System.Security.Cryptography.X509Certificates.X509RevocationMode.NoCheck,
        },
        AllowTlsResume = false,
    };

    private static void Configure(KestrelServerOptions kestrel, IPEndPoint own, TlsHandshakeCallbackOptions tls)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestBodySize = NodeRoutes.MaxBodyBytes;
        var http2 = kestrel.Limits.Http2;
        http2.InitialStreamWindowSize = NodeWire.WindowBytes;
        http2.InitialConnectionWindowSize = 4 * NodeWire.WindowBytes;
        http2.MaxStreamsPerConnection = MaxStreams;
        kestrel.Listen(NodeList.ListeningAddress(own.Address), own.Port, listen =>
        {
            listen.Protocols = HttpProtocols.Http1AndHttp2;
            listen.UseHttps(tls);
        });
    }
}
