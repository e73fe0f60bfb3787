using Microsoft.Win32.SafeHandles;

namespace Synod.Index;

/// <summary>A file beside <c>index.db</c>, open while it is used.</summary>
internal sealed class SegmentFile(SegmentDirectory directory, SegmentName name, FileAccess access)
    : IndexFile(name, name.Seed(directory.Key))
{
    private const int StreamBufferBytes = 1 << 16;

    // A disk writes this much in some milliseconds.
    private const long BytesPerFlush = 4 << 20;

    private readonly Lock _flushing = new();

    // Held during writes, since the bytes of a failed flush are rewritten in place.
    private readonly Lock _writing = new();

    // The offset of the first byte written since the last flush began; guarded by _writing.
    private long _unflushedFrom = long.MaxValue;

    // Guarded by _flushing.
    private bool _flushFailed;

    private volatile SafeFileHandle? _handle;
    private volatile bool _wasUsed;
    private volatile bool _disposed;

    /// <inheritdoc/>
    public override long Length => directory.RunIo(Name, () => Use(RandomAccess.GetLength));

    /// <summary>Null while the file is closed. Set by <see cref="OpenFiles"/> only.</summary>
    public SafeFileHandle? Handle
    {
        get => _handle;
        set => _handle = value;
    }

    /// <summary>The file's node in the list of <see cref="OpenFiles"/>; null while it is closed.</summary>
    public LinkedListNode<SegmentFile>? NodeAmongOpen { get; set; }

    /// <inheritdoc/>
    public override int Read(Span<byte> bytes, long offset)
    {
        directory.CountRead();
        try
        {
            var count = 0;
            while (count < bytes.Length && ReadSome(bytes[count..], offset + count) is > 0 and var read)
            {
                count += read;
            }

            return count;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw directory.Failed(Name, error);
        }
    }

    /// <inheritdoc/>
    public override void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        lock (_writing)
        {
            try
            {
                directory.RequireRoom(offset + bytes.Length);
                WriteAll(bytes, offset);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw directory.Failed(Name, error);
            }
            finally
            {
                // After the write: a flush that began before it may have missed its bytes.
                _unflushedFrom = Math.Min(_unflushedFrom, offset);
            }
        }
    }

    /// <summary>
    /// Appends bytes to a file that may become large, and flushes it every few megabytes. Votes are flushed on the same disk, and
    /// would wait behind one large flush.
    /// </summary>
    /// <exception cref="StoreException">The disk is full, or failed. Some of the bytes may have been written.</exception>
    public override void Append(ReadOnlySpan<byte> bytes, long offset)
    {
        Write(bytes, offset);
        if (offset / BytesPerFlush != (offset + bytes.Length) / BytesPerFlush)
        {
            Flush();
        }
    }

    /// <summary>The file as a stream, which throws the system's exceptions. Disposing of it closes the file.</summary>
    public FileStream AsStream() =>
        new(directory.OpenFiles.Take(this) ?? OpenHandle(FileMode.Open), access, StreamBufferBytes);

    /// <summary>Makes all earlier writes durable. Other threads may write meanwhile.</summary>
    /// <exception cref="StoreException">The disk failed. The next flush covers the same bytes.</exception>
    public override void Flush()
    {
        // A second caller waits for the first one's flush, so that it does not return before the bytes are durable.
        lock (_flushing)
        {
            var from = BeginFlush();
            if (from == long.MaxValue)
            {
                return;
            }

            try
            {
                directory.RunIo(Name, () => Use(file => Sync(file, from)));
                _flushFailed = false;
            }
            catch
            {
                // The system may have marked these pages clean, and the next flush would skip them.
                _flushFailed = true;
                lock (_writing)
                {
                    _unflushedFrom = Math.Min(_unflushedFrom, from);
                }

                throw;
            }
        }
    }

    /// <inheritdoc/>
    public override CorruptRecordException Damaged(string message) => directory.Damaged(Name, message);

    /// <inheritdoc/>
    public override void Discard()
    {
        Dispose();
        directory.Delete(Name);
    }

    public override void Dispose()
    {
        _disposed = true;
        directory.OpenFiles.Close(this);
    }

    /// <summary>Opens the file's handle. For <see cref="OpenFiles"/>.</summary>
    public SafeFileHandle OpenHandle(FileMode mode)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        return directory.Open(Name, mode, access);
    }

    /// <summary>True if the file was used since the last call.</summary>
    public bool ForgetUse()
    {
        var wasUsed = _wasUsed;
        _wasUsed = false;
        return wasUsed;
    }

    private T Use<T>(Func<SafeFileHandle, T> use)
    {
        while (true)
        {
            var handle = Open();
            try
            {
                return use(handle);
            }
            catch (ObjectDisposedException) when (WasClosed(handle))
            {
            }
        }
    }

    private int ReadSome(Span<byte> bytes, long offset)
    {
        while (true)
        {
            var handle = Open();
            try
            {
                return RandomAccess.Read(handle, bytes, offset);
            }
            catch (ObjectDisposedException) when (WasClosed(handle))
            {
            }
        }
    }

    private void WriteAll(ReadOnlySpan<byte> bytes, long offset)
    {
        while (true)
        {
            var handle = Open();
            try
            {
                DurableFile.Write(handle, bytes, offset);
                return;
            }
            catch (ObjectDisposedException) when (WasClosed(handle))
            {
            }
        }
    }

    private SafeFileHandle Open()
    {
        _wasUsed = true;
        return _handle ?? directory.OpenFiles.Open(this);
    }

    // The handle may be closed to make room for another file, between the check and its use. The file is then reopened.
    private bool WasClosed(SafeFileHandle handle) => handle.IsClosed && !_disposed;

    private bool Sync(SafeFileHandle file, long from)
    {
        if (!_flushFailed)
        {
            directory.Options.Sync(file);
            return true;
        }

        lock (_writing)
        {
            DurableFile.WriteAgain(file, from);
            return true;
        }
    }

    private long BeginFlush()
    {
        lock (_writing)
        {
            var from = _unflushedFrom;
            _unflushedFrom = long.MaxValue;
            return from;
        }
    }
}
