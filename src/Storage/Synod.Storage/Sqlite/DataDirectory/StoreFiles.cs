using System.Globalization;

namespace Synod.Storage.Sqlite;

/// <summary>The names of the files in a data directory.</summary>
/// <param name="Root">The directory's full path.</param>
internal sealed record StoreFiles(string Root)
{
    public const string ManifestName = "synod.json";

    private const string UnfinishedSuffix = ".new";

    /// <summary>How a command that a message advises names the directory.</summary>
    public string Option => Root.Contains(' ', StringComparison.Ordinal) ? $"--data \"{Root}\"" : $"--data {Root}";

    public string Manifest => Path.Combine(Root, ManifestName);

    public string Lock => Path.Combine(Root, "synod.lock");

    /// <summary>When the acceptors' files were created (<see cref="CopyCheck"/>).</summary>
    public string Creation => Path.Combine(Root, "synod.files");

    /// <summary>The directory's side of the <see cref="RollbackCounter"/>.</summary>
    public string Count => Path.Combine(Root, "synod.count");

    /// <summary>The files of the acceptors that are in this directory.</summary>
    public string[] OwnVotes => [.. Directory.EnumerateFiles(Root, "acceptor-*.db").Order(StringComparer.Ordinal)];

    public string Creator => Path.Combine(Root, "synod.creator");

    public string GitIgnore => Path.Combine(Root, ".gitignore");

    public string Index => Path.Combine(Root, "index.db");

    public string Cache => Path.Combine(Root, "cache");

    /// <summary>The full path of a signing key that the operator named; null for the directory's own.</summary>
    public string? NamedKey { get; init; }

    public string SigningKey => NamedKey ?? Path.Combine(Root, SigningKeyFile.Name);

    public string Access => Path.Combine(Root, "access.json");

    /// <summary>Exists once the store has had keys.</summary>
    public string AccessLocked => Path.Combine(Root, "access.locked");

    public string LastBackup => Path.Combine(Root, "synod.backup");

    public string BackupWarning => Path.Combine(Root, "synod.backup-warning");

    /// <summary>Names the silos that serve the directory together (<see cref="SiloLock.Group"/>).</summary>
    public string SiloGroup => Path.Combine(Root, "silos.id");

    /// <summary>Held by the process that has the directory of a node open.</summary>
    public string MachineLock => Path.Combine(Root, "machine.lock");

    public string NodeNotes => Path.Combine(Root, "notes.json");

    /// <summary>The file of an acceptor, in this directory or in the one that its place names.</summary>
    public string Acceptor(AcceptorPlace place) => (place.At.Length == 0 ? this : new StoreFiles(place.At)).Acceptor(place.Number);

    public string Acceptor(int number) =>
        Path.Combine(Root, string.Create(CultureInfo.InvariantCulture, $"acceptor-{number}.db"));

    /// <summary>Deletes an acceptor's file, its log and its values, as far as they exist.</summary>
    public static void DeleteAcceptor(string path)
    {
        foreach (var file in new[] { path, path + "-wal", path + "-shm" }.Where(File.Exists))
        {
            File.Delete(file);
        }

        if (Path.ChangeExtension(path, null) is var values && Directory.Exists(values))
        {
            Directory.Delete(values, recursive: true);
        }
    }

    /// <summary>
    /// Removes other users' rights to an acceptor's file, its log and its values. Its directory may hold other things, and stays as it is.
    /// </summary>
    public static void HideAcceptor(string path)
    {
        string[] parts = [path, path + "-wal", path + "-shm", Path.ChangeExtension(path, null)];

        // Root may run this in the service's directory, where a link could lead to a file of root's.
        foreach (var part in parts.Where(part => new FileInfo(part).LinkTarget is null))
        {
            FileOwner.HideFromOthers(part);
        }
    }

    /// <summary>The names of the files in a directory, however its path is written.</summary>
    public static StoreFiles In(string path) => new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));

    /// <summary>A file that no store would have put there; null if there is none.</summary>
    public string? FindForeign()
    {
        // An interrupted creation leaves the lock and an unfinished manifest. A new disk has `lost+found`, and `rm *` skips dot files.
        string[] known =
        [
            Lock, Manifest, Manifest + UnfinishedSuffix, Access, Access + UnfinishedSuffix, AccessLocked, AccessLocked + UnfinishedSuffix,
            GitIgnore, Path.Combine(Root, "lost+found"),
        ];
        return Directory.EnumerateFileSystemEntries(Root)
            .FirstOrDefault(entry => !known.Contains(entry) && entry != NamedKey && !MemberFiles.IsKey(entry));
    }

    /// <summary>True if a process serves the directory.</summary>
    public bool IsServed() => Directory.EnumerateFiles(Root, "*.lock").Any(path => path != Lock && DirectoryLock.IsHeld(path));
}

/// <summary>
/// A lock on a file of a data directory. <c>synod.lock</c> is held while the directory is created or opened, so that two processes that
/// start together make one store. It is not held while the store runs: a second process on the same store is allowed.
/// </summary>
internal static class DirectoryLock
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Takes the lock. Disposing of the stream releases it, as does the end of the process.</summary>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be written.</exception>
    /// <exception cref="StoreDirectoryException">Another process holds the lock for too long.</exception>
    public static FileStream Take(string path)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                var isNew = !File.Exists(path);
                var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
                if (isNew)
                {
                    FileOwner.Inherit(path);
                }

                return file;
            }
            catch (IOException error) when (IsHeld(error) && TimeProvider.System.GetElapsedTime(start) < Timeouts.DirectoryLock)
            {
                // Polls: the operating system does not signal the release of a file lock.
                Thread.Sleep(Pause);
            }
            catch (IOException error) when (IsHeld(error))
            {
                throw new StoreDirectoryException(
                    $"Another process is opening the store and holds '{path}'. Try again when it has started.", error);
            }
        }
    }

    /// <summary>True if another process, or this one, has the lock.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The file cannot be read.</exception>
    public static bool IsHeld(string path)
    {
        try
        {
            // A shared lock, so that two probes do not conflict.
            using var look = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read);
            return false;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
        catch (IOException error) when (IsHeld(error))
        {
            return true;
        }
    }

    /// <summary>True for a sharing violation on Windows, and for EWOULDBLOCK. Any other error is a problem with the directory.</summary>
    public static bool IsHeld(IOException error) =>
        OperatingSystem.IsWindows() ? error.HResult == unchecked((int)0x80070020) : error.HResult is 11 or 35;
}
