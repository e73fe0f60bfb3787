using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Orleans.Configuration;

namespace Synod.Grains;

/// <summary>Copies the bytes that an Orleans client sends, and replaces the header of each message with a marked one.</summary>
/// <remarks>
/// A connection begins with the length of its preamble, and the preamble. Each message then has the lengths of its header and its body, the
/// header, and the body. A length has four bytes, little-endian.
/// </remarks>
internal sealed class MessageMarker(PipeReader source, PipeWriter target, HeaderMarker headers, MessagingOptions limits)
{
    /// <summary>Copies until either side ends, and then completes both. The target's reader gets any failure.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        Exception? failure = null;
        try
        {
            var preamble = await ReadLengthAsync(stop);
            WriteLength(preamble);
            await CopyAsync(preamble, stop);
            while (true)
            {
                await CopyMessageAsync(stop);
            }
        }
        catch (Exception e) when (e is EndOfStreamException or OperationCanceledException)
        {
            // The connection is closed.
        }
#pragma warning disable CA1031 // Orleans logs the failure, and closes the connection.
        catch (Exception e)
#pragma warning restore CA1031
        {
            failure = e;
        }

        await target.CompleteAsync(failure);
        await source.CompleteAsync();
    }

    private async ValueTask CopyMessageAsync(CancellationToken stop)
    {
        var headerLength = await ReadLengthAsync(stop);
        var bodyLength = await ReadLengthAsync(stop);
        if (headerLength == 0 || headerLength > limits.MaxMessageHeaderSize)
        {
            throw new InvalidDataException($"A client has sent a message whose header has {headerLength} bytes.");
        }

        var header = (await ReadAtLeastAsync(headerLength, stop)).Slice(0, headerLength);
        var marked = await headers.MarkAsync(header);
        source.AdvanceTo(header.End);
        WriteLength(marked.Length);
        WriteLength(bodyLength);
        target.Write(marked);
        await CopyAsync(bodyLength, stop);
    }

    private async ValueTask CopyAsync(long count, CancellationToken stop)
    {
        do
        {
            if (count > 0)
            {
                count -= WriteAtMost(await ReadAtLeastAsync(1, stop), count);
            }

            if ((await target.FlushAsync(stop)).IsCompleted)
            {
                throw new EndOfStreamException();
            }
        }
        while (count > 0);
    }

    private long WriteAtMost(ReadOnlySequence<byte> arrived, long count)
    {
        var part = arrived.Slice(0, Math.Min(count, arrived.Length));
        var length = part.Length;
        foreach (var segment in part)
        {
            target.Write(segment.Span);
        }

        source.AdvanceTo(part.End);
        return length;
    }

    private async ValueTask<int> ReadLengthAsync(CancellationToken stop)
    {
        var reader = new SequenceReader<byte>(await ReadAtLeastAsync(sizeof(int), stop));
        reader.TryReadLittleEndian(out int length);
        source.AdvanceTo(reader.Position);
        return length >= 0 ? length : throw new InvalidDataException($"A client has sent the length {length}.");
    }

    private void WriteLength(int length)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target.GetSpan(sizeof(int)), length);
        target.Advance(sizeof(int));
    }

    private async ValueTask<ReadOnlySequence<byte>> ReadAtLeastAsync(int count, CancellationToken stop)
    {
        var read = await source.ReadAtLeastAsync(count, stop);
        return read.IsCanceled || read.Buffer.Length < count ? throw new EndOfStreamException() : read.Buffer;
    }
}
