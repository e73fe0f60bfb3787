namespace Synod.Index;

/// <summary>
/// Slows appends down while unpublished pages take more than half of the cache. They may then grow by half of the bytes that are uploaded,
/// so a backlog shrinks without stopping payments. If nothing is uploaded, appends go on and the cache outgrows its limit.
/// </summary>
internal sealed class BackPressure(PageCache cache, BlobRequests requests, BlobIndexOptions options)
{
    // Longer than a standby waits for its leader's manifest.
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();

    // Guarded by _lock: the size that the unpublished pages may have, and when it last grew. Null while they are below half.
    private (long Bytes, long Timestamp)? _allowed;

    /// <summary>True if shards should publish their blocks, even without a new snapshot.</summary>
    public bool NeedsRoom => cache.UnpublishedBytes > options.CacheBytes / 4;

    /// <summary>True if the next append should wait.</summary>
    public bool MustWait
    {
        get
        {
            lock (_lock)
            {
                var bytes = cache.UnpublishedBytes;
                _allowed = bytes <= options.CacheBytes / 2 ? null : _allowed ?? (0, options.Time.GetTimestamp());
                if (_allowed is not { } allowed)
                {
                    return false;
                }

                var isStalled = requests.Failure is not null || options.Time.GetElapsedTime(allowed.Timestamp) > Stall;
                _allowed = isStalled ? (bytes, allowed.Timestamp) : allowed;
                return !isStalled && bytes > allowed.Bytes;
            }
        }
    }

    /// <summary>Notes that unpublished bytes were uploaded.</summary>
    public void NoteUpload(int bytes)
    {
        lock (_lock)
        {
            _allowed = _allowed is { } allowed
                ? (Math.Max(allowed.Bytes, options.CacheBytes / 2) + (bytes / 2), options.Time.GetTimestamp())
                : null;
        }
    }
}
