namespace Synod.Storage.Sqlite;

/// <summary>
/// <c>access.json</c> in a data directory: the keys of the service on it. <c>access.locked</c> records that there were keys. It is beside
/// every acceptor too, so that the loss of the data directory's disk does not open the service.
/// </summary>
/// <param name="directory">The data directory.</param>
public sealed class AccessFile(string directory) : IAccessStore
{
    private readonly StoreFiles _files = new(System.IO.Path.GetFullPath(directory));

    /// <summary>The file.</summary>
    public string Path => _files.Access;

    /// <inheritdoc/>
    public TimeSpan Patience { get; } = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public IStoreAcceptors? Acceptors { get; init; }

    /// <summary>Called when this process has recorded that the store has keys.</summary>
    internal Action? OnLocked { get; init; }

    private IEnumerable<StoreFiles> OtherDisks => Acceptors is DirectoryAcceptors acceptors
        ? acceptors.Plan.All.Select(place => place.At).Distinct().Where(Directory.Exists).Select(StoreFiles.In)
        : [];

    /// <inheritdoc/>
    public ValueTask<string?> ReadAsync(CancellationToken cancellationToken) => new(Use(Read));

    /// <inheritdoc/>
    public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken) => new(Use(() =>
    {
        DurableFile.CreateDirectory(_files.Root);
        using var held = DirectoryLock.Take(_files.Lock);
        if (Read() != read)
        {
            return false;
        }

        DurableFile.WriteAllText(_files.Access, text, secret: true);
        return true;
    }));

    /// <inheritdoc/>
    public ValueTask<bool> IsLockedAsync(CancellationToken cancellationToken) =>
        new(OtherDisks.Prepend(_files).Any(disk => File.Exists(disk.AccessLocked)));

    /// <inheritdoc/>
    public ValueTask LockAsync(CancellationToken cancellationToken)
    {
        foreach (var disk in OtherDisks)
        {
            try
            {
                WriteLock(disk);
            }
            catch (Exception error) when (NoteFile.IsOfTheDisk(error))
            {
                // The acceptor on that disk fails too, which the status shows. The next start tries again.
            }
        }

        Use(() =>
        {
            WriteLock(_files);
            return true;
        });
        OnLocked?.Invoke();
        return default;
    }

    /// <summary>Records in a new acceptor's directory that the store has had keys, if it has.</summary>
    internal static void CopyLock(StoreFiles store, string directory)
    {
        if (File.Exists(store.Access) || File.Exists(store.AccessLocked))
        {
            WriteLock(StoreFiles.In(directory));
        }
    }

    private static void WriteLock(StoreFiles disk)
    {
        if (!File.Exists(disk.AccessLocked))
        {
            DurableFile.WriteAllText(disk.AccessLocked, "This store has had API keys, so it admits no caller without access.json.\n");
        }
    }

    private string? Read() => File.Exists(_files.Access) ? InputFile.ReadAllTextLossy(_files.Access) : null;

    private T Use<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or StoreDirectoryException)
        {
            throw new StoreException($"The keys in '{_files.Access}' cannot be read or written: {error.Message}", error);
        }
    }
}
