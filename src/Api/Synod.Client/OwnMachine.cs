using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <summary>
/// Recognizes connections from this machine and this process's user, for the HTTP API and Orleans' gateway of a service without keys.
/// </summary>
internal static class OwnMachine
{
    private const uint Root = 0;

    // The images of .NET set the variable, and Podman creates the file in every container.
    private static readonly bool IsContainer =
        Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER")?.ToUpperInvariant() is "TRUE" or "1"
        || File.Exists("/run/.containerenv");

    private static readonly ConditionalWeakTable<Socket, StrongBox<bool>> Verdicts = [];

    /// <summary>True if a connection comes from one of this machine's addresses. In a container, only loopback counts.</summary>
    /// <param name="remote">The peer's address; null for a Unix socket, a named pipe or a connection in memory.</param>
    /// <param name="local">The address at which the connection has arrived.</param>
    public static bool IsSourceOf(IPAddress? remote, IPAddress? local) => IsSourceOf(remote, local, IsContainer);

    /// <inheritdoc cref="IsSourceOf(IPAddress, IPAddress)"/>
    public static bool IsSourceOf(IPAddress? remote, IPAddress? local, bool isContainer)
    {
        if (remote is null)
        {
            return true;
        }

        // A socket that listens on both protocols shows an IPv4 peer as ::ffff:a.b.c.d.
        var address = remote.IsIPv4MappedToIPv6 ? remote.MapToIPv4() : remote;
        if (IPAddress.IsLoopback(address))
        {
            return true;
        }

        // Rootless Podman forwards the callers of a published port from the container's own address.
        return !isContainer && (remote.Equals(local) || IsOnInterface(address));
    }

    /// <summary>
    /// True if this process's user or root holds the other end of a local TCP connection, or if the system does not show owners.
    /// </summary>
    public static bool IsOwnUserAt(IPEndPoint remote, IPEndPoint local) =>
        !SocketOwners.AreKnown || IsOwnUser(SocketOwners.FindPeer(remote, local));

    /// <summary>The same for an accepted TCP or Unix socket. It asks the system once for each connection.</summary>
    public static bool IsOwnUserAt(Socket accepted) =>
        !SocketOwners.AreKnown || Verdicts.GetValue(accepted, socket => new StrongBox<bool>(HasOwnPeer(socket))).Value;

    private static bool HasOwnPeer(Socket socket)
    {
        try
        {
            return socket is { RemoteEndPoint: IPEndPoint remote, LocalEndPoint: IPEndPoint local }
                ? IsOwnUserAt(remote, local)
                : IsOwnUser(SocketOwners.OfUnixPeer(socket));
        }
        catch (Exception e) when (e is ObjectDisposedException or SocketException)
        {
            // The connection has ended.
            return false;
        }
    }

    private static bool IsOwnUser(uint? user) => user == Root || user == SocketOwners.OwnUser;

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
