using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>Writes a long answer in pieces. A client that does not read in time loses the connection.</summary>
internal sealed class AnswerWriter(HttpContext httpContext) : IBufferWriter<byte>, IDisposable
{
    /// <summary>The size of the server's own buffer for a client that does not read.</summary>
    public const int BytesPerFlush = 64 * 1024;

    private readonly PipeWriter _output = httpContext.Response.BodyWriter;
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

    public Memory<byte> GetMemory(int sizeHint = 0) => _output.GetMemory(sizeHint);

    public Span<byte> GetSpan(int sizeHint = 0) => _output.GetSpan(sizeHint);

    public void Advance(int count)
    {
        _output.Advance(count);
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
        _unsent = 0;
        var flush = _output.FlushAsync(httpContext.RequestAborted);
        if (!flush.IsCompleted)
        {
            _timer ??= GatewayParts.BodiesOf(httpContext).StartTimer(static state => ((HttpContext)state!).Abort(), httpContext);
        }

        await flush;
    }

    public void Dispose() => _timer?.Dispose();
}
