using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Synod.Grains;

/// <summary>
/// Closes a connection on which an out-of-memory error has left a message half written. Orleans would fail that message and go on to send
/// the next ones. The receiver would read those as the rest of the first, so the connection would stay open and deliver nothing.
/// </summary>
internal static class WholeMessages
{
    /// <remarks>
    /// The guard is added after all other connection middleware, such as TLS, so that Orleans writes directly to the guard.
    /// </remarks>
    public static void AddTo(IServiceCollection services) => services.PostConfigure<SiloConnectionOptions>(connections =>
    {
        connections.ConfigureSiloInboundConnection(Guard);
        connections.ConfigureSiloOutboundConnection(Guard);
        connections.ConfigureGatewayInboundConnection(Guard);
    });

    private static void Guard(IConnectionBuilder builder) => builder.Use(next => connection =>
    {
        connection.Transport = new GuardedPipe(connection.Transport);
        return next(connection);
    });

    /// <summary>Fails each flush after a buffer could not be allocated. Orleans then closes the connection, and opens another.</summary>
    internal sealed class GuardedPipe(IDuplexPipe pipe) : PipeWriter, IDuplexPipe
    {
        private readonly PipeWriter _output = pipe.Output;

        // Used by the connection's one writer only.
        private OutOfMemoryException? _failure;

        public PipeReader Input => pipe.Input;

        public PipeWriter Output => this;

        public override bool CanGetUnflushedBytes => _output.CanGetUnflushedBytes;

        public override long UnflushedBytes => _output.UnflushedBytes;

        public override Memory<byte> GetMemory(int sizeHint = 0)
        {
            ThrowIfCut();
            try
            {
                return _output.GetMemory(sizeHint);
            }
            catch (OutOfMemoryException e)
            {
                _failure = e;
                throw;
            }
        }

        public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        public override void Advance(int bytes) => _output.Advance(bytes);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            ThrowIfCut();
            return _output.FlushAsync(cancellationToken);
        }

        public override void CancelPendingFlush() => _output.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => _output.Complete(exception);

        public override ValueTask CompleteAsync(Exception? exception = null) => _output.CompleteAsync(exception);

        private void ThrowIfCut()
        {
            if (_failure is not null)
            {
                throw new ConnectionAbortedException("The heap ran out in the middle of a message.", _failure);
            }
        }
    }
}
