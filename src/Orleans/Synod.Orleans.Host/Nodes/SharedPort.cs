using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Synod.Silo;

/// <summary>Kestrel's listener on the nodes' port. It keeps the connections that begin with <see cref="NodeWire.StreamMark"/>.</summary>
internal sealed class SharedPort : IConnectionListener
{
    private readonly Socket _listening;
    private readonly VoteStreamServer _streams;
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<Socket> _http = Channel.CreateBounded<Socket>(1);
    private readonly ConcurrentDictionary<Task, bool> _serving = [];
    private readonly Task _accepting;

    // Saves each request two thread switches and a system call. Requests still run on the thread pool, not on the thread that polls.
    private readonly SocketConnectionContextFactory _contexts = new(
        new() { UnsafePreferInlineScheduling = true, WaitForDataBeforeAllocatingBuffer = false }, NullLogger.Instance);

    private SharedPort(Socket listening, VoteStreamServer streams)
    {
        _listening = listening;
        _streams = streams;
        EndPoint = listening.LocalEndPoint!;
        _accepting = Task.Run(AcceptAllAsync);
    }

    public EndPoint EndPoint { get; }

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        await _http.Reader.WaitToReadAsync(cancellationToken) && _http.Reader.TryRead(out var socket) ? _contexts.Create(socket) : null;

    /// <summary>Closes the port and all streams, and waits for the votes that they are writing.</summary>
    public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        await _stop.CancelAsync();
        await _accepting;
        _listening.Dispose();
        await Task.WhenAll(_serving.Keys);
        _http.Writer.TryComplete();
        while (_http.Reader.TryRead(out var socket))
        {
            socket.Dispose();
        }
    }

    /// <summary>Kestrel calls it after <see cref="UnbindAsync"/>, when its own connections have ended.</summary>
    public ValueTask DisposeAsync()
    {
        _contexts.Dispose();
        _stop.Dispose();
        return default;
    }

    private async Task AcceptAllAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var socket = await _listening.AcceptAsync(_stop.Token);
                var serving = Task.Run(() => ServeAsync(socket));
                _serving[serving] = true;
                _ = serving.ContinueWith(ended => _serving.TryRemove(ended, out _), TaskScheduler.Default);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // The connection was reset while it waited, or the port closes.
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var handshake = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        handshake.CancelAfter(Timeouts.NodeHandshake);
        try
        {
            var first = new byte[1];
            socket.NoDelay = true;
            await UnwatchedStream.WaitForBytesAsync(socket, handshake.Token);
            if (socket.Receive(first, SocketFlags.Peek) == 0 || first[0] != NodeWire.StreamMark)
            {
                await _http.Writer.WriteAsync(socket, _stop.Token);
                return;
            }

            socket.Receive(first);
            await _streams.ServeAsync(socket, handshake.Token, _stop.Token);
        }
        catch (Exception)
        {
            // Every connection ends so. A node then sends its votes over HTTP, which reports a lasting fault.
        }

        socket.Dispose();
    }

    /// <summary>Replaces Kestrel's own transport.</summary>
    public sealed class Factory(VoteStreamServer streams) : IConnectionListenerFactory
    {
        public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        {
            var listening = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
            listening.Listen();
            return new(new SharedPort(listening, streams));
        }
    }
}
