using System.Threading.Channels;

namespace Synod.Server;

/// <summary>The messages that wait for one member. A member that does not read loses messages, and holds up no other.</summary>
internal sealed class Outbox
{
    private const int MaxBytes = 32 << 20;

    // Counted for each message, so that tiny ones are limited too.
    private const int Overhead = 256;

    private readonly Channel<byte[]> _messages = Channel.CreateUnbounded<byte[]>();
    private int _bytes;

    public void Add(byte[] message)
    {
        if (Volatile.Read(ref _bytes) < MaxBytes)
        {
            Interlocked.Add(ref _bytes, Overhead + message.Length);
            _messages.Writer.TryWrite(message);
        }
    }

    public ValueTask<bool> WaitAsync(CancellationToken cancellationToken) => _messages.Reader.WaitToReadAsync(cancellationToken);

    /// <summary>Takes the oldest message; null if none waits.</summary>
    public byte[]? Take()
    {
        if (_messages.Reader.TryRead(out var message))
        {
            Interlocked.Add(ref _bytes, -(Overhead + message.Length));
        }

        return message;
    }

    public void Clear()
    {
        while (Take() is not null)
        {
        }
    }
}
