namespace Synod.Engine.Ports;

/// <summary>A limit on the memory that all shards of a process together use for optional data. It is thread-safe.</summary>
/// <param name="limit">The maximum number of bytes that may be taken at a time.</param>
internal sealed class ByteQuota(long limit)
{
    private long _used;

    /// <summary>The bytes that are taken.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>Takes bytes; false, with no change, if they do not fit.</summary>
    public bool TryTake(long bytes)
    {
        if (Interlocked.Add(ref _used, bytes) <= limit)
        {
            return true;
        }

        Release(bytes);
        return false;
    }

    /// <summary>Gives back bytes that were taken.</summary>
    public void Release(long bytes) => Interlocked.Add(ref _used, -bytes);
}
