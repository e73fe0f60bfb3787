using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Read-only access to a data directory, for audits. Nothing is written, recreated or repaired, and a server may run on the directory
/// meanwhile. Lost files are reported, and do not prevent the opening.
/// </summary>
/// <remarks>
/// SQLite's readers and writers share memory, so beside each file it leaves an empty <c>-wal</c> and a <c>-shm</c>, which the next server
/// uses or removes. On a medium that cannot be written at all, copy the directory first.
/// </remarks>
public sealed class SqliteStoreReader : IAsyncDisposable
{
    private readonly DirectoryAcceptors _acceptors;

    private SqliteStoreReader(string root, StoreManifest manifest, DirectoryAcceptors acceptors, SqliteShardIndex? index, string? indexLost)
    {
        Root = root;
        StoreId = manifest.StoreId;
        Format = manifest.Format;
        Origin = manifest.PresentOrigin();
        _acceptors = acceptors;
        Acceptors = acceptors.Base;
        Set = new AcceptorSetId(acceptors.Store, acceptors.Plan.Set);
        Index = index;
        IndexLost = indexLost;
    }

    /// <summary>The directory's full path.</summary>
    public string Root { get; }

    /// <summary>The store's id: 32 hex digits.</summary>
    public string StoreId { get; }

    /// <summary>The store's format when it was opened.</summary>
    public int Format { get; }

    /// <summary>The prefix of the shards' origins.</summary>
    public string Origin { get; }

    /// <summary>All acceptors in the order of their numbers, the lost ones too.</summary>
    public IReadOnlyList<SqliteAcceptor> Acceptors { get; }

    /// <summary>The id of this set of acceptors.</summary>
    public AcceptorSetId Set { get; }

    /// <summary>The acceptors with their plan and their alarms.</summary>
    public StoreAcceptors Sets => _acceptors;

    /// <summary>The keys of callers.</summary>
    public IAccessStore Keys => new AccessFile(Root) { Acceptors = _acceptors };

    /// <summary>The index; null if it cannot be read. An audit uses its checkpoints and leaf hashes as a cross-check.</summary>
    public SqliteShardIndex? Index { get; }

    /// <summary>Why the index cannot be read; null if it can.</summary>
    public string? IndexLost { get; }

    /// <summary>Opens a store to read it.</summary>
    /// <exception cref="StoreDirectoryException">The directory has no readable <c>synod.json</c> of its own.</exception>
    public static SqliteStoreReader Open(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        var files = StoreFiles.In(path);
        var manifest = StoreManifest.Require(files);
        var acceptors = new DirectoryAcceptors(files, manifest, readsOnly: true);
        try
        {
            return new SqliteStoreReader(
                files.Root, manifest, acceptors, SqliteShardIndex.OpenToRead(files.Index, manifest.StoreId), null);
        }
        catch (StoreException error)
        {
            OverwrittenManifest.ThrowIfCause(files, manifest);
            return new SqliteStoreReader(files.Root, manifest, acceptors, null, error.Message);
        }
    }

    /// <summary>Waits for running operations, then closes all files.</summary>
    public async ValueTask DisposeAsync()
    {
        await _acceptors.DisposeAsync();
        if (Index is { } index)
        {
            await index.DisposeAsync();
        }
    }
}
