namespace Synod.Import;

/// <summary>
/// A stream with its own position in a file, so that a second reading can begin while the first is under way. For one thread at a time.
/// </summary>
/// <param name="file">The file, which can seek. It stays open.</param>
/// <param name="cancel">Ends the reading, also within libraries that take no token.</param>
internal sealed class StreamView(Stream file, CancellationToken cancel) : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => file.Length;

    public override long Position { get; set; }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        cancel.ThrowIfCancellationRequested();
        file.Position = Position;
        var read = file.Read(buffer);
        Position += read;
        return read;
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) => new(Read(buffer.Span));

    public override long Seek(long offset, SeekOrigin origin)
    {
        var target = offset + (origin == SeekOrigin.Begin ? 0 : origin == SeekOrigin.Current ? Position : Length);
        return Position = target >= 0 ? target : throw new IOException("The file points to a place before its beginning.");
    }

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
