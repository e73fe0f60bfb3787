namespace Synod.Index;

/// <summary>A file of a shard's index, on a disk or in blobs. It throws the exceptions of the ports.</summary>
/// <param name="seed">The seed of its checksums.</param>
internal abstract class IndexFile(SegmentName name, ulong seed) : IDisposable
{
    public SegmentName Name => name;

    /// <summary>The seed of this file's checksums.</summary>
    public ulong Seed => seed;

    /// <summary>The file's length, in bytes.</summary>
    public abstract long Length { get; }

    /// <summary>True if a read may take a round trip.</summary>
    public virtual bool IsInBlobs => false;

    /// <summary>Fills the buffer, and returns how many bytes were read: fewer at the end of the file.</summary>
    /// <exception cref="StoreException">The disk failed.</exception>
    public abstract int Read(Span<byte> bytes, long offset);

    /// <summary>Writes bytes; they are durable after <see cref="Flush"/>.</summary>
    /// <exception cref="StoreException">The disk is full, or failed. Some of the bytes may have been written.</exception>
    public abstract void Write(ReadOnlySpan<byte> bytes, long offset);

    /// <summary>Writes bytes at the end of a file that may become large.</summary>
    /// <exception cref="StoreException">The disk is full, or failed. Some of the bytes may have been written.</exception>
    public virtual void Append(ReadOnlySpan<byte> bytes, long offset) => Write(bytes, offset);

    /// <summary>Makes all earlier writes durable, if the file is to outlast its process.</summary>
    /// <exception cref="StoreException">The disk failed.</exception>
    public virtual void Flush()
    {
    }

    /// <summary>The exception for damaged bytes.</summary>
    public abstract CorruptRecordException Damaged(string message);

    /// <summary>Closes and deletes the file.</summary>
    public virtual void Discard() => Dispose();

    public abstract void Dispose();
}

/// <summary>The place of an index's files.</summary>
/// <param name="key">The index's key.</param>
/// <param name="options">Sizes.</param>
internal abstract class IndexFiles(SipKey key, SegmentOptions options)
{
    public SipKey Key => key;

    public SegmentOptions Options => options;

    /// <summary>Creates a file, which must not exist.</summary>
    /// <exception cref="StoreException">The file cannot be created.</exception>
    public abstract IndexFile Create(SegmentName name);

    /// <summary>Opens a file that a manifest names, to read it.</summary>
    /// <param name="name">The file.</param>
    /// <param name="length">The bytes that must be there.</param>
    /// <param name="mayBeLonger">True for a file that may have grown after the manifest was saved.</param>
    /// <exception cref="CorruptRecordException">The file is missing, or has another length.</exception>
    public abstract IndexFile OpenToRead(SegmentName name, long length, bool mayBeLonger = false);

    /// <summary>Opens a file that a manifest names, to continue it after the bytes that must be there.</summary>
    /// <exception cref="CorruptRecordException">The file is missing or too short.</exception>
    public abstract IndexFile OpenToAppend(SegmentName name, long length);
}
