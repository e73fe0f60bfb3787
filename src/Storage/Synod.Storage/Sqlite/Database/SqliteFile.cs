using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;

namespace Synod.Storage.Sqlite;

/// <summary>
/// One database file in WAL mode, with one writing connection and a few reading ones. SQLite's calls block, so they run off the caller's
/// scheduler, except for the writes of a <see cref="BlockingThread"/>.
/// </summary>
/// <remarks>
/// <para>
/// <b>Checkpoints</b> are run here, by the writer, in a mode that takes the write lock of the file. SQLite's automatic checkpoints run
/// after a commit, without that lock. In versions before 3.51.3 a checkpoint concurrent with a commit that restarts the log can lose
/// committed pages (sqlite.org/wal.html, "The WAL-Reset Bug"). An acceptor must never lose a vote. So with such a version the log is
/// truncated (TRUNCATE), and no commit restarts it. With newer versions it is kept and overwritten (RESTART), since flushing a file that
/// does not grow is half the work.
/// </para>
/// <para>After an error of SQLite the connection is closed and the next operation opens another.</para>
/// <para>
/// <b>The log that a process leaves</b> may be in the page cache and not on disk: the process was killed before the flush, or the flush
/// failed and the system marked the pages clean (Rebello et al. 2020, "Can Applications Recover from fsync Failures?"). SQLite treats such
/// pages as committed, and a later flush does not write them. So the log is rewritten in place and flushed before any read is answered from
/// it. A checkpoint is not enough: after a power cut, the incomplete log on disk would hide newer pages of the file.
/// </para>
/// </remarks>
/// <param name="path">An existing file whose identity the caller has checked.</param>
/// <param name="options">The file's settings.</param>
internal sealed class SqliteFile(string path, SqliteFileOptions options) : IAsyncDisposable
{
    private const int MaxReaders = 4;

    // A page and its header in the log.
    private const long FrameBytes = 4096 + 24;

    private static readonly string Checkpoint =
        SqliteSession.Version >= new Version(3, 51, 3) ? "PRAGMA wal_checkpoint(RESTART);" : "PRAGMA wal_checkpoint(TRUNCATE);";

    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly SemaphoreSlim _reading = new(MaxReaders, MaxReaders);
    private readonly ConcurrentBag<SqliteSession> _idleReaders = [];

    // Stays open as long as the file does. When the last connection closes, SQLite forgets how much of the log was committed, and the next
    // connection would accept the remains of a failed flush.
    private SqliteSession? _keeper;

    // Guarded by _writing.
    private SqliteSession? _writer;
    private bool _inheritedLog;
    private bool _mayLackLog;
    private volatile bool _closed;

    public string Path => path;

    /// <summary>True if the file is closed while callers may still use it. They then get a <see cref="StoreException"/>.</summary>
    public bool IsRetired { get; set; }

    /// <summary>Throws if the file was deleted. It can still be used through an open handle, and is lost when the process ends.</summary>
    /// <exception cref="StoreException">It is gone.</exception>
    public void ThrowIfGone()
    {
        if (!File.Exists(Path))
        {
            throw new StoreException($"The store file '{Path}' is gone.");
        }
    }

    /// <summary>Reads, concurrently with other readers and the writer.</summary>
    /// <exception cref="StoreException">SQLite failed.</exception>
    public async ValueTask<T> ReadAsync<T>(Func<SqliteSession, T> read, CancellationToken cancellationToken)
    {
        await _reading.WaitAsync(cancellationToken);
        try
        {
            ThrowIfClosed();
            return await Task.Run(() => Read(read), cancellationToken);
        }
        finally
        {
            _reading.Release();
        }
    }

    /// <summary>Writes, one at a time. Once <paramref name="write"/> has begun, cancellation does not stop it.</summary>
    /// <exception cref="StoreException">SQLite failed; the outcome of the write is unknown.</exception>
    public async ValueTask<T> WriteAsync<T>(Func<SqliteSession, T> write, CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            ThrowIfClosed();
            if (SynchronizationContext.Current is BlockingThread)
            {
                // Yields once, so that the other writes of this thread can join a group commit.
                await Task.Yield();
                cancellationToken.ThrowIfCancellationRequested();
                return Write(write);
            }

            return await Task.Run(() => Write(write), cancellationToken);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Copies the log into the file and empties the log, which may hold old versions of pages.</summary>
    /// <exception cref="StoreException">Another process reads the file, or SQLite failed.</exception>
    public async ValueTask EmptyLogAsync(CancellationToken cancellationToken)
    {
        var isBusy = await WriteAsync(
            session =>
            {
                using var row = session.Query("PRAGMA wal_checkpoint(TRUNCATE)");
                return row.Read() && row.Integer(0) != 0;
            },
            cancellationToken);
        if (isBusy)
        {
            throw new StoreException($"The log of the store file '{Path}' cannot be emptied, since another process reads it. Try again.");
        }
    }

    /// <summary>Makes the log durable, including writes of other processes. Called at the opening, before any read is answered.</summary>
    /// <exception cref="StoreException">The disk failed, or another process keeps the file locked.</exception>
    public void SecureLog()
    {
        if (!options.HasLog)
        {
            return;
        }

        try
        {
            _keeper ??= new SqliteSession(Path, options, writes: true);

            // The write lock keeps the log from changing.
            _keeper.InTransaction(() => DurableFile.WriteAgain(_keeper.FilePath + "-wal"));

            // SQLite flushes the name of a new log too, but ignores a failure of that.
            DurableFile.SyncDirectory(System.IO.Path.GetDirectoryName(_keeper.FilePath)!);
        }
        catch (SqliteException error)
        {
            throw Describe(error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"The log of the store file '{Path}' cannot be made durable: {error.Message}", error);
        }
    }

    /// <summary>Reads on the caller's thread. Only for the opening, before the file is shared.</summary>
    public T Read<T>(Func<SqliteSession, T> read)
    {
        SqliteSession? session = null;
        try
        {
            if (!_idleReaders.TryTake(out session))
            {
                session = new SqliteSession(Path, options, writes: false);
            }

            var result = read(session);
            _idleReaders.Add(session);
            session = null;
            return result;
        }
        catch (SqliteException error)
        {
            throw Describe(error);
        }
        finally
        {
            session?.Dispose();
        }
    }

    /// <summary>Writes on the caller's thread. Only for the opening, before the file is shared.</summary>
    public T Write<T>(Func<SqliteSession, T> write)
    {
        try
        {
            ThrowIfGone();
            _writer ??= OpenWriter();
            var result = write(_writer);
            CheckpointIfDue(_writer);
            return result;
        }
        catch (StoreException) when (!File.Exists(Path))
        {
            CloseWriter();
            throw;
        }
        catch (SqliteException error)
        {
            var failure = Describe(error);
            CloseWriter();
            _mayLackLog = true;
            throw failure;
        }
    }

    /// <summary>Waits for running operations, then closes the file.</summary>
    public async ValueTask DisposeAsync()
    {
        _closed = true;
        await _writing.WaitAsync();
        for (var i = 0; i < MaxReaders; i++)
        {
            await _reading.WaitAsync();
        }

        Close();

        // Waiting writers then find the file closed.
        _writing.Release();
        _reading.Release(MaxReaders);
    }

    /// <summary>Closes a file that is not in use.</summary>
    public void Close()
    {
        _closed = true;
        while (_idleReaders.TryTake(out var reader))
        {
            reader.Dispose();
        }

        CloseWriter();

        // Last, since the last connection to close copies the write-ahead log into the file.
        _keeper?.Dispose();
        _keeper = null;
    }

    private StoreException Describe(SqliteException error)
    {
        var failure = SqliteErrors.Describe(Path, error, options.AdviceOnDamage);
        if (options.IsExclusive && SqliteErrors.IsOfDisk(error))
        {
            // NFS reports a lost lock as EIO (fcntl(2), "Lost locks"). Another process may own the files now, and a drain would write them.
            Environment.FailFast($"{failure.Message} The process ends, since it may have lost its lock on the file.");
        }

        return failure;
    }

    private SqliteSession OpenWriter()
    {
        if (_mayLackLog)
        {
            SecureLog();
            _mayLackLog = false;
        }

        var writer = new SqliteSession(Path, options, writes: true);

        // The whole log counts, since its used length is unknown. Otherwise a process that is killed repeatedly would never reach a
        // checkpoint.
        var log = new FileInfo(Path + "-wal");
        _inheritedLog = log.Exists && log.Length >= options.CheckpointBytes;
        return writer;
    }

    // Counts only the pages that this connection wrote: other processes checkpoint for theirs.
    private void CheckpointIfDue(SqliteSession writer)
    {
        if (!_inheritedLog && writer.PagesWritten * FrameBytes < options.CheckpointBytes)
        {
            return;
        }

        writer.Execute(Checkpoint);

        // Reset even if a reader in another process holds the log: waiting for that reader at every write would stop the store.
        writer.ForgetPagesWritten();
        _inheritedLog = false;
    }

    private void ThrowIfClosed()
    {
        if (_closed)
        {
            throw IsRetired ? new StoreException($"The store file '{Path}' is no longer used.") : new ObjectDisposedException(Path);
        }
    }

    private void CloseWriter()
    {
        _writer?.Dispose();
        _writer = null;
    }
}

/// <summary>The settings for one kind of file.</summary>
/// <param name="SyncsEveryCommit">True if a commit is durable when it returns; false if the last ones may be lost with the power.</param>
/// <param name="WriterCacheKib">Page cache of the writing connection, in KiB.</param>
/// <param name="ReaderCacheKib">Page cache of each reading connection, in KiB.</param>
/// <param name="AdviceOnDamage">The advice to operators about a damaged file: whole sentences.</param>
/// <param name="CheckpointBytes">The size of the write-ahead log, in bytes, from which it is copied into the file.</param>
/// <param name="BusyTimeoutMs">How long SQLite waits for another process's lock, in milliseconds.</param>
/// <param name="MaxPageCount">The size, in pages, at which the file counts as a full disk; null for none. For tests.</param>
/// <param name="OverwritesDeleted">
/// True if deleted or replaced data is overwritten with zeros, so that it cannot be recovered from the file.
/// </param>
/// <param name="ReadsOnly">True for an auditor: the file never changes, not even by a checkpoint at closing.</param>
/// <param name="IsExclusive">True to lock other processes out. The file then needs no shared memory, which NFS cannot provide.</param>
/// <param name="HasLog">False to write pages once, without a write-ahead log. A crash then damages the file.</param>
internal sealed record SqliteFileOptions(
    bool SyncsEveryCommit,
    int WriterCacheKib,
    int ReaderCacheKib,
    string AdviceOnDamage,
    long CheckpointBytes = 16 << 20,
    int BusyTimeoutMs = 5_000,
    long? MaxPageCount = null,
    bool OverwritesDeleted = false,
    bool ReadsOnly = false,
    bool IsExclusive = false,
    bool HasLog = true);
