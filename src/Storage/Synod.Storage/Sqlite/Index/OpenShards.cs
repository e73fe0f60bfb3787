using System.Collections.Concurrent;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>The open shards of an index. A shard is taken over, and its files are opened, at its first use.</summary>
/// <param name="saveRows">Writes a shard's unsaved rows into the tables. Its caller is the shard's writer.</param>
internal sealed class OpenShards(
    SqliteFile file, SegmentDirectory directory, bool readsOnly, Func<ShardKey, ShardSegments, ValueTask> saveRows) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<ShardKey, ShardSegments> _opened = new();
    private readonly SemaphoreSlim _opening = new(1, 1);
    private readonly AbortedIds _aborted = new();

    // Guarded by _opening.
    private readonly HashSet<ShardKey> _deleted = [];

    /// <summary>The files of all open shards.</summary>
    public IEnumerable<ShardSegments> All => _opened.Values;

    /// <summary>The files of a shard; null if it is not open.</summary>
    public ShardSegments? Find(ShardKey shard) => _opened.GetValueOrDefault(shard);

    /// <summary>The files of a shard beside SQLite, opened by the first call.</summary>
    /// <exception cref="FormatException">The row that names its files is damaged.</exception>
    /// <exception cref="StoreException">Its files are damaged, or cannot be read; or no shard can be taken over.</exception>
    public async ValueTask<ShardSegments> GetAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_opened.TryGetValue(shard, out var opened))
        {
            return opened;
        }

        await _opening.WaitAsync(cancellationToken);
        try
        {
            return _opened.TryGetValue(shard, out opened) ? opened
                : _deleted.Contains(shard) ? throw UnavailableException.Deleted(shard.Ledger)
                : _opened[shard] = await OpenAsync(shard, cancellationToken);
        }
        finally
        {
            _opening.Release();
        }
    }

    /// <summary>Saves each shard that has unsaved blocks. None is closed meanwhile, since that would delete the files to save.</summary>
    public async ValueTask SaveAllAsync(Func<ShardSegments, Task> save)
    {
        await _opening.WaitAsync();
        try
        {
            foreach (var shard in _opened.Values.Where(opened => opened.HasUnsaved))
            {
                await save(shard);
            }
        }
        finally
        {
            _opening.Release();
        }
    }

    /// <summary>Closes a shard if it is open, and deletes the files that this process has made for it and not saved.</summary>
    /// <param name="finish">The last use of the shard. It cannot overlap with a purge or with the next opening.</param>
    /// <param name="cancellationToken">Ends the waiting for other openings.</param>
    public async ValueTask CloseAsync(ShardKey shard, Func<ShardSegments, Task> finish, CancellationToken cancellationToken)
    {
        await _opening.WaitAsync(cancellationToken);
        try
        {
            if (!_opened.TryRemove(shard, out var opened))
            {
                return;
            }

            try
            {
                await finish(opened);
            }
            finally
            {
                await opened.DisposeAsync();
                await Task.Run(opened.DeleteUnsaved, CancellationToken.None);
            }
        }
        finally
        {
            _opening.Release();
        }
    }

    /// <summary>Closes a deleted shard, and keeps late reads from opening it again.</summary>
    public async ValueTask CloseForGoodAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        await _opening.WaitAsync(cancellationToken);
        _deleted.Add(shard);
        _opened.TryRemove(shard, out var opened);
        _opening.Release();
        if (opened is not null)
        {
            using var saving = await opened.BeginSaveAsync(CancellationToken.None);
            await opened.DisposeAsync();
        }
    }

    /// <summary>Closes the shards. Call it after the SQLite file is closed, so that no further shard can be opened.</summary>
    public async ValueTask DisposeAsync()
    {
        await _opening.WaitAsync();
        foreach (var shard in _opened.Values)
        {
            await shard.DisposeAsync();
        }

        _opening.Release();
    }

    private ValueTask<ShardSegments> OpenAsync(ShardKey shard, CancellationToken cancellationToken) => readsOnly
        ? file.ReadAsync(session => session.InSnapshot(() => Look(session, shard)), cancellationToken)
        : file.WriteAsync(session => TakeOver(session, shard), cancellationToken);

    // Opens a shard read-only, with epoch 0, which no writer has.
    private ShardSegments Look(SqliteSession session, ShardKey shard) =>
        IndexReader.Shard(session, shard) is { } row
            ? ShardSegments.Open(directory, row.Id, 0, IndexReader.Manifest(session, directory.Key, row.Id), aborts: null)
            : ShardSegments.Open(directory, 0, 0, ShardManifest.Empty, aborts: null);

    private ShardSegments TakeOver(SqliteSession session, ShardKey shard)
    {
        var id = 0L;
        var epoch = 0U;
        var manifest = ShardManifest.Empty;
        session.InTransaction(() =>
        {
            (id, epoch) = IndexWriter.TakeOver(session, shard);
            manifest = IndexReader.Manifest(session, directory.Key, id);
            if (manifest.Files(id).Any(file => file.Epoch >= epoch))
            {
                throw new FormatException($"Shard {shard} has files of epoch {epoch} or later, which was not begun.");
            }
        });

        // Deletes the files of earlier processes that the manifest does not name. No later manifest can name them, since manifests of those
        // processes are refused from now on.
        directory.DeleteOthers(id, manifest.Files(id));
        var segments = ShardSegments.Open(directory, id, epoch, manifest, IndexReader.FilterOfAborts(session, id, _aborted));
        segments.SaveRows = () => saveRows(shard, segments);
        return segments;
    }
}
