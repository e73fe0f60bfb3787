namespace Synod.Hosting;

/// <summary>
/// Reads and replaces files that another process may use at the same time. Windows refuses to replace a file that is open, and .NET's own
/// reads fail there during a replacement. So <c>tests/Synod.Tidy</c> bans those reads and moves.
/// </summary>
public static class SharedFile
{
    /// <summary>Lets other processes write, rename and delete an open file, as they always may on Unix.</summary>
    internal const FileShare WithAll = FileShare.ReadWrite | FileShare.Delete;

    private const int SharingViolation = unchecked((int)0x80070020);

    // Two seconds in all. Readers and virus scanners hold a small file for milliseconds.
    private const int MaxPauses = 100;
    private const int PauseMs = 20;

    /// <summary>Opens a file for reading.</summary>
    public static FileStream OpenRead(string path) => new(path, FileMode.Open, FileAccess.Read, WithAll);

    /// <summary>Reads a regular file whole.</summary>
    public static byte[] ReadAllBytes(string path)
    {
        using var file = OpenRead(path);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>Reads a text file whole.</summary>
    public static string ReadAllText(string path)
    {
        using var reader = new StreamReader(OpenRead(path));
        return reader.ReadToEnd();
    }

    /// <inheritdoc cref="ReadAllText"/>
    public static async Task<string> ReadAllTextAsync(string path)
    {
        using var reader = new StreamReader(OpenRead(path));
        return await reader.ReadToEndAsync();
    }

    /// <summary>Reads the lines of a text file that are not empty.</summary>
    public static string[] ReadAllLines(string path) => ReadAllText(path).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Renames a file over another one, without a flush. It waits up to two seconds for other processes to close them.</summary>
    public static void Replace(string source, string path) => RetryWhileHeld(() => File.Move(source, path, overwrite: true));

    /// <summary>Repeats an operation for up to two seconds while it fails because another process has the file open.</summary>
    internal static void RetryWhileHeld(Action operation) => RetryWhileHeld(operation, Thread.Sleep);

    internal static void RetryWhileHeld(Action operation, Action<int> pause)
    {
        for (var pauses = 0; ; pauses++)
        {
            try
            {
                operation();
                return;
            }
            catch (Exception error) when (pauses < MaxPauses && IsHeld(error))
            {
                pause(PauseMs);
            }
        }
    }

    // Windows reports a move over an open file as a lack of permission.
    private static bool IsHeld(Exception error) =>
        error.HResult == SharingViolation || (OperatingSystem.IsWindows() && error is UnauthorizedAccessException);
}
