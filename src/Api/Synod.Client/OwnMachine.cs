using System.Net;
using System.Net.NetworkInformation;

namespace Synod.Client;

/// <summary>Recognizes connections from this machine, for the HTTP API and Orleans' gateway of a service without keys.</summary>
internal static class OwnMachine
{
    /// <summary>True if a connection comes from one of this machine's addresses.</summary>
    /// <param name="remote">The peer's address; null for a Unix socket, a named pipe or a connection in memory.</param>
    /// <param name="local">The address at which the connection has arrived.</param>
    public static bool IsSourceOf(IPAddress? remote, IPAddress? local)
    {
        if (remote is null || remote.Equals(local))
        {
            return true;
        }

        // A socket that listens on both protocols shows an IPv4 peer as ::ffff:a.b.c.d.
        var address = remote.IsIPv4MappedToIPv6 ? remote.MapToIPv4() : remote;
        return IPAddress.IsLoopback(address) || IsOnInterface(address);
    }

    // Not cached: an address that this machine gives up may go to another one.
    private static bool IsOnInterface(IPAddress address)
    {
        try
        {
            return NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(network => network.GetIPProperties().UnicastAddresses)
                .Any(own => own.Address.Equals(address));
        }
        catch (NetworkInformationException)
        {
            // A sandbox may hide the interfaces.
            return false;
        }
    }
}
