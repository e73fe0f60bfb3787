using System.Net.Sockets;

namespace Synod.Silo;

/// <summary>A blocking socket, whose asynchronous reads poll it with a timer. So a handshake holds no thread.</summary>
/// <remarks>
/// A socket's first asynchronous call registers it permanently with .NET's event thread. Each arriving frame would then wake that thread
/// and one of the thread pool, besides the thread that reads.
/// </remarks>
internal sealed class UnwatchedStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private const int MaxPauseMs = 128;

    /// <summary>Waits until a read would not block.</summary>
    public static async Task WaitForBytesAsync(Socket socket, CancellationToken cancellationToken)
    {
        for (var pause = 1; !socket.Poll(TimeSpan.Zero, SelectMode.SelectRead); pause = Math.Min(2 * pause, MaxPauseMs))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(pause), cancellationToken);
        }
    }

    // TLS precedes each read by an empty one, which would cost a system call.
    public override int Read(Span<byte> buffer) => buffer.IsEmpty ? 0 : Socket.Receive(buffer);

    public override void Write(ReadOnlySpan<byte> buffer) => Socket.Send(buffer);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await WaitForBytesAsync(Socket, cancellationToken);
        return Read(buffer.Span);
    }

    // A handshake's messages fit into the socket's buffer, so this does not block.
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return default;
    }
}
