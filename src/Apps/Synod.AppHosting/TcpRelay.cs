using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Synod.AppHosting;

/// <summary>Passes the connections to a free port of the loopback interface on to another one.</summary>
internal sealed class TcpRelay
{
    private readonly TaskCompletionSource<int> _port = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<TcpClient, bool> _callers = new();
    private volatile bool _isCut;

    /// <summary>Its port, once it listens.</summary>
    public Task<int> Port => _port.Task;

    /// <summary>While true, it closes all connections. It keeps its port, which another program could otherwise take.</summary>
    public bool IsCut
    {
        get => _isCut;
        set
        {
            _isCut = value;
            foreach (var caller in value ? _callers.Keys : [])
            {
                caller.Dispose();
            }
        }
    }

    /// <summary>Listens until it is stopped.</summary>
    /// <param name="findTarget">Returns the port for a new connection; null to close it.</param>
    /// <param name="stop">Ends it and its connections, without an exception.</param>
    public async Task RunAsync(Func<int?> findTarget, CancellationToken stop)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _port.SetResult(((IPEndPoint)listener.LocalEndpoint).Port);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                _ = PassAsync(await listener.AcceptTcpClientAsync(stop), findTarget, stop);
            }
            catch (Exception e) when (e is OperationCanceledException or SocketException)
            {
                // The relay stops, or a caller gave up before it was accepted.
            }
        }
    }

    private async Task PassAsync(TcpClient caller, Func<int?> findTarget, CancellationToken stop)
    {
        // Listed before the check, so that a cut in between closes it.
        _callers[caller] = true;
        try
        {
            if (!IsCut && findTarget() is { } port)
            {
                var near = caller.GetStream();
                near.Socket.NoDelay = true;
                using var target = new TcpClient(AddressFamily.InterNetwork) { NoDelay = true };
                await target.ConnectAsync(IPAddress.Loopback, port, stop);
                var far = target.GetStream();
                await Task.WhenAny(near.CopyToAsync(far, stop), far.CopyToAsync(near, stop));
            }
        }
        catch (Exception e) when (e is SocketException or IOException or InvalidOperationException or OperationCanceledException)
        {
            // The caller sees a closed connection, as it would without the relay.
        }
        finally
        {
            _callers.TryRemove(caller, out _);
            caller.Dispose();
        }
    }
}
