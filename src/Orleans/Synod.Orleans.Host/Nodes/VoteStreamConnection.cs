using System.Net;
using System.Text;

namespace Synod.Silo;

/// <summary>One connection of a <see cref="VoteStream"/>. It has one frame in flight, and closes when it fails or rests.</summary>
internal sealed class VoteStreamConnection : IDisposable
{
    /// <summary>Longer than <see cref="VoteStream.Period"/>, so that no frame is sent just as the connection closes.</summary>
    public static readonly TimeSpan MaxRest = 1.5 * VoteStream.Period;

    private readonly Stream _stream;
    private readonly ITimer _limit;
    private readonly CancellationTokenRegistration _closing;

    // A read is always pending, so that a connection which the node has closed is noticed before votes are sent on it.
    private Task<FrameReply?> _reply;
    private volatile bool _isLate;

    /// <param name="stream">An authenticated connection, which this object disposes of.</param>
    /// <param name="closing">Closes it.</param>
    public VoteStreamConnection(Stream stream, TimeProvider time, CancellationToken closing)
    {
        _stream = stream;
        _reply = ReadAsync();
        _limit = time.CreateTimer(_ => CloseLate(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _closing = closing.Register(Dispose);
    }

    public bool IsOpen => !_reply.IsCompleted;

    /// <summary>Sends a frame, and waits for the reply. After any status but 200 the connection is closed.</summary>
    public async Task<FrameReply> ExchangeAsync(byte[] frame)
    {
        _limit.Change(Timeouts.Acceptor, Timeout.InfiniteTimeSpan);
        var reply = await TryWriteAsync(frame) ? await _reply : null;
        if (reply is { Status: HttpStatusCode.OK })
        {
            _limit.Change(MaxRest, Timeout.InfiniteTimeSpan);
            _reply = ReadAsync();
            return reply;
        }

        Dispose();
        return reply ?? new FrameReply(
            HttpStatusCode.GatewayTimeout, Encoding.UTF8.GetBytes(_isLate ? "It did not answer in time." : "The connection has broken."));
    }

    public void Dispose()
    {
        _closing.Unregister();
        _limit.Dispose();
        _stream.Dispose();
    }

    private void CloseLate()
    {
        _isLate = true;
        Dispose();
    }

    private async ValueTask<bool> TryWriteAsync(byte[] frame)
    {
        try
        {
            await _stream.WriteAsync(NodeWire.Join([frame]));
            return true;
        }
        catch (Exception)
        {
            // TLS throws many types when its connection breaks, or is closed during a call.
            return false;
        }
    }

    // It outlives the exchange that starts it, so it leaves that caller's scheduler.
    private async Task<FrameReply?> ReadAsync()
    {
        try
        {
            var head = new byte[sizeof(int)];
            await _stream.ReadExactlyAsync(head).ConfigureAwait(false);
            var body = new byte[NodeWire.FrameLength(head)];
            await _stream.ReadExactlyAsync(body).ConfigureAwait(false);
            return FrameReply.Read(body);
        }
        catch (Exception)
        {
            // The connection has ended, or the bytes are no frame.
            return null;
        }
    }
}
