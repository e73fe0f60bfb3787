using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Synod.Silo;

/// <summary>The addresses of the nodes that have a store's acceptors, in the order of their numbers.</summary>
internal sealed class NodeList
{
    /// <summary>The port for votes of an address that names none.</summary>
    public const int DefaultPort = 5081;

    private readonly Uri[] _machines;

    private NodeList(Uri[] machines) => _machines = machines;

    /// <summary>Each address as <c>HOST:PORT</c>.</summary>
    public IReadOnlyList<string> Addresses =>
        [.. _machines.Select(machine => string.Create(CultureInfo.InvariantCulture, $"{machine.Host}:{machine.Port}"))];

    /// <summary>Reads addresses that are separated by commas: <c>HOST</c> or <c>HOST:PORT</c>.</summary>
    /// <exception cref="FormatException">It is not such a list; the message says why.</exception>
    public static NodeList Parse(string text)
    {
        var list = new NodeList([.. text.Split(',', StringSplitOptions.TrimEntries).Select(ParseOne)]);
        return list._machines.Length is var count && !StoreOptions.IsSetSize(count)
            ? throw new FormatException($"A cluster needs 1, 3, 5 or 7 nodes, not {count}.")
            : list.Addresses.Distinct().Count() < count ? throw new FormatException("The list names a node twice.")
            : list;
    }

    /// <summary>The address and the port for votes of this node.</summary>
    /// <param name="address">The address, if the operator named it; null for the one from which this node reaches the others.</param>
    /// <param name="port">The port, if the operator named it; null for the one that all addresses of the list have.</param>
    /// <exception cref="NodeRefusedException">Either cannot be derived.</exception>
    public IPEndPoint FindOwn(IPAddress? address, int? port)
    {
        port ??= _machines.Select(machine => machine.Port).Distinct().ToArray() is [var same]
            ? same
            : throw new NodeRefusedException("The nodes have different ports. Give this node's port with --machine-port.");

        // A node's own name may stand for a loopback address, as on Debian.
        address ??= _machines.SelectMany(Resolve).Select(SourceFor).OfType<IPAddress>().OrderBy(IPAddress.IsLoopback).FirstOrDefault()
            ?? (NamedLikeThisHost(port.Value) is null ? null : OnlyAddressOfThisHost())
            ?? throw new NodeRefusedException(
                $"This node has no route to any of {string.Join(", ", Addresses)}. "
                + "Check the host names and the network, or set --advertise to wait until the names resolve.");
        return new IPEndPoint(address, port.Value);
    }

    /// <summary>True if the first address is this node's, as far as names and ports tell.</summary>
    public bool IsFirst(IPEndPoint own)
    {
        return Resolve(_machines[0]).ToArray() is [_, ..] addresses
            ? _machines[0].Port == own.Port
                && addresses.Any(first => first.Equals(own.Address) || (IPAddress.IsLoopback(first) && !IPAddress.IsLoopback(own.Address)))
            : NamedLikeThisHost(own.Port) == Addresses[0];
    }

    /// <summary>The address that has this host's name, with or without a domain, and a port; null unless there is just one.</summary>
    public string? NamedLikeThisHost(int port)
    {
        var name = Dns.GetHostName() + ".";
        return Addresses.Where((_, i) => _machines[i].Port == port
            && (_machines[i].Host + ".").StartsWith(name, StringComparison.OrdinalIgnoreCase)).ToArray() is [var only] ? only : null;
    }

    /// <summary>Where a node with this address listens: on all interfaces, unless it is a loopback address.</summary>
    public static IPAddress ListeningAddress(IPAddress own)
    {
        return IPAddress.IsLoopback(own) ? own : own.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
    }

    // With a scheme that has no default port, Uri tells whether a port was written.
    private static Uri ParseOne(string address) =>
        address.AsSpan().IndexOfAny("/?#@\\") < 0 && Uri.TryCreate("votes://" + address, UriKind.Absolute, out var uri)
        && uri is { Port: not 0, HostNameType: UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6 }
            ? new UriBuilder(uri) { Port = uri.Port < 0 ? DefaultPort : uri.Port }.Uri
            : throw new FormatException($"'{address}' is not a node's address. Use HOST or HOST:PORT.");

    private static IEnumerable<IPAddress> Resolve(Uri machine)
    {
        try
        {
            return Dns.GetHostAddresses(machine.IdnHost).OrderBy(address => address.AddressFamily != AddressFamily.InterNetwork);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            // The start later reports this node as one that does not answer.
            return [];
        }
    }

    private static IPAddress? OnlyAddressOfThisHost() => NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(one => one.GetIPProperties().UnicastAddresses).Select(one => one.Address)
        .Where(address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal).ToArray() is [var only] ? only : null;

    // Connecting a datagram socket only looks the route up, and sends nothing.
    private static IPAddress? SourceFor(IPAddress target)
    {
        try
        {
            using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(target, DefaultPort);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
