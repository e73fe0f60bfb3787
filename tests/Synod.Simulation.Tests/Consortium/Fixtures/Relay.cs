using System.Net;
using System.Net.Sockets;

namespace Synod.Server.Consortium.Tests;

/// <summary>
/// A port of the test that forwards to another port, so that a member keeps its address when it restarts on a new port.
/// </summary>
internal sealed class Relay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public Relay()
    {
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Address => _listener.LocalEndpoint.ToString()!;

    /// <summary>Where new connections go; null to close them.</summary>
    public IPEndPoint? Target { get; set; }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = CarryAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task CarryAsync(TcpClient caller)
    {
        using var one = caller;
        using var other = new TcpClient { NoDelay = one.NoDelay = true };
        if (Target is { } target)
        {
            await other.ConnectAsync(target);
            await Task.WhenAny(one.GetStream().CopyToAsync(other.GetStream()), other.GetStream().CopyToAsync(one.GetStream()));
        }
    }
}
