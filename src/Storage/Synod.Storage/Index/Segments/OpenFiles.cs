using Microsoft.Win32.SafeHandles;

namespace Synod.Index;

/// <summary>
/// Limits how many files beside <c>index.db</c> are open, however many shards there are. At the limit, a file that was not used recently is
/// closed (Corbató's second chance). It is reopened when needed.
/// </summary>
/// <remarks>
/// <para>
/// A file may be closed before it is flushed. That is safe: a flush covers the file, not one handle, and the system reports a failed write
/// to the next flush.
/// </para>
/// <para>
/// A process that takes the index over deletes files that this process may still need. If such a file is closed, reads of it fail until
/// this process is fenced.
/// </para>
/// </remarks>
internal sealed class OpenFiles(int most)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<SegmentFile> _open = [];

    /// <summary>How many files are open, for tests.</summary>
    public int Count => _open.Count;

    /// <summary>Opens a file unless it is open.</summary>
    /// <exception cref="StoreException">It cannot be opened.</exception>
    public SafeFileHandle Open(SegmentFile file, FileMode mode = FileMode.Open)
    {
        lock (_lock)
        {
            if (file.Handle is { } there)
            {
                return there;
            }

            while (_open.Count >= most)
            {
                CloseUnused();
            }

            var handle = file.OpenHandle(mode);
            file.Handle = handle;
            file.NodeAmongOpen = _open.AddLast(file);
            return handle;
        }
    }

    /// <summary>Closes a file, once running reads and writes have ended.</summary>
    public void Close(SegmentFile file) => Take(file)?.Dispose();

    /// <summary>Hands a file's open handle over to the caller; null if the file is closed.</summary>
    public SafeFileHandle? Take(SegmentFile file)
    {
        lock (_lock)
        {
            var handle = file.Handle;
            if (file.NodeAmongOpen is { } place)
            {
                _open.Remove(place);
            }

            file.Handle = null;
            file.NodeAmongOpen = null;
            return handle;
        }
    }

    private void CloseUnused()
    {
        var oldest = _open.First!;
        if (oldest.Value.ForgetUse())
        {
            _open.RemoveFirst();
            _open.AddLast(oldest);
        }
        else
        {
            Close(oldest.Value);
        }
    }
}
