namespace Synod.Index;

/// <summary>
/// A file whose small appends share one write. A block of one payment appends some hundred bytes, and a system call costs more than making
/// them. Several threads may read or flush while one appends.
/// </summary>
/// <remarks>Closing the file drops the buffer: no manifest names bytes that were not flushed.</remarks>
internal sealed class BufferedFile(IndexFile file) : IndexFile(file.Name, file.Seed)
{
    public const int Capacity = 4 << 10;

    private readonly Lock _lock = new();

    // All guarded by _lock. The buffer has the file's bytes from _start to _end, and the disk has those before.
    private byte[]? _buffer;
    private long _start;
    private long _end;

    /// <inheritdoc/>
    public override long Length => Math.Max(file.Length, Volatile.Read(ref _end));

    /// <inheritdoc/>
    public override int Read(Span<byte> bytes, long offset)
    {
        var onDisk = bytes.Length;
        var buffered = 0;
        lock (_lock)
        {
            if (Math.Max(offset, _start) is var from && Math.Min(offset + bytes.Length, _end) is var to && from < to)
            {
                onDisk = (int)(from - offset);
                buffered = (int)(to - from);
                _buffer.AsSpan((int)(from - _start), buffered).CopyTo(bytes[onDisk..]);
            }
        }

        var read = onDisk == 0 ? 0 : file.Read(bytes[..onDisk], offset);
        return read < onDisk ? read : read + buffered;
    }

    /// <summary>Writes at the end of the file, or over the bytes of a failed block. Later bytes are no longer valid.</summary>
    /// <exception cref="StoreException">The disk is full, or failed. Earlier writes stay readable.</exception>
    public override void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        lock (_lock)
        {
            if (offset < _start || offset > _end || offset + bytes.Length > _start + Capacity)
            {
                WriteBuffer();
                _start = _end = offset;
            }

            if (bytes.Length <= Capacity)
            {
                bytes.CopyTo((_buffer ??= new byte[Capacity]).AsSpan((int)(offset - _start)));
                _end = offset + bytes.Length;
                return;
            }
        }

        file.Append(bytes, offset);
    }

    /// <inheritdoc/>
    public override void Flush()
    {
        lock (_lock)
        {
            WriteBuffer();
        }

        file.Flush();
    }

    /// <inheritdoc/>
    public override CorruptRecordException Damaged(string message) => file.Damaged(message);

    /// <inheritdoc/>
    public override void Discard() => file.Discard();

    public override void Dispose() => file.Dispose();

    private void WriteBuffer()
    {
        if (_end > _start)
        {
            file.Append(_buffer.AsSpan(0, (int)(_end - _start)), _start);
            _start = _end;
        }
    }
}
