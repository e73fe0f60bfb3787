using System.Net.Security;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Gateway;

/// <summary>Sets the web server's own limits, which hold before the gateway sees a request.</summary>
public static class GatewayKestrel
{
    private const int BytesPerEncodedCharacter = 3;

    // The most bytes of an unread body that the server buffers. Its default is a megabyte for each connection.
    private const int UnreadBytes = 128 * 1024;

    // Twice the longest valid read of accounts. So a read with too many ids reaches the gateway, which explains the refusal. Kestrel
    // refuses a longer line without explanation.
    private static readonly int MaxRequestLine =
        2 * ReadAccounts.MaxIds * ("&id=".Length + (BytesPerEncodedCharacter * AccountId.MaxLength));

    /// <summary>
    /// Prepares Kestrel for the gateway. A host calls it in addition to <see cref="GatewayServices.AddSynodGateway"/>; the host's later
    /// settings take precedence.
    /// </summary>
    public static IWebHostBuilder ConfigureSynodKestrel(this IWebHostBuilder host) => host
        .ConfigureServices(services => services
            .Configure<KestrelServerOptions>(Configure)
            .Configure<SocketTransportOptions>(sockets => sockets.MaxReadBufferSize = UnreadBytes));

    /// <summary>Gives the certificate of https addresses to Kestrel.</summary>
    /// <param name="host">The web host.</param>
    /// <param name="current">Returns the certificate; called for each connection.</param>
    public static IWebHostBuilder UseSynodCertificate(this IWebHostBuilder host, Func<SslStreamCertificateContext> current) =>
        host.ConfigureServices(services => services.Configure<KestrelServerOptions>(kestrel => kestrel.ConfigureHttpsDefaults(https =>
        {
            // Kestrel demands a certificate or a selector, and a selector cannot supply the intermediate certificates.
            https.ServerCertificateSelector = (_, _) => current().TargetCertificate;
            https.OnAuthenticate = (_, connection) =>
            {
                connection.ServerCertificateSelectionCallback = null;
                connection.ServerCertificateContext = current();
            };
        })));

    private static void Configure(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        var limits = kestrel.Limits;
        limits.MaxRequestLineSize = MaxRequestLine;

        // From HTTP/2 on the path is one of the headers.
        limits.MaxRequestHeadersTotalSize += MaxRequestLine;
        limits.Http2.MaxRequestHeaderFieldSize = MaxRequestLine;
        limits.Http3.MaxRequestHeaderFieldSize = MaxRequestLine;
    }
}
