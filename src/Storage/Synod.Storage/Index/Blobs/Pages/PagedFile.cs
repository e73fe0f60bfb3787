using System.Collections.Concurrent;

namespace Synod.Index;

/// <summary>
/// A file of an index in blobs. Its published pages are in blobs, and maybe in the cache. Its other full pages are in the cache, and its
/// unfinished last page is in memory, unless a flush has spilled it to the cache.
/// </summary>
/// <remarks>A read never waits for the network: it throws <see cref="MissingPagesException"/>. Any thread may use the file.</remarks>
internal sealed class PagedFile(ShardBlobs blobs, PageCache cache, ulong seed) : IndexFile(default, seed)
{
    private readonly int _pageBytes = blobs.Options.PageBytes;
    private readonly Lock _lock = new();

    // The cache removes the pages that it evicts. All other fields are guarded by _lock.
    private readonly ConcurrentDictionary<long, CachedPage> _pages = new();
    private readonly Dictionary<long, (byte[] Bytes, int Users)> _pinned = [];
    private readonly Dictionary<long, Task<byte[]>> _loading = [];

    // The bytes from _tailStart on: first those that a flush has spilled, and then those in memory.
    private SpilledTail? _spilled;
    private byte[] _tail = [];
    private long _tailStart;
    private long _length;

    private long _publishedPages;
    private long _filterPage = long.MaxValue;
    private Func<long, int, PageRange>? _locate;
    private bool _isDisposed;

    /// <inheritdoc/>
    public override long Length => Volatile.Read(ref _length);

    /// <inheritdoc/>
    public override bool IsInBlobs => true;

    /// <summary>The size of its unpublished pages in the cache.</summary>
    public long UnpublishedBytes => Math.Max(0, Volatile.Read(ref _tailStart) - (Volatile.Read(ref _publishedPages) * _pageBytes));

    /// <summary>The memory that <see cref="SpillTail"/> frees.</summary>
    public int TailBytes => Volatile.Read(ref _tail).Length;

    private int SpilledBytes => _spilled?.Length ?? 0;

    /// <summary>Gives an empty file the length of a published one.</summary>
    /// <param name="tail">The unfinished last page of a file that will grow.</param>
    public void Open(long length, byte[] tail)
    {
        _length = length;
        _tailStart = length - tail.Length;
        _tail = tail;
    }

    /// <summary>Notes that a file that has stopped growing is in blobs.</summary>
    public void Publish(BlobFile file)
    {
        lock (_lock)
        {
            Publish(blobs.PagesOf(file.Length), (page, count) => blobs.Locate(file, page, count));

            // A spilled tail is fetched from its blob when it is read.
            var page = _tailStart / _pageBytes;
            var tail = _spilled is null ? _tail[..(int)(_length - _tailStart)] : [];
            RemoveSpilled();
            _tail = [];
            _tailStart = _length;
            if (tail.Length > 0)
            {
                Keep(page, tail);
            }
        }
    }

    /// <summary>Notes that the first pages are in blobs.</summary>
    /// <param name="pages">How many.</param>
    /// <param name="locate">Finds a number of pages from a page on, which are in one piece; null if nothing reads them yet.</param>
    /// <param name="keepsCopies">False to remove them from the cache.</param>
    public void Publish(long pages, Func<long, int, PageRange>? locate, bool keepsCopies = true)
    {
        lock (_lock)
        {
            for (var page = _publishedPages; page < pages && !_pages.IsEmpty; page++)
            {
                if (_pages.TryGetValue(page, out var cached))
                {
                    (keepsCopies ? (Action<CachedPage>)cache.MarkPublished : cache.Remove)(cached);
                }
            }

            // Running requests may be for pieces that are deleted by now. A new reader would take their failure for damage.
            _loading.Clear();
            _publishedPages = pages;
            _locate = locate;
        }

        cache.MakeRoom(0);
    }

    /// <inheritdoc/>
    /// <exception cref="MissingPagesException">Pages have to be loaded first.</exception>
    public override int Read(Span<byte> bytes, long offset)
    {
        lock (_lock)
        {
            List<(PagedFile, long)>? missing = null;
            var count = (int)Math.Clamp(_length - offset, 0, bytes.Length);
            for (var done = 0; done < count;)
            {
                var (page, at) = Math.DivRem(offset + done, _pageBytes);
                var part = bytes.Slice(done, (int)Math.Min(count - done, _pageBytes - at));
                if (offset + done >= _tailStart)
                {
                    ReadTail(part, (int)at);
                }
                else if (_pinned.GetValueOrDefault(page).Bytes is { } pinned)
                {
                    pinned.AsSpan((int)at, part.Length).CopyTo(part);
                }
                else if (!_pages.TryGetValue(page, out var cached) || !cache.TryRead(cached, part, (int)at))
                {
                    (missing ??= []).Add((this, page));
                }

                done += part.Length;
            }

            return missing is null ? count : throw new MissingPagesException(missing) { FirstOfRead = offset / _pageBytes };
        }
    }

    /// <summary>Writes bytes, and drops those after them: they are left from a block that failed.</summary>
    /// <exception cref="StoreException">The disk is full, or failed. Some of the bytes may have been written.</exception>
    public override void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        lock (_lock)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, _length);

            // A small append leaves the spilled bytes on the disk.
            if (offset < _tailStart + SpilledBytes || offset + bytes.Length >= _tailStart + _pageBytes)
            {
                RestoreTail();
            }

            Truncate(offset);
            while (!bytes.IsEmpty)
            {
                var at = (int)(_length - _tailStart) - SpilledBytes;
                var count = Math.Min(bytes.Length, _pageBytes - at);
                if (_tail.Length < at + count)
                {
                    Array.Resize(ref _tail, Math.Min(_pageBytes, 2 * (at + count)));
                }

                bytes[..count].CopyTo(_tail.AsSpan(at));
                if (at + count == _pageBytes)
                {
                    cache.Add(_pages, _tailStart / _pageBytes, _tail, isPublished: false);
                    _tailStart += _pageBytes;
                }

                bytes = bytes[count..];
                _length += count;
            }
        }
    }

    /// <summary>Moves the unfinished last page to the disk.</summary>
    /// <exception cref="StoreException">The disk is full, or failed. The page stays in memory.</exception>
    public void SpillTail()
    {
        lock (_lock)
        {
            if (_length > _tailStart + SpilledBytes)
            {
                var spilled = cache.Spill(CopyTail());
                RemoveSpilled();
                _spilled = spilled;
            }

            _tail = [];
        }
    }

    /// <summary>Fetches a page. Concurrent callers share the request.</summary>
    /// <exception cref="MissingBlobException">Its piece is gone.</exception>
    public async Task<byte[]> LoadAsync(long page)
    {
        Task<byte[]>? load;
        lock (_lock)
        {
            if (!_loading.TryGetValue(page, out load) || load.IsFaulted)
            {
                _loading[page] = load = blobs.Options.RunAsync(async () => (await FetchAsync(page, 1))[0]);
            }
        }

        try
        {
            return await load;
        }
        finally
        {
            lock (_lock)
            {
                _loading.Remove(page);
            }
        }
    }

    /// <summary>Fetches a page and the published pages after it in its piece, for a reader that goes through the file.</summary>
    /// <exception cref="MissingBlobException">The piece is gone.</exception>
    public Task<List<byte[]>> LoadRestOfPieceAsync(long page) =>
        FetchAsync(page, blobs.Options.PagesPerPiece - (int)(page % blobs.Options.PagesPerPiece));

    /// <summary>Has the cache evict the pages from an offset on last, and fetches them as long as it has room for them.</summary>
    /// <param name="offset">Where the filter of a published run begins.</param>
    /// <exception cref="MissingBlobException">A piece is gone.</exception>
    public async Task PrefetchFilterAsync(long offset)
    {
        Volatile.Write(ref _filterPage, offset / _pageBytes);
        for (var page = _filterPage; page < blobs.PagesOf(Length) && !Volatile.Read(ref _isDisposed); page++)
        {
            if (_pages.TryGetValue(page, out var cached))
            {
                cache.MarkFilter(cached);
            }
            else if (cache.HasRoomForFilter(blobs.Options.PieceBytes))
            {
                var pages = await LoadRestOfPieceAsync(page);
                foreach (var (at, bytes) in pages.Index())
                {
                    Keep(page + at, bytes);
                }

                page += pages.Count - 1;
            }
        }
    }

    /// <summary>Puts a published page into the cache, if there is room.</summary>
    public void Keep(long page, byte[] bytes)
    {
        lock (_lock)
        {
            try
            {
                if (!_isDisposed && !_pages.ContainsKey(page))
                {
                    cache.Add(_pages, page, bytes, isPublished: true);
                }

                if (page >= Volatile.Read(ref _filterPage) && _pages.TryGetValue(page, out var cached))
                {
                    cache.MarkFilter(cached);
                }
            }
            catch (StoreException)
            {
                // The page can be fetched again. The next append reports the disk.
            }
        }
    }

    /// <summary>Keeps a page in memory until it is unpinned as often.</summary>
    public void Pin(long page, byte[] bytes)
    {
        lock (_lock)
        {
            _pinned[page] = (bytes, _pinned.GetValueOrDefault(page).Users + 1);
        }
    }

    public void Unpin(long page)
    {
        lock (_lock)
        {
            if (_pinned.Remove(page, out var pin) && pin.Users > 1)
            {
                _pinned[page] = (pin.Bytes, pin.Users - 1);
            }
        }
    }

    /// <summary>Also drops the cached copies of published pages, since the local disk may have damaged one.</summary>
    public override CorruptRecordException Damaged(string message)
    {
        lock (_lock)
        {
            RemovePages(page => page < _publishedPages);
        }

        return blobs.Damaged(message);
    }

    /// <summary>Deletes its pages from the disk. A late read still finds the published ones, as long as their blobs exist.</summary>
    public override void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            RemovePages(_ => true);
            if (_spilled is not null)
            {
                // Like its other unpublished pages, the tail is missing from now on.
                RemoveSpilled();
                _tailStart = _length;
            }
        }
    }

    private Task<List<byte[]>> FetchAsync(long page, int count)
    {
        PageRange range;
        lock (_lock)
        {
            range = page < _publishedPages && _locate is not null
                ? _locate(page, (int)Math.Min(count, _publishedPages - page))
                : throw new MissingBlobException($"of page {page} of a closed file");
        }

        return blobs.ReadAsync(range);
    }

    private void ReadTail(Span<byte> bytes, int offset)
    {
        var fromDisk = Math.Clamp(SpilledBytes - offset, 0, bytes.Length);
        if (fromDisk > 0)
        {
            cache.Read(_spilled!, bytes[..fromDisk], offset);
        }

        if (fromDisk < bytes.Length)
        {
            _tail.AsSpan(offset + fromDisk - SpilledBytes, bytes.Length - fromDisk).CopyTo(bytes[fromDisk..]);
        }
    }

    private byte[] CopyTail()
    {
        var tail = new byte[_length - _tailStart];
        ReadTail(tail, 0);
        return tail;
    }

    private void RestoreTail()
    {
        if (_spilled is not null)
        {
            _tail = CopyTail();
            RemoveSpilled();
        }
    }

    private void RemoveSpilled()
    {
        if (_spilled is { } spilled)
        {
            _spilled = null;
            cache.Remove(spilled);
        }
    }

    private void Truncate(long length)
    {
        if (length < _tailStart)
        {
            // Published bytes are committed, so this page is still on the disk.
            var first = length / _pageBytes;
            var tail = new byte[_pageBytes];
            Read(tail, first * _pageBytes);
            RemovePages(page => page >= first);
            _tail = tail;
            _tailStart = first * _pageBytes;
        }

        _length = length;
    }

    private void RemovePages(Func<long, bool> isRemoved)
    {
        foreach (var page in _pages.Values.Where(page => isRemoved(page.Page)))
        {
            cache.Remove(page);
        }
    }
}
