using System.IO.Pipelines;
using System.Reflection;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;
using Synod.Grains;

namespace Synod.Silo;

/// <summary>
/// Closes a connection between silos that has become silent. After a long cut, TCP waits up to two minutes before it sends again, and a new
/// connection does not.
/// </summary>
internal static class SilentConnections
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(0.5);

    // Silos may share an IP address, and only the handshake names the silo of an inbound connection. Orleans keeps that in an internal
    // class, which is among the connection's features under its base type.
    private static readonly PropertyInfo RemoteSilo =
        typeof(SiloConnectionOptions).Assembly.GetType("Orleans.Runtime.Messaging.SiloConnection")?.GetProperty("RemoteSiloAddress")
        ?? throw new NotSupportedException("This version of Orleans does not name the silo of a connection.");

    public static void CloseSilentConnections(this ISiloBuilder silo) => silo.Configure<SiloConnectionOptions>(connections =>
    {
        connections.ConfigureSiloInboundConnection(Watch);
        connections.ConfigureSiloOutboundConnection(Watch);
    });

    private static void Watch(IConnectionBuilder builder) => builder.Use(next => async connection =>
    {
        var silo = builder.ApplicationServices.GetRequiredService<SiloConnections>();
        var handshake = connection.Features[RemoteSilo.DeclaringType!.BaseType!];
        var pipe = new CountingPipe(connection.Transport);
        connection.Transport = pipe;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
        var watching = WatchAsync(ended.Token);
        try
        {
            await next(connection);
        }
        finally
        {
            await ended.CancelAsync();
            await watching;
        }

        SiloAddress? Peer() => (SiloAddress?)RemoteSilo.GetValue(handshake);

        // Checks are counted, so that a pause of this process is not taken for silence of the other one.
        async Task WatchAsync(CancellationToken end)
        {
            var reads = 0L;
            var silence = TimeSpan.Zero;
            while (!end.IsCancellationRequested)
            {
                var readsNow = pipe.Reads;
                if (readsNow != reads)
                {
                    reads = readsNow;
                    silence = TimeSpan.Zero;
                }

                if (silence >= silo.MaxSilence)
                {
                    connection.Abort(new ConnectionAbortedException("The other silo does not respond."));
                    break;
                }

                await SharedTimer.NextAsync(CheckPeriod, TimeProvider.System, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (reads == 0 || Peer() is not { } awaited || silo.AwaitsAnswer(awaited))
                {
                    silence += CheckPeriod;
                }
            }

            // A probe of the port has one read, which finds the end, and carries no calls.
            if (pipe.Reads > 1 && Peer() is { } peer)
            {
                silo.NoteClosed(peer);
            }
        }
    });

    private sealed class CountingPipe(IDuplexPipe pipe) : PipeReader, IDuplexPipe
    {
        private long _reads;

        public long Reads => Volatile.Read(ref _reads);

        public PipeReader Input => this;

        public PipeWriter Output => pipe.Output;

        public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
        {
            Interlocked.Increment(ref _reads);
            pipe.Input.AdvanceTo(consumed, examined);
        }

        public override void CancelPendingRead() => pipe.Input.CancelPendingRead();

        public override void Complete(Exception? exception = null) => pipe.Input.Complete(exception);

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
            pipe.Input.ReadAsync(cancellationToken);

        public override bool TryRead(out ReadResult result) => pipe.Input.TryRead(out result);
    }
}
