using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Synod.Server;

/// <summary>The option <c>--member-port</c>.</summary>
internal static class MemberPort
{
    /// <summary>Listens for the other members; null without the option.</summary>
    /// <exception cref="ServerStartException">The option is malformed, or its port cannot be bound.</exception>
    public static MemberNetwork? Listen(ServerOptions options, ILogger log)
    {
        if (options.MemberPort is not { } text)
        {
            return null;
        }

        IPAddress? address = null;
        var colon = text.LastIndexOf(':');
        if (!ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || (colon >= 0 && !IPAddress.TryParse(text.AsSpan(0, colon), out address)))
        {
            throw new ServerStartException("--member-port must be a port such as 7447, or an IP address and a port such as 10.0.0.5:7447.");
        }

        try
        {
            return MemberNetwork.Listen(address, port, log);
        }
        catch (SocketException e)
        {
            throw new ServerStartException($"Cannot listen on --member-port {text}: {e.Message}", e);
        }
    }
}
