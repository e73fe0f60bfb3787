using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Synod.Hosting;

/// <summary>Writes files atomically, even across a loss of power.</summary>
public static class DurableFile
{
    private const int WriteAgainBytes = 1 << 20;

    /// <summary>
    /// Writes a text file. It keeps the owner and mode of a file that it replaces. If <paramref name="secret"/>, a new file is readable
    /// only by its owner.
    /// </summary>
    public static void WriteAllText(string path, string text, bool secret = false)
    {
        var unfinished = path + ".new";

        // A file that a crash left would keep its own mode.
        File.Delete(unfinished);
        using (var stream = CreateNew(unfinished, path, secret))
        {
            Write(stream.SafeFileHandle, Encoding.UTF8.GetBytes(text), 0);
            FileOwner.CopyOwner(stream.SafeFileHandle, path);
            Disk.Sync(stream);
        }

        Rename(unfinished, path);
    }

    /// <summary>Creates a file under a temporary name. If <paramref name="secret"/>, it is readable only by its owner.</summary>
    public static FileStream CreateNew(string unfinished, string path, bool secret)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, Share = FileShare.None };
        if (!secret)
        {
            return new FileStream(unfinished, options);
        }

        if (OperatingSystem.IsWindows())
        {
            return WindowsSecrets.CreateFile(unfinished, replaces: path);
        }

        options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new FileStream(unfinished, options);
    }

    /// <summary>Renames a finished file. Its bytes are made durable first, then its new name.</summary>
    public static void Publish(string unfinished, string path)
    {
        Flush(unfinished);
        Rename(unfinished, path);
    }

    private static void Rename(string unfinished, string path)
    {
        SharedFile.Replace(unfinished, path);
        if (OperatingSystem.IsWindows())
        {
            // NTFS logs a move, and writes its log later. Flushing the file writes the log now.
            Flush(path);
            return;
        }

        SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    private static void Flush(string path) => SharedFile.RetryWhileHeld(() =>
    {
        using var handle = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, SharedFile.WithAll);
        Disk.Sync(handle, path);
    });

    /// <summary>
    /// Rewrites a file in place and flushes it. After a failed flush the system may mark unwritten pages clean, and the next flush would
    /// succeed without them.
    /// </summary>
    /// <param name="path">The file, to which no other process writes. A missing one is not created.</param>
    public static void WriteAgain(string path)
    {
        if (File.Exists(path))
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, SharedFile.WithAll);
            WriteAgain(file, 0);
        }
    }

    /// <summary>Rewrites and flushes an open file, from an offset on.</summary>
    public static void WriteAgain(SafeFileHandle file, long from)
    {
        var buffer = new byte[WriteAgainBytes];
        while (RandomAccess.Read(file, buffer, from) is > 0 and var count)
        {
            Write(file, buffer.AsSpan(0, count), from);
            from += count;
        }

        Disk.ForgetFailure(file);
        Disk.Sync(file);
    }

    /// <summary>Writes bytes, without a flush. A limit on the size of files is reported as a full disk is.</summary>
    /// <exception cref="IOException">They cannot be written.</exception>
    public static void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset)
    {
        try
        {
            RandomAccess.Write(file, bytes, offset);
        }
        catch (ArgumentOutOfRangeException error) when (offset >= 0)
        {
            // This is how .NET reports EFBIG.
            throw new IOException("The file has reached the limit of its size.", error);
        }
    }

    /// <summary>Durably creates a directory and its missing parents.</summary>
    /// <param name="path">The directory. An existing one is left unchanged.</param>
    /// <param name="secret">True if only its owner may look into it.</param>
    public static void CreateDirectory(string path, bool secret = false)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
        {
            return;
        }

        CreateDirectory(parent);
        if (!secret)
        {
            Directory.CreateDirectory(path);
        }
        else if (OperatingSystem.IsWindows())
        {
            WindowsSecrets.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        FileOwner.Inherit(path);
        try
        {
            SyncDirectory(parent);
        }
        catch (IOException)
        {
            // Otherwise the next attempt would find the directory, and take it for durable.
            Directory.Delete(path);
            throw;
        }
    }

    /// <summary>Makes a directory's names durable. On Windows, the next flush of a file on that volume does so.</summary>
    public static void SyncDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        // .NET cannot open directories.
        var descriptor = Libc.Open(path, 0);
        if (descriptor < 0)
        {
            throw new IOException($"The directory '{path}' cannot be made durable: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        using var directory = new SafeFileHandle(descriptor, ownsHandle: true);
        Disk.Sync(directory, path);
    }
}
