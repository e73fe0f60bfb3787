using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>
/// Writes a long answer in pieces. It requests buffers from the server and flushes them for many pieces at once, since either call costs
/// more than writing a small piece. A client that does not read in time loses the connection.
/// </summary>
internal sealed class AnswerWriter(HttpContext httpContext) : IBufferWriter<byte>, IDisposable
{
    /// <summary>The size of the server's own buffer for a client that does not read.</summary>
    public const int BytesPerFlush = 64 * 1024;

    private readonly PipeWriter _output = httpContext.Response.BodyWriter;
    private Memory<byte> _room;
    private int _filled;
    private int _unsent;
    private ITimer? _timer;

    /// <summary>Sends bytes that are in memory already.</summary>
    public static async Task SendAsync(HttpContext httpContext, ReadOnlyMemory<byte> bytes)
    {
        using var writer = new AnswerWriter(httpContext);
        while (!bytes.IsEmpty)
        {
            var piece = bytes[..Math.Min(bytes.Length, BytesPerFlush)];
            writer.Write(piece.Span);
            await writer.FlushAsync();
            bytes = bytes[piece.Length..];
        }
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_room.Length - _filled < Math.Max(sizeHint, 1))
        {
            HandOn();
            _room = _output.GetMemory(sizeHint);
        }

        return _room[_filled..];
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Advance(int count)
    {
        _filled += count;
        _unsent += count;
    }

    /// <summary>True if it is time for <see cref="FlushAsync"/>, so that memory does not hold all of a long answer.</summary>
    public bool IsFull => _unsent >= BytesPerFlush;

    /// <summary>Sends an answer that was written whole, and disposes of the writer.</summary>
    public async Task EndAsync()
    {
        using (this)
        {
            RequestMemory.NoteResponse(httpContext, _unsent);
            await FlushAsync();
        }
    }

    /// <summary>Sends what is written, and waits if the client reads too slowly.</summary>
    public async ValueTask FlushAsync()
    {
        HandOn();
        _unsent = 0;
        var flush = _output.FlushAsync(httpContext.RequestAborted);
        if (!flush.IsCompleted)
        {
            _timer ??= GatewayParts.BodiesOf(httpContext).StartTimer(static state => ((HttpContext)state!).Abort(), httpContext);
        }

        await flush;
    }

    public void Dispose() => _timer?.Dispose();

    private void HandOn()
    {
        if (_filled > 0)
        {
            _output.Advance(_filled);
        }

        _room = default;
        _filled = 0;
    }
}
