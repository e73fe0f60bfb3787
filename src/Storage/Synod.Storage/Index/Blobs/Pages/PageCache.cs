using System.Collections.Concurrent;

namespace Synod.Index;

/// <summary>Numbered pages on a local disk. None has to outlast the process. Failures are a <see cref="StoreException"/>.</summary>
internal interface IPageDisk : IDisposable
{
    /// <summary>The disk; null for none.</summary>
    DiskSpace? Space { get; }

    /// <summary>Stores a page under a number that no page has had.</summary>
    void Write(long number, ReadOnlySpan<byte> page);

    /// <summary>Fills a buffer from a page.</summary>
    void Read(long number, Span<byte> bytes, int offset);

    /// <summary>Deletes a page, if it can.</summary>
    void Delete(long number);
}

/// <summary>
/// The pages of all shards of a process on its disk. Published pages are evicted, the least recently used first. Unpublished pages have no
/// other copy: they count towards the limit, and stay. Every new id needs a page of each cold filter, so those go last, unless they take
/// more than three quarters of the limit.
/// </summary>
/// <param name="limit">The most bytes.</param>
internal sealed class PageCache(IPageDisk disk, long limit)
{
    private const int DiskBlockBytes = 4096;

    private readonly Lock _lock = new();

    // Guarded by _lock: the published pages of cold filters and the other ones, the next to be evicted first.
    private readonly LinkedList<CachedPage> _filters = [];
    private readonly LinkedList<CachedPage> _published = [];
    private long _filterBytes;
    private long _bytes;
    private long _unpublishedBytes;
    private long _spilledBytes;
    private long _number;

    /// <summary>The size of all pages.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>The size of the unpublished pages.</summary>
    public long UnpublishedBytes => Volatile.Read(ref _unpublishedBytes);

    private long MaxFilterBytes => limit / 4 * 3;

    // Nothing frees the spilled pages of idle shards. Beyond a quarter of the limit they come on top, or no other page would find room.
    private long CountedBytes => Bytes - Math.Max(0, Volatile.Read(ref _spilledBytes) - (limit / 4));

    /// <summary>Stores a page that a file does not have yet.</summary>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public void Add(ConcurrentDictionary<long, CachedPage> file, long page, ReadOnlySpan<byte> bytes, bool isPublished)
    {
        var size = SizeOf(bytes);
        var added = new CachedPage(file, page, Interlocked.Increment(ref _number), size);
        if (MakeRoom(size) || !isPublished)
        {
            Write(added.Number, bytes, mayEvict: !isPublished);
            lock (_lock)
            {
                file[page] = added;
                _bytes += size;
                _unpublishedBytes += size;
                if (isPublished)
                {
                    MarkPublished(added);
                }
            }
        }
    }

    /// <summary>Stores the unfinished last page of a file. It counts as neither published nor unpublished: no upload frees it.</summary>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public SpilledTail Spill(ReadOnlySpan<byte> bytes)
    {
        var tail = new SpilledTail(Interlocked.Increment(ref _number), bytes.Length, SizeOf(bytes));
        MakeRoom(tail.Size);
        Write(tail.Number, bytes, mayEvict: true);
        lock (_lock)
        {
            _bytes += tail.Size;
            _spilledBytes += tail.Size;
        }

        return tail;
    }

    /// <summary>Fills a buffer from a spilled page.</summary>
    /// <exception cref="StoreException">The disk failed.</exception>
    public void Read(SpilledTail tail, Span<byte> bytes, int offset) => disk.Read(tail.Number, bytes, offset);

    /// <summary>Deletes a spilled page.</summary>
    public void Remove(SpilledTail tail)
    {
        lock (_lock)
        {
            _bytes -= tail.Size;
            _spilledBytes -= tail.Size;
        }

        disk.Delete(tail.Number);
    }

    /// <summary>Lets a page be evicted.</summary>
    public void MarkPublished(CachedPage page)
    {
        lock (_lock)
        {
            if (page is { Node: null, IsGone: false })
            {
                page.Node = _published.AddLast(page);
                _unpublishedBytes -= page.Size;
            }
        }
    }

    /// <summary>Notes that a published page belongs to a cold filter.</summary>
    public void MarkFilter(CachedPage page)
    {
        lock (_lock)
        {
            if (page.Node?.List == _published)
            {
                _published.Remove(page.Node);
                _filters.AddLast(page.Node);
                _filterBytes += page.Size;
            }
        }
    }

    /// <summary>True if this many more bytes of filters would evict no other filter.</summary>
    public bool HasRoomForFilter(int bytes) =>
        Volatile.Read(ref _filterBytes) + bytes <= Math.Min(MaxFilterBytes, limit - UnpublishedBytes);

    /// <summary>Fills a buffer from a page; false if it is published and cannot be read, for example since it was just evicted.</summary>
    /// <exception cref="StoreException">An unpublished page cannot be read.</exception>
    public bool TryRead(CachedPage page, Span<byte> bytes, int offset)
    {
        lock (_lock)
        {
            if (page.Node is { List: { } list } node)
            {
                list.Remove(node);
                list.AddLast(node);
            }
        }

        try
        {
            disk.Read(page.Number, bytes, offset);
            return true;
        }
        catch (StoreException) when (page.Node is not null)
        {
            Remove(page);
            return false;
        }
    }

    /// <summary>Deletes a page.</summary>
    public void Remove(CachedPage page)
    {
        lock (_lock)
        {
            if (page.IsGone)
            {
                return;
            }

            MarkPublished(page);
            _filterBytes -= page.Node!.List == _filters ? page.Size : 0;
            page.Node.List!.Remove(page.Node);
            page.File.TryRemove(KeyValuePair.Create(page.Page, page));
            page.IsGone = true;
            _bytes -= page.Size;
        }

        disk.Delete(page.Number);
    }

    /// <summary>Evicts pages until more bytes fit; false if the unpublished pages alone leave no room.</summary>
    public bool MakeRoom(int bytes)
    {
        while (CountedBytes + bytes > limit)
        {
            if (Oldest() is not { } oldest)
            {
                return false;
            }

            Remove(oldest);
        }

        return true;
    }

    private static int SizeOf(ReadOnlySpan<byte> page) =>
        page.Length < DiskBlockBytes ? page.Length : (page.Length + DiskBlockBytes - 1) / DiskBlockBytes * DiskBlockBytes;

    // The disk may be full before the limit is reached. Pages that have a copy in blobs must not stop appends then.
    private void Write(long number, ReadOnlySpan<byte> bytes, bool mayEvict)
    {
        while (true)
        {
            try
            {
                disk.Write(number, bytes);
                return;
            }
            catch (StoreException) when (mayEvict && Oldest() is { } oldest)
            {
                Remove(oldest);
            }
        }
    }

    private CachedPage? Oldest()
    {
        lock (_lock)
        {
            return (_filterBytes > MaxFilterBytes ? _filters.First : _published.First ?? _filters.First)?.Value;
        }
    }
}

/// <summary>The unfinished last page of a file, while it is on the disk instead of in memory.</summary>
/// <param name="Number">Its number on the disk.</param>
/// <param name="Length">How many bytes it has.</param>
/// <param name="Size">The bytes that it takes on the disk.</param>
internal sealed record SpilledTail(long Number, int Length, int Size);

/// <summary>A page on the disk. Only <see cref="PageCache"/> changes it.</summary>
/// <param name="file">The pages of its file, from which it is removed when it is evicted.</param>
/// <param name="page">Its number in the file.</param>
/// <param name="number">Its number on the disk.</param>
/// <param name="size">The bytes that it takes there.</param>
internal sealed class CachedPage(ConcurrentDictionary<long, CachedPage> file, long page, long number, int size)
{
    public ConcurrentDictionary<long, CachedPage> File => file;

    public long Page => page;

    public long Number => number;

    public int Size => size;

    /// <summary>Its place in the order of eviction; null while it is unpublished.</summary>
    public LinkedListNode<CachedPage>? Node { get; set; }

    public bool IsGone { get; set; }
}
