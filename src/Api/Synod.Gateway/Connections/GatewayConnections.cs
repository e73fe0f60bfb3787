using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Synod.Gateway;

/// <summary>How a host's connections are accepted.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GatewayConnections
{
    /// <summary>
    /// Limits the open connections, over all addresses together. At the limit, a new connection waits until one of the oldest has finished
    /// its request and is closed. A host calls this in addition to <see cref="GatewayKestrel.ConfigureSynodKestrel"/>.
    /// </summary>
    /// <param name="host">The web host, on Kestrel.</param>
    /// <param name="maxConnections">The maximum number of open connections.</param>
    public static IWebHostBuilder LimitSynodConnections(this IWebHostBuilder host, int maxConnections)
    {
        ArgumentNullException.ThrowIfNull(host);
        return host.ConfigureServices(services => Add(services, new ConnectionRoom(maxConnections, TimeProvider.System)));
    }

    internal static void Add(IServiceCollection services, ConnectionRoom room) => services
        .Configure<SocketTransportOptions>(sockets => sockets.CreateBoundListenSocket = SocketFile.Bind)

        // Kestrel tries the most recently added factory first.
        .AddSingleton<IConnectionListenerFactory>(provider => new RoomListenerFactory(
            new SocketTransportFactory(
                provider.GetRequiredService<IOptions<SocketTransportOptions>>(), provider.GetRequiredService<ILoggerFactory>()),
            room));
}

/// <summary>Sockets that accept a connection when there is room for it; the next ones wait in the system's queue.</summary>
internal sealed class RoomListenerFactory(IConnectionListenerFactory sockets, ConnectionRoom room)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    public bool CanBind(EndPoint endpoint) => sockets is not IConnectionListenerFactorySelector selector || selector.CanBind(endpoint);

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new RoomListener(await sockets.BindAsync(endpoint, cancellationToken), room);
}

/// <summary>One address.</summary>
internal sealed class RoomListener(IConnectionListener listener, ConnectionRoom room) : IConnectionListener
{
    private readonly CancellationTokenSource _unbound = new();

    public EndPoint EndPoint => listener.EndPoint;

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        if (await listener.AcceptAsync(cancellationToken) is not { } connection)
        {
            return null;
        }

        try
        {
            await room.EnterAsync(connection, _unbound.Token);
            return connection;
        }
        catch (OperationCanceledException)
        {
            connection.Abort();
            await connection.DisposeAsync();
            return null;
        }
    }

    public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        await _unbound.CancelAsync();
        await listener.UnbindAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await listener.DisposeAsync();
        _unbound.Dispose();
    }
}

/// <summary>
/// Limits the open connections. At the limit, the oldest ones are asked in turn to close after their current request. Their clients
/// reconnect when they need to.
/// </summary>
/// <remarks>
/// Kestrel's own limit applies to each address separately, and rejects new connections. A client that leaks connections would lock all
/// others out until they time out.
/// </remarks>
[SuppressMessage("Reliability", "CA1001", Justification = "It lives as long as the process, and uses no wait handle.")]
internal sealed class ConnectionRoom(int most, TimeProvider clock)
{
    // An idle connection closes at once. One that is still open after this time is busy, so the next one is asked.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMilliseconds(50);

    // A connection younger than this is left open: its client may be about to send the first request.
    private static readonly TimeSpan MinAge = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _free = new(most, most);

    // The connections not yet asked to close, the oldest first.
    private readonly LinkedList<(ConnectionContext Connection, long Since)> _open = [];

    /// <summary>Waits for a free slot for a connection. The slot is released when the connection closes.</summary>
    public async ValueTask EnterAsync(ConnectionContext connection, CancellationToken cancellationToken)
    {
        var entered = _free.Wait(0, CancellationToken.None);
        while (!entered)
        {
            AskOldest();
            entered = await _free.WaitAsync(CloseTimeout, cancellationToken);
        }

        LinkedListNode<(ConnectionContext, long)> place;
        lock (_open)
        {
            place = _open.AddLast((connection, clock.GetTimestamp()));
        }

        connection.ConnectionClosed.UnsafeRegister(_ => Leave(place), null);
    }

    private void AskOldest()
    {
        ConnectionContext oldest;
        lock (_open)
        {
            if (_open.First is not { } first || clock.GetElapsedTime(first.Value.Since) < MinAge)
            {
                return;
            }

            oldest = first.Value.Connection;
            _open.Remove(first);
        }

        oldest.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
    }

    private void Leave(LinkedListNode<(ConnectionContext, long)> place)
    {
        lock (_open)
        {
            place.List?.Remove(place);
        }

        _free.Release();
    }
}
