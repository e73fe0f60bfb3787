using System.Security.Cryptography;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>Objects as files. A write compares and renames under a file lock.</summary>
internal sealed class FolderObjectStore(string root, CancellationToken cancellationToken) : IObjectStore
{
    private const int LockAttempts = 6000;
    private const int LockPauseMs = 10;

    // Threads of this process queue here, and do not poll the file lock.
    private readonly Lock _writing = new();

    public string Location => root;

    /// <summary>Creates a folder if necessary, and locks it; null if another writer has the lock.</summary>
    public static FileStream? TryLock(string folder)
    {
        DurableFile.CreateDirectory(folder, secret: true);
        try
        {
            var path = Path.Combine(folder, "backup.lock");
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, 1, FileOptions.DeleteOnClose);
        }
        catch (IOException e) when (e.HResult is 11 or 35 or unchecked((int)0x80070020))
        {
            // EWOULDBLOCK on Linux and macOS, or a sharing violation on Windows.
            return null;
        }
    }

    public (byte[] Bytes, string Tag)? Read(string name) => Guard<(byte[], string)?>(() =>
    {
        try
        {
            var bytes = SharedFile.ReadAllBytes(Path.Combine(root, name));
            return (bytes, TagOf(bytes));
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    });

    public string? Write(string name, byte[] bytes, string? expected) => Guard(() =>
    {
        using var turn = _writing.EnterScope();
        using var held = LockFolder();
        if (Read(name)?.Tag != expected)
        {
            return null;
        }

        // All writes share one temporary name, so each removes the bytes that a crash has left.
        var path = Path.Combine(root, name);
        var unfinished = Path.Combine(root, "object.new");
        File.Delete(unfinished);
        var isKey = name == SigningKeyFile.Name || name.StartsWith(SavedMemberKeys.Prefix, StringComparison.Ordinal);
        using (var file = DurableFile.CreateNew(unfinished, path, secret: isKey))
        {
            FileOwner.HideFromOthers(unfinished);
            DurableFile.Write(file.SafeFileHandle, bytes, 0);
        }

        FileOwner.Inherit(unfinished);
        DurableFile.CreateDirectory(Path.GetDirectoryName(path)!);
        DurableFile.Publish(unfinished, path);

        // This covers the objects that older versions wrote. A folder that the operator made may hold other things, and stays as it is.
        FileOwner.HideFromOthers(Path.Combine(root, ObjectName.Prefix));
        return TagOf(bytes);
    });

    public IReadOnlyList<ObjectVersion> List(string prefix) => Guard<ObjectVersion[]>(() =>
    {
        var nameStart = prefix.LastIndexOf('/') + 1;
        var folder = Path.Combine(root, prefix[..nameStart]);
        return !Directory.Exists(folder) ? [] :
        [
            .. Directory.EnumerateFileSystemEntries(folder, prefix[nameStart..] + "*")
                .SelectMany(entry => Directory.Exists(entry) ? Directory.GetFiles(entry, "*", SearchOption.AllDirectories) : [entry])
                .Select(file => Path.GetRelativePath(root, file).Replace(Path.DirectorySeparatorChar, '/'))
                .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
                .Select(name => new ObjectVersion(name, null, IsCurrent: true)),
        ];
    });

    public void Delete(ObjectVersion version) => Guard(() =>
    {
        var path = Path.Combine(root, version.Name);
        File.Delete(path);
        DurableFile.SyncDirectory(Path.GetDirectoryName(path)!);
        return true;
    });

    public void Dispose()
    {
    }

    private static string TagOf(byte[] bytes) => Convert.ToHexString(SHA256.HashData(bytes));

    // .NET has no blocking file lock.
    private FileStream LockFolder()
    {
        for (var attempt = 0; attempt < LockAttempts; attempt++)
        {
            if (TryLock(root) is { } held)
            {
                return held;
            }

            cancellationToken.WaitHandle.WaitOne(LockPauseMs);
            cancellationToken.ThrowIfCancellationRequested();
        }

        throw new IOException("Another backup has locked it.");
    }

    private T Guard<T>(Func<T> operation)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return operation();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Unavailable, $"'{root}' cannot be used: {e.Message}", e);
        }
    }
}
