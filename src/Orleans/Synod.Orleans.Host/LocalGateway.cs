using System.Net;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;
using Synod.Client;

namespace Synod.Silo;

/// <summary>
/// Keeps an unencrypted port for client apps to this machine, as the default of <c>--urls</c> does for HTTP. A client app sends its API key
/// only after Orleans' handshake, so a refused one has not sent it.
/// </summary>
/// <remarks>The port cannot listen on loopback instead, because client apps on this machine find it at the advertised address.</remarks>
internal static partial class LocalGateway
{
    /// <summary>True unless the port has TLS, or the operator has opened it or plain HTTP to other machines.</summary>
    public static bool AppliesTo(SiloOptions options) =>
        options is { Certificate: null, HasDefaultGatewayPort: true, IsOpen: false }
        && options.Urls.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).All(IsLocal);

    /// <summary>Closes the connections of client apps on other machines.</summary>
    public static void KeepGatewayLocal(this ISiloBuilder silo) =>
        silo.Configure<SiloConnectionOptions>(connections => connections.ConfigureGatewayInboundConnection(Guard));

    /// <summary>Passes a connection on, unless it comes from another machine.</summary>
    public static Task AdmitAsync(ConnectionContext connection, ConnectionDelegate next, ILogger log)
    {
        var remote = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        var local = (connection.LocalEndPoint as IPEndPoint)?.Address;
        if (OwnMachine.IsSourceOf(remote, local))
        {
            return next(connection);
        }

        LogRefused(log, remote);
        return Task.CompletedTask;
    }

    private static void Guard(IConnectionBuilder builder)
    {
        var log = builder.ApplicationServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(LocalGateway).FullName!);
        builder.Use(next => connection => AdmitAsync(connection, next, log));
    }

    private static bool IsLocal(string url) => url.StartsWith("http://unix:/", StringComparison.Ordinal)
        || (Uri.TryCreate(url, UriKind.Absolute, out var address) && address.IsLoopback);

    /// <summary>A silo without a certificate has closed the connection of a client app on another machine.</summary>
    /// <seealso href="docs/operate/access.md#tls-for-the-orleans-ports"/>
    [LoggerMessage(
        EventId = 2117, Level = LogLevel.Warning,
        Message = "The client app at {Address} is refused, because its API key would cross the network unencrypted. "
            + "Give the silo --certificate. If the network is encrypted or trusted, pass --gateway-port 30000 instead.")]
    private static partial void LogRefused(ILogger log, IPAddress? address);
}
