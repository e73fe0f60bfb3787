using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The pages of an index in blobs, one file each, in a folder of <c>cache/</c>. Each process locks a folder of its own, since two servers
/// may share a directory.
/// </summary>
internal sealed class CacheDirectory : IPageDisk
{
    private const string LockName = "owner.lock";

    private readonly string _path;
    private readonly FileStream _lock;

    // Guarded by _opening: the files that were read last. Opening one costs more than the read, and every new id may need some.
    private readonly (long Number, SafeFileHandle? File)[] _open = new (long, SafeFileHandle?)[ProcessLimits.IndexFiles];
    private readonly Lock _opening = new();

    /// <summary>Makes a folder, and deletes those of processes that have ended.</summary>
    /// <exception cref="IOException">The directory cannot be used.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be used.</exception>
    public CacheDirectory(StoreFiles files)
    {
        var root = files.Cache;
        DurableFile.CreateDirectory(root, secret: true);
        using var starting = DirectoryLock.Take(files.Lock);
        foreach (var left in Directory.GetDirectories(root, "synod-*").Where(one => !DirectoryLock.IsHeld(Path.Combine(one, LockName))))
        {
            Delete(left);
        }

        _path = Directory.CreateDirectory(Path.Combine(root, $"synod-{Guid.NewGuid():N}")).FullName;
        _lock = DirectoryLock.Take(Path.Combine(_path, LockName));
    }

    public DiskSpace? Space
    {
        get
        {
            try
            {
                return new DiskSpace(Path.GetDirectoryName(Path.GetDirectoryName(_path))!, new DriveInfo(_path).AvailableFreeSpace);
            }
            catch (IOException)
            {
                return null;
            }
        }
    }

    public void Write(long number, ReadOnlySpan<byte> page)
    {
        try
        {
            using var file = File.OpenHandle(PathOf(number), FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            DurableFile.Write(file, page, 0);
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            Delete(number);
            throw Failed(error);
        }
    }

    public void Read(long number, Span<byte> bytes, int offset)
    {
        for (var done = 0; done < bytes.Length;)
        {
            try
            {
                var read = RandomAccess.Read(Open(number), bytes[done..], offset + done);
                done += read > 0 ? read : throw new EndOfStreamException();
            }
            catch (ObjectDisposedException)
            {
                // Another page has taken its place among the open ones.
            }
            catch (Exception error) when (NoteFile.IsOfTheDisk(error))
            {
                throw Failed(error);
            }
        }
    }

    public void Delete(long number)
    {
        // Closed last, so that no reader opens it again.
        TryDelete(() => File.Delete(PathOf(number)));
        lock (_opening)
        {
            ref var open = ref _open[number % _open.Length];
            if (open.Number == number)
            {
                open.File?.Dispose();
                open = default;
            }
        }
    }

    public void Dispose()
    {
        lock (_opening)
        {
            Array.ForEach(_open, open => open.File?.Dispose());
            Array.Clear(_open);
            _lock.Dispose();
            Delete(_path);
        }
    }

    private static void Delete(string folder) => TryDelete(() => Directory.Delete(folder, recursive: true));

    private static void TryDelete(Action delete)
    {
        try
        {
            delete();
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            // The next start tries again.
        }
    }

    private SafeFileHandle Open(long number)
    {
        lock (_opening)
        {
            ref var open = ref _open[number % _open.Length];
            if (open.File is null || open.Number != number)
            {
                var file = File.OpenHandle(PathOf(number), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
                open.File?.Dispose();
                open = (number, file);
            }

            return open.File;
        }
    }

    private string PathOf(long number) => Path.Combine(_path, number.ToString(CultureInfo.InvariantCulture));

    private StoreException Failed(Exception error) => new($"The index's cache '{_path}' cannot be read or written: {error.Message}", error);
}
