namespace Synod.Index;

/// <summary>A file in memory, in pages, so that it may be larger than an array. It is written from its beginning to its end.</summary>
/// <param name="blobs">The shard's blobs.</param>
/// <param name="seed">The seed of its checksums.</param>
/// <param name="pages">Its pages so far.</param>
/// <param name="start">The offset of the first page.</param>
/// <param name="length">Its length so far.</param>
internal sealed class ResidentFile(ShardBlobs blobs, ulong seed, List<byte[]> pages, long start, long length) : IndexFile(default, seed)
{
    private readonly int _pageBytes = blobs.Options.PageBytes;
    private long _length = length;

    /// <summary>An empty file.</summary>
    public ResidentFile(ShardBlobs blobs)
        : this(blobs, 0, [], 0, 0)
    {
    }

    /// <inheritdoc/>
    public override long Length => _length;

    /// <inheritdoc/>
    public override int Read(Span<byte> bytes, long offset)
    {
        var count = (int)Math.Clamp(_length - offset, 0, bytes.Length);
        for (var done = 0; done < count;)
        {
            var (page, at) = Math.DivRem(offset + done - start, _pageBytes);
            var part = pages[(int)page].AsSpan((int)at, (int)Math.Min(count - done, _pageBytes - at));
            part.CopyTo(bytes[done..]);
            done += part.Length;
        }

        return count;
    }

    /// <inheritdoc/>
    public override void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(offset, _length);
        while (!bytes.IsEmpty)
        {
            var at = (int)(_length % _pageBytes);
            if (at == 0)
            {
                pages.Add(new byte[_pageBytes]);
            }

            var count = Math.Min(bytes.Length, _pageBytes - at);
            bytes[..count].CopyTo(pages[^1].AsSpan(at));
            bytes = bytes[count..];
            _length += count;
        }
    }

    /// <summary>The file as a stream that reads from its beginning, and writes at its end.</summary>
    public Stream AsStream() => new FileView(this);

    /// <inheritdoc/>
    public override CorruptRecordException Damaged(string message) => blobs.Damaged(message);

    public override void Dispose()
    {
    }

    private sealed class FileView(ResidentFile file) : Stream
    {
        private long _position;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => file.Length;

        public override long Position { get => _position; set => throw new NotSupportedException(); }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override int Read(Span<byte> buffer)
        {
            var count = file.Read(buffer, _position);
            _position += count;
            return count;
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken) => new(Read(buffer.Span));

        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

        public override void Write(ReadOnlySpan<byte> buffer) => file.Write(buffer, file.Length);

        public override void Flush()
        {
        }

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
