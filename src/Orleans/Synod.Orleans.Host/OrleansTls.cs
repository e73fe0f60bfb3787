using System.IO.Pipelines;
using System.Net.Security;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;
using Orleans.Connections.Security;

namespace Synod.Silo;

/// <summary>TLS on the ports of Orleans.</summary>
internal static class OrleansTls
{
    /// <summary>Encrypts the port for silos, and admits only silos: both sides prove that they have the signing key.</summary>
    public static void UseTlsBetweenSilos(this ISiloBuilder silo, ICheckpointSigner signer)
    {
        var certificates = new PeerCertificates(signer);
        var tls = new TlsOptions
        {
            LocalServerCertificateSelector = (_, _) => certificates.Create(),
            LocalClientCertificateSelector = (_, _, _, _, _) => certificates.Create(),
            RemoteCertificateMode = RemoteCertificateMode.RequireCertificate,
            RemoteCertificateValidation = (certificate, _, _) => certificates.IsOfPeer(certificate),
        };
        silo.Configure<SiloConnectionOptions>(connections =>
        {
            connections.ConfigureSiloInboundConnection(connection => connection.Use(IgnoreProbes).UseServerTls(tls));
            connections.ConfigureSiloOutboundConnection(connection => connection.UseClientTls(tls));
        });
    }

    /// <summary>Encrypts the port for client apps, which authenticate by their keys (<see cref="Grains.SynodKey"/>).</summary>
    public static void UseTlsForClients(this ISiloBuilder silo, CertificateFile certificate)
    {
        var tls = new TlsOptions
        {
            RemoteCertificateMode = RemoteCertificateMode.NoCertificate,

            // Orleans demands a certificate or a selector, and a selector cannot supply the intermediate certificates.
            LocalServerCertificateSelector = (_, _) => certificate.Current.TargetCertificate,
            OnAuthenticateAsServer = (_, connection) =>
            {
                var ssl = (SslServerAuthenticationOptions)connection.SslServerAuthenticationOptions;
                ssl.ServerCertificateSelectionCallback = null;
                ssl.ServerCertificateContext = certificate.Current;
            },
        };
        silo.Configure<SiloConnectionOptions>(
            connections => connections.ConfigureGatewayInboundConnection(connection => connection.UseServerTls(tls)));
    }

    // Azure's readiness probe opens and closes the port every second. Orleans would log each as a failed handshake, with a stack trace.
    private static ConnectionDelegate IgnoreProbes(ConnectionDelegate next) => async connection =>
    {
        if (await HasDataAsync(connection.Transport.Input))
        {
            await next(connection);
        }
    };

    private static async Task<bool> HasDataAsync(PipeReader input)
    {
        try
        {
            var received = (await input.ReadAsync()).Buffer;
            var hasData = !received.IsEmpty;
            input.AdvanceTo(received.Start);
            return hasData;
        }
        catch (ConnectionResetException)
        {
            return false;
        }
    }
}
