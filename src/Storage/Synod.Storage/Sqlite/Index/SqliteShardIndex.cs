using System.Collections.ObjectModel;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The index of all shards of a store. One SQLite file has the rows of which a block has at most one. Transactions, statement lines and
/// hashes are in a directory beside it, which has the file's name without the extension.
/// </summary>
/// <remarks>
/// <para>
/// It is derived data. A process that ends without <see cref="DisposeAsync"/> loses the blocks after its last saved snapshot, and these are
/// appended again from the chain. Damage is reported by <see cref="CorruptRecordException"/>. The file may then be deleted, with its
/// <c>-wal</c> and <c>-shm</c>; the directory is cleared when the file is recreated.
/// </para>
/// <para>
/// If several processes use one index, only the appends of the newest are saved. The others continue from memory and from their own files,
/// and can no longer save snapshots.
/// </para>
/// </remarks>
public sealed partial class SqliteShardIndex : IShardIndex, ILateCheckpoints, IAsyncDisposable
{
    private const string DeleteIt =
        "The index is derived from the chain: stop the service, delete index.db with its -wal and -shm, and start again.";

    // Appending this many entries costs less than a hand-over to another thread.
    private const int FewEntries = 16;

    // Sums read many accounts in parallel. Half of a large machine is left to the writers.
    private static readonly int SummingThreads = Math.Max(2, Environment.ProcessorCount / 2);

    internal static SqliteFileOptions Options { get; } =
        new(SyncsEveryCommit: false, WriterCacheKib: 4 << 10, ReaderCacheKib: 4 << 10, AdviceOnDamage: DeleteIt, OverwritesDeleted: true);

    private readonly SqliteFile _file;
    private readonly OpenShards _shards;
    private readonly bool _readsOnly;
    private bool _disposed;

    private SqliteShardIndex(SqliteFile file, SegmentDirectory segments, bool readsOnly)
    {
        _file = file;
        _readsOnly = readsOnly;
        _shards = new OpenShards(file, segments, readsOnly, (shard, open) => SaveRowsAsync(shard, open, CancellationToken.None));
        Segments = segments;
    }

    /// <summary>The SQLite file.</summary>
    public string Path => _file.Path;

    /// <summary>The directory of that file.</summary>
    public string Directory => System.IO.Path.GetDirectoryName(Path)!;

    /// <inheritdoc/>
    public DiskSpace? Disk
    {
        get
        {
            try
            {
                return new DiskSpace(Directory, new DriveInfo(Directory).AvailableFreeSpace);
            }
            catch (IOException)
            {
                return null;
            }
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Warnings =>
        [.. _shards.All.SelectMany(shard => shard.Warnings).Order(StringComparer.Ordinal).Take(10)];

    /// <summary>The files beside it.</summary>
    internal SegmentDirectory Segments { get; }

    /// <summary>Opens the index of a store; a missing file is created. One process at a time creates a file.</summary>
    /// <param name="path">The SQLite file.</param>
    /// <param name="storeId">The store that the file must belong to: 32 hex digits.</param>
    /// <exception cref="CorruptRecordException">The file is damaged, or belongs to another store or version: it can be deleted.</exception>
    /// <exception cref="StoreException">The file cannot be created, read or written.</exception>
    public static SqliteShardIndex Open(string path, string storeId) => Open(path, storeId, Options, new SegmentOptions());

    /// <summary>
    /// Opens the index only to read it, while others may write it. A missing file is not created. SQLite's rows are read as they are now.
    /// The other files are read as of the last snapshot before the first read of the shard.
    /// </summary>
    /// <exception cref="StoreException">The file is missing, damaged, another store's, or cannot be read.</exception>
    internal static SqliteShardIndex OpenToRead(string path, string storeId) => Over(
        DatabaseFile.Open(path, FileIdentity.Index(storeId), Options with { ReadsOnly = true }), new SegmentOptions(), readsOnly: true);

    /// <summary>Deletes an index with all its files; false if a process has it open.</summary>
    internal static bool TryDelete(string path)
    {
        if (DatabaseFile.IsOpen(path))
        {
            return false;
        }

        // The database goes last, so that the next attempt finds an interrupted one.
        SegmentDirectory.Clear(DirectoryOf(path));
        DatabaseFile.DeleteWithLog(path);
        return true;
    }

    internal static SqliteShardIndex Open(string path, string storeId, SqliteFileOptions options, SegmentOptions segments)
    {
        var identity = FileIdentity.Index(storeId);
        if (!File.Exists(path))
        {
            // A new index numbers its files from the start, so their names would collide with files left by a deleted index.
            SegmentDirectory.Clear(DirectoryOf(path));
            DatabaseFile.Create(path, identity, IndexSchema.Create(), options.IsExclusive);
        }

        try
        {
            return Over(DatabaseFile.Open(path, identity, options), segments, readsOnly: false);
        }
        catch (WrongFileException error)
        {
            throw new CorruptRecordException($"{error.Message} {DeleteIt}", error);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken) => _readsOnly
        ? await ReadAsync(session => IndexReader.Height(session, shard), cancellationToken)
        : (await SegmentsAsync(shard, cancellationToken)).Height;

    /// <inheritdoc/>
    public async ValueTask AppendAsync(ShardKey shard, IndexedBlock block, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        using (await segments.BeginWriteAsync(cancellationToken))
        {
            if (!IsNext(segments, shard, block.Row.Height))
            {
                return;
            }

            await SaveManyRowsAsync(shard, segments, cancellationToken);

            // An append may wait for the disk, so it must not run in a grain's turn or on the thread that polls the sockets.
            var isOnPool = Thread.CurrentThread.IsThreadPoolThread && TaskScheduler.Current == TaskScheduler.Default;
            _ = block.Row.EntryCount <= FewEntries && isOnPool ? Append() : await Task.Run(Append, cancellationToken);
        }

        await FitMemtablesAsync();

        bool Append() => Describe(() =>
        {
            segments.Append(block);
            return true;
        });
    }

    /// <inheritdoc/>
    public async ValueTask AppendManyAsync(ShardKey shard, IReadOnlyList<IndexedBlock> blocks, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        using (await segments.BeginWriteAsync(cancellationToken))
        {
            var rest = blocks.SkipWhile(block => !IsNext(segments, shard, block.Row.Height)).ToArray();
            if (rest.Length == 0)
            {
                return;
            }

            await SaveManyRowsAsync(shard, segments, cancellationToken);
            await Task.Run(() => Append(rest), cancellationToken);
        }

        await FitMemtablesAsync();

        bool Append(IndexedBlock[] rest) => Describe(() =>
        {
            segments.AppendMany(rest);
            return true;
        });
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindTransactionsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);

        // The filters in memory rule out most new transactions, without a disk read.
        var keys = OrderedKeys.Of(Segments.Key, Items.Of(ids as IReadOnlyList<TransactionId> ?? [.. ids]));
        var lookUp = segments.LookUp(keys, out var unsure);
        if (unsure.Count == 0)
        {
            return lookUp;
        }

        var places = await Task.Run(() => Describe(() => segments.Find(keys, unsure)), cancellationToken);
        if (places.Count == 0)
        {
            return lookUp;
        }

        keys.Dispose();
        return places;
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<KeyValuePair<TransactionId, ShardKey>>> FindHoldersAsync(
        IReadOnlyList<ShardKey> shards, IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken)
    {
        var open = new List<(ShardKey Shard, ShardSegments Segments, List<int> Asked)>();
        using var keys = OrderedKeys.Of(Segments.Key, Items.Of(ids));
        foreach (var shard in shards)
        {
            var segments = _shards.Find(shard) ?? await SegmentsAsync(shard, cancellationToken);
            if (segments.MayKnow(keys) is { Count: > 0 } unsure)
            {
                open.Add((shard, segments, unsure));
            }
        }

        return open.Count == 0 ? [] : await Task.Run(
            () => Describe(() => open.SelectMany(
                one => one.Segments.Find(keys, one.Asked).Keys, (one, id) => KeyValuePair.Create(id, one.Shard)).ToArray()),
            cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<TransactionId, ulong>> FindAbortsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        ids = Unsaved(shard, rows => rows.MayBeAborted(ids)) ?? ids;
        if (ids.Count == 0)
        {
            return ReadOnlyDictionary<TransactionId, ulong>.Empty;
        }

        var unsaved = Unsaved(
            shard, rows => ids.Select(id => (Id: id, Entry: rows.Abort(id))).Where(abort => abort.Entry is not null).ToList());
        var aborts = await ReadAsync(session => session.InSnapshot(() => IndexReader.Aborts(session, shard, ids)), cancellationToken);
        unsaved?.ForEach(abort => aborts[abort.Id] = abort.Entry!.Value);
        return aborts;
    }

    /// <inheritdoc/>
    public ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong before, int limit, CancellationToken cancellationToken) =>
        FindEntriesAsync(shard, term, 0, before, limit, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong from, ulong before, int limit, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        return await Task.Run(() => Describe(() => segments.FindEntries(term, from, before, limit)), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<StatementLine>> StatementAsync(
        ShardKey shard, AccountRef account, ulong before, int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        var segments = await SegmentsAsync(shard, cancellationToken);
        return await Task.Run(() => Describe(() => segments.Page(account.Place, before, limit)), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<IReadOnlyList<StatementLine>>> StatementsAsync(
        ShardKey shard, IReadOnlyList<StatementQuery> queries, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        return await Task.Run(
            () => Describe(() => queries.Select(query => segments.Page(query.Account.Place, query.Before, query.Limit)).ToArray()),
            cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<PastCorrections> CorrectionsAsync(
        ShardKey shard, AccountRef account, DatedPlace before, ulong size, int limit, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        return await Task.Run(() => Describe(() => segments.Corrections(account.Place, before, size, limit)), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, DatedPlace before, ulong size, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        return await Task.Run(() => Describe(() => segments.SumCorrections(accounts, before, size)), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsByDateAsync(
        ShardKey shard, AccountRef account, IReadOnlyList<DatedPlace> dates, ulong size, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        return await Task.Run(() => Describe(() => segments.SumCorrectionsByDate(account.Place, dates, size)), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<ulong> StatementEndAsync(
        ShardKey shard, AccountRef account, ulong from, int lines, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(lines);
        var segments = await SegmentsAsync(shard, cancellationToken);
        return await Task.Run(() => Describe(() => segments.EndOfPage(account.Place, from, lines)), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<Totals>> TotalsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, ulong before, CancellationToken cancellationToken)
    {
        if (before == 0)
        {
            return new Totals[accounts.Count];
        }

        // One account at a time, so that a block can be appended in between.
        var segments = await SegmentsAsync(shard, cancellationToken);
        var totals = new Totals[accounts.Count];
        await Task.WhenAll(Enumerable.Range(0, SummingThreads).Select(first => Task.Run(
            () => Describe(() =>
            {
                for (var i = first; i < totals.Length; i += SummingThreads)
                {
                    totals[i] = segments.Page(accounts[i].Place, before, 1) is [var last] ? last.Totals : default;
                }

                return true;
            }),
            cancellationToken)));
        return totals;
    }

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockAsync(ShardKey shard, ulong height, CancellationToken cancellationToken) =>
        Unsaved(shard, rows => rows.BlockAtHeight(height))
        ?? await ReadAsync(session => IndexReader.BlockAtHeight(session, shard, height), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<BlockRow>> BlocksAsync(ShardKey shard, ulong first, int limit, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(session => IndexReader.Blocks(session, shard, first, limit), cancellationToken);
        }
        catch (CorruptRecordException)
        {
            // The read of the damaged row reports it.
            return [];
        }
    }

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockOfEntryAsync(ShardKey shard, ulong index, CancellationToken cancellationToken) =>
        Unsaved(shard, rows => rows.BlockOfEntry(index))
        ?? await ReadAsync(session => IndexReader.BlockOfEntry(session, shard, index), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockAtAsync(ShardKey shard, Timestamp time, CancellationToken cancellationToken) =>
        Unsaved(shard, rows => rows.BlockAtTime(time))
        ?? await ReadAsync(session => IndexReader.BlockAtTime(session, shard, time), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        return await Task.Run(() => segments.Tile(tile), cancellationToken);
    }

    /// <inheritdoc/>
    /// <remarks>The block rows are written without a flush, so that they still reveal lost votes. Unsaved files are deleted.</remarks>
    public ValueTask CloseAsync(ShardKey shard, CancellationToken cancellationToken) => _shards.CloseAsync(
        shard,
        async segments =>
        {
            if (segments.IsTorn)
            {
                return;
            }

            using var writing = await segments.BeginWriteAsync(CancellationToken.None);
            if (segments.HasUnsaved)
            {
                await BeforeSave(null);
                await WriteAsync(session => SaveRows(session, segments), CancellationToken.None);
            }
        },
        cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        await _shards.CloseForGoodAsync(shard, cancellationToken);
        await IndexPurge.RunAsync(_file, Segments, shard, cancellationToken);
        await DeleteUnusedCopy(shard, cancellationToken);
    }

    /// <summary>Waits for running operations, saves the appended blocks, and closes all files.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, true))
        {
            return;
        }

        await _shards.SaveAllAsync(async segments =>
        {
            using var saving = await segments.BeginSaveAsync(CancellationToken.None);
            try
            {
                await SaveAsync(segments, null, CancellationToken.None);
            }
            catch (StoreException)
            {
                // A full disk, or another process has taken over. Unsaved blocks are appended again from the chain.
            }
        });

        await _file.DisposeAsync();
        await _shards.DisposeAsync();
    }

    /// <summary>Waits for the running merges and the loading of filters, for tests.</summary>
    internal Task WhenIdleAsync() => Task.WhenAll(_shards.All.Select(shard => shard.Background));

    /// <summary>Closes an index that is not in use yet.</summary>
    internal void Close() => _file.Close();

    private static string DirectoryOf(string path) => System.IO.Path.ChangeExtension(path, null);

    private static SqliteShardIndex Over(SqliteFile file, SegmentOptions options, bool readsOnly)
    {
        try
        {
            if (!readsOnly)
            {
                DatabaseFile.CheckWhole(file, DeleteIt);
            }

            return new SqliteShardIndex(
                file, new SegmentDirectory(DirectoryOf(file.Path), file.Read(IndexSchema.Key), options, DeleteIt), readsOnly);
        }
        catch (FormatException error)
        {
            file.Close();
            throw Damaged(file, error);
        }
        catch
        {
            file.Close();
            throw;
        }
    }

    private static bool IsNext(ShardSegments segments, ShardKey key, ulong height) =>
        height <= segments.Height ? false
        : height == segments.Height + 1 ? true
        : throw new InvalidOperationException(
            $"Block {height} of shard {key} cannot be appended to the index: its last block is {segments.Height}.");

    private static void SaveRows(SqliteSession session, ShardSegments segments)
    {
        session.InTransaction(() => segments.WriteRows(session));
        segments.ForgetRows();
    }

    private async ValueTask SaveManyRowsAsync(ShardKey shard, ShardSegments segments, CancellationToken cancellationToken)
    {
        if (segments.HasManyRows)
        {
            await SaveRowsAsync(shard, segments, cancellationToken);
        }
    }

    private async ValueTask SaveRowsAsync(ShardKey shard, ShardSegments segments, CancellationToken cancellationToken)
    {
        await BeforeSave((shard, segments.Height));
        await WriteAsync(session => SaveRows(session, segments), cancellationToken);
    }

    // The append waits for the flush, so that appends cannot outrun it.
    private Task FitMemtablesAsync() =>
        Segments.Options.Memtables is { IsExceeded: true } budget ? Task.Run(budget.FlushAsync) : Task.CompletedTask;

    // The rows of this process that are not in the tables yet. No other process has them.
    private T? Unsaved<T>(ShardKey shard, Func<UnsavedRows, T?> read)
        where T : class => _shards.Find(shard)?.ReadRows(read);

    private async ValueTask<ShardSegments> SegmentsAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        try
        {
            return await _shards.GetAsync(shard, cancellationToken);
        }
        catch (FormatException error)
        {
            throw Damaged(_file, error);
        }
    }

    private async ValueTask<T> ReadAsync<T>(Func<SqliteSession, T> read, CancellationToken cancellationToken)
    {
        try
        {
            return await _file.ReadAsync(read, cancellationToken);
        }
        catch (FormatException error)
        {
            throw Damaged(_file, error);
        }
    }

    private async ValueTask WriteAsync(Action<SqliteSession> write, CancellationToken cancellationToken)
    {
        try
        {
            await _file.WriteAsync(
                session =>
                {
                    write(session);
                    return true;
                },
                cancellationToken);
        }
        catch (FormatException error)
        {
            throw Damaged(_file, error);
        }
    }

    private T Describe<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException error)
        {
            throw Damaged(_file, error);
        }
    }

    private static CorruptRecordException Damaged(SqliteFile file, FormatException error) =>
        new($"The store file '{file.Path}' is damaged or belongs to another chain: {error.Message} {DeleteIt}", error);
}
