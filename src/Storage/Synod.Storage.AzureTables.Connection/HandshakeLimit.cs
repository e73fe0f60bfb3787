using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Synod.Storage.AzureTables;

/// <summary>
/// Limits how many connections one client sets up at a time. The number of open connections has no limit.
/// It gains on the first seconds of a burst of payments into many ledgers.
/// </summary>
/// <remarks>
/// .NET begins a connection for each request that finds none free. In a burst, hundreds of TLS handshakes would take the CPU from the
/// requests. A request does not depend on the connection that it caused: it takes the first one that becomes free.
/// </remarks>
/// <param name="handshakes">How many may be under way.</param>
/// <param name="longestTurn">The time after which a handshake no longer counts, so that those that hang do not delay a recovery.</param>
#pragma warning disable CA1001 // The semaphore has no wait handle, and turns may end after the handler is disposed of.
internal sealed class HandshakeLimit(int handshakes, TimeSpan longestTurn, TimeProvider time)
#pragma warning restore CA1001
{
    private readonly SemaphoreSlim _free = new(handshakes);

    // The request that caused a connection is the only thing that both of the handler's callbacks get.
    private readonly ConditionalWeakTable<HttpRequestMessage, Turn> _turns = [];

    public void ApplyTo(SocketsHttpHandler handler)
    {
        handler.ConnectCallback = ConnectAsync;
        handler.PlaintextStreamFilter = EndHandshake;
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        await _free.WaitAsync(cancellationToken);
        var turn = BeginTurn();
        Socket? socket = null;
        try
        {
            _turns.AddOrUpdate(context.InitialRequestMessage, turn);
            socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
            return new StreamWithTurn(socket, turn);
        }
        catch
        {
            socket?.Dispose();
            turn.End();
            throw;
        }
    }

    private Turn BeginTurn()
    {
        try
        {
            return new Turn(_free, longestTurn, time);
        }
        catch (OutOfMemoryException)
        {
            // No timer exists that would give the place back.
            _free.Release();
            throw;
        }
    }

    // The handler calls this once TLS is established.
    private ValueTask<Stream> EndHandshake(SocketsHttpPlaintextStreamFilterContext context, CancellationToken cancellationToken)
    {
        if (_turns.TryGetValue(context.InitialRequestMessage, out var turn))
        {
            turn.End();
        }

        return ValueTask.FromResult(context.PlaintextStream);
    }

    /// <summary>The place of one handshake within the limit. Only its first end counts.</summary>
    private sealed class Turn
    {
        private readonly ITimer? _timer;
        private SemaphoreSlim? _free;

        public Turn(SemaphoreSlim free, TimeSpan longest, TimeProvider time)
        {
            _free = free;
            _timer = time.CreateTimer(_ => End(), null, longest, Timeout.InfiniteTimeSpan);
        }

        public void End()
        {
            // The timer may fire before the constructor has stored it.
            _timer?.Dispose();
            Interlocked.Exchange(ref _free, null)?.Release();
        }
    }

    /// <summary>Ends the turn of a handshake that fails. The handler reports that only by disposing of the stream.</summary>
    private sealed class StreamWithTurn(Socket socket, Turn turn) : NetworkStream(socket, ownsSocket: true)
    {
        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                turn.End();
            }

            base.Dispose(disposing);
        }
    }
}
