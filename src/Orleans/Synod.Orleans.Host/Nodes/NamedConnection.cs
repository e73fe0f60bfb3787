using System.Net;
using System.Net.Sockets;

namespace Synod.Silo;

/// <summary>A TCP connection to a host name, which is closed when the name stands for other addresses.</summary>
/// <remarks>
/// An outdated record may lead to another node of the store, which has got that address. It has the same key and keeps answering, so no
/// timeout would ever end the connection.
/// </remarks>
internal static class NamedConnection
{
    private static readonly TimeSpan LookUpPause = TimeSpan.FromSeconds(2);

    /// <summary>Connects.</summary>
    /// <param name="target">The name or address, and the port.</param>
    /// <param name="otherwise">The address to use while the name does not resolve; null for none.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public static async ValueTask<Stream> OpenAsync(DnsEndPoint target, IPAddress? otherwise, CancellationToken cancellationToken)
    {
        var addresses = await ResolveAsync(target.Host).WaitAsync(cancellationToken) is [_, ..] found ? found
            : [otherwise ?? throw new SocketException((int)SocketError.HostNotFound)];
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, target.Port, cancellationToken);
            if (!IPAddress.TryParse(target.Host, out _))
            {
                _ = CloseWhenMovedAsync(socket, target.Host, addresses);
            }

            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // A name that does not resolve closes nothing: an outage of DNS must not cut the nodes off from each other.
    private static async Task CloseWhenMovedAsync(Socket socket, string host, IPAddress[] addresses)
    {
        using var timer = new PeriodicTimer(LookUpPause);
        while (await timer.WaitForNextTickAsync() && socket.Connected)
        {
            if (await ResolveAsync(host) is [_, ..] now && !now.Intersect(addresses).Any())
            {
                socket.Dispose();
            }
        }
    }

    private static async Task<IPAddress[]> ResolveAsync(string host)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(host);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return [];
        }
    }
}
