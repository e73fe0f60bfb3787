using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Synod.Hosting;

/// <summary>
/// Flushes files to the disk, and checks the result. The flushes of .NET 10.0 return normally when <c>fsync</c> fails, so
/// <c>tests/Synod.Tidy</c> bans them.
/// </summary>
public static class Disk
{
    private const int Interrupted = 4; // EINTR

    // The system reports a failure once, and may mark the unwritten pages clean. So a second flush would succeed without them.
    private static readonly ConditionalWeakTable<SafeFileHandle, IOException> Failed = [];

    /// <summary>
    /// True if a flush on macOS also empties the drive's cache, which takes 5 to 18 ms. Only Synod's tests turn that off, in their runtime
    /// configuration.
    /// </summary>
    public static bool UsesFullSync { get; } = !(AppContext.TryGetSwitch("Synod.Tests.PlainFsync", out var isPlain) && isPlain);

    /// <summary>Writes a stream's buffer, and makes its file durable.</summary>
    /// <exception cref="IOException">The disk is full, or failed.</exception>
    public static void Sync(FileStream stream)
    {
        stream.Flush();
        Sync(stream.SafeFileHandle, stream.Name);
    }

    /// <summary>
    /// Makes a file or a directory durable. After a failure, all flushes of the handle fail until
    /// <see cref="DurableFile.WriteAgain(SafeFileHandle, long)"/> has rewritten the file.
    /// </summary>
    /// <param name="file">The open file.</param>
    /// <param name="path">Its name for the message; null if the caller adds the name.</param>
    /// <exception cref="IOException">The disk is full, or failed.</exception>
    public static void Sync(SafeFileHandle file, string? path = null)
    {
        if (Failed.TryGetValue(file, out var earlier))
        {
            throw new IOException(earlier.Message, earlier.HResult);
        }

        while (!TrySync(file))
        {
            var code = Marshal.GetLastPInvokeError();
            if (code != Interrupted || OperatingSystem.IsWindows())
            {
                // The codes are those that .NET gives to a failed write.
                var error = new IOException(
                    $"{(path is null ? "The file" : $"'{path}'")} cannot be flushed to disk: {Marshal.GetPInvokeErrorMessage(code)}",
                    OperatingSystem.IsWindows() ? unchecked((int)0x80070000) | code : code);
                Failed.AddOrUpdate(file, error);
                throw error;
            }
        }
    }

    /// <summary>Allows flushes again. The caller has rewritten all bytes that a failed flush may have dropped.</summary>
    internal static void ForgetFailure(SafeFileHandle file) => Failed.Remove(file);

    private static bool TrySync(SafeFileHandle file)
    {
        if (OperatingSystem.IsWindows())
        {
            return FlushFileBuffers(file);
        }

        if (!OperatingSystem.IsMacOS() || !UsesFullSync)
        {
            return Libc.Fsync(file) == 0;
        }

        // On macOS fsync only reaches the drive's cache. It is the fallback for file systems without F_FULLFSYNC, never for a failed one.
        const int FullSync = 51, Invalid = 22, NoSuchControl = 25, NotSupported = 45;
        return Libc.Control(file, FullSync) != -1
            || (Marshal.GetLastPInvokeError() is Invalid or NoSuchControl or NotSupported && Libc.Fsync(file) == 0);
    }

    [DllImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static extern bool FlushFileBuffers(SafeFileHandle file);
}
