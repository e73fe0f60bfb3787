using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Synod.Client;

namespace Synod.Grains;

/// <summary>
/// Puts <see cref="KeylessCalls.RemoteMark"/> into each message that reaches Orleans' gateway from another machine or user, in a silo
/// that has started without keys.
/// </summary>
/// <remarks>
/// A grain call filter does not see a call's connection, and a client chooses the sender that its messages name. To close such connections
/// instead would give the client no reason, and would cut it off from the grains of an application's own silo, which need no key. The
/// marking continues after the first key, since the silo that executes a call may learn of that key later than this one.
/// </remarks>
internal static class RemoteConnections
{
    /// <remarks>It comes after all other connection middleware, such as TLS, because it reads the messages.</remarks>
    public static void AddTo(IServiceCollection services) =>
        services.AddOptions<SiloConnectionOptions>().PostConfigure<ClusterPorts>((connections, ports) =>
        {
            if (ports.Access is { Keys: null, Keyless: not KeylessCallers.Everyone })
            {
                connections.ConfigureGatewayInboundConnection(MarkIfRemote);
            }
        });

    private static void MarkIfRemote(IConnectionBuilder builder) => builder.Use(next => connection =>
        IsOwn(connection) ? next(connection) : MarkAsync(connection, next, builder.ApplicationServices));

    private static bool IsOwn(ConnectionContext connection)
    {
        if (connection is not { RemoteEndPoint: IPEndPoint remote, LocalEndPoint: IPEndPoint local })
        {
            return true;
        }

        // A test cluster's connections are in memory. They have addresses, but no socket.
        var isInMemory = connection.GetType().Assembly.GetName().Name == "Orleans.TestingHost";
        return OwnMachine.IsSourceOf(remote.Address, local.Address) && (isInMemory || OwnMachine.IsOwnUserAt(remote, local));
    }

    private static async Task MarkAsync(ConnectionContext connection, ConnectionDelegate next, IServiceProvider services)
    {
        // The scope disposes of the connection's serializer.
        using var scope = services.CreateScope();
        using var ended = new CancellationTokenSource();
        var limits = services.GetRequiredService<IOptions<SiloMessagingOptions>>().Value;
        var marked = new Pipe(new PipeOptions(useSynchronizationContext: false));
        var marker = new MessageMarker(connection.Transport.Input, marked.Writer, new HeaderMarker(scope.ServiceProvider), limits);
        connection.Transport = new DuplexPipe(marked.Reader, connection.Transport.Output);
        var marking = marker.RunAsync(ended.Token);
        try
        {
            await next(connection);
        }
        finally
        {
            await ended.CancelAsync();
            await marking;
        }
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
