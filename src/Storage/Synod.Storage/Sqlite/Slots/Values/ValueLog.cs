using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The values of one acceptor that are stored outside of its rows: append-only files in a directory beside its SQLite file
/// (docs/internals/storage.md, "Votes in SQLite"). A large value in a row would be written twice, into the write-ahead log and into the
/// file.
/// </summary>
/// <remarks>
/// <para>
/// A value is durable before the row that names it is committed. So a crash leaves bytes that no row names, never a row
/// that names bytes which are not there.
/// </para>
/// <para>
/// One thread appends at a time, the one that holds the file's write lock. Any thread may read at any time, since a value that a row names
/// never changes. Values that no row names any more may be destroyed, also during a read.
/// </para>
/// </remarks>
internal sealed class ValueLog(string directory, AcceptorIdentity owner, ValueOptions options) : IDisposable
{
    /// <summary>A table of the files that rows may name. A listed file that is missing counts as lost.</summary>
    public const string Schema = "CREATE TABLE value_file (number INTEGER NOT NULL PRIMARY KEY) STRICT;";

    private const string List = "SELECT number FROM value_file ORDER BY number";
    private const string Last = "SELECT max(number) FROM value_file";
    private const string Add = "INSERT INTO value_file (number) VALUES (?1) ON CONFLICT DO NOTHING";
    private const string Extension = ".values";

    /// <summary>The <see cref="Exception.HResult"/> of a full disk.</summary>
    internal const int DiskFull = 28;

    // Readers hold it while they have a file open. So under the write lock, a file that is still open is open in another process.
    private readonly ReaderWriterLockSlim _reading = new();

    // By file, what this instance has destroyed. Without it each erasure would write the zeros of all earlier ones again.
    private readonly ConcurrentDictionary<long, IReadOnlyList<(long From, long End)>> _zeroed = [];

    // The file that this instance appends to. Both fields change only under the SQLite file's write lock.
    private ValueFile? _current;
    private bool _isListed;

    /// <summary>Describes the missing or foreign files, as the end of a sentence about the acceptor; null if there are none.</summary>
    /// <exception cref="StoreException">The disk failed.</exception>
    public string? FindLoss(SqliteSession session)
    {
        using var row = session.Query(List);
        while (row.Read())
        {
            var number = row.Integer(0);
            var path = PathOf(number);
            try
            {
                ValueFile.Check(path, owner, number);
            }
            catch (FormatException error)
            {
                return error.Message;
            }
            catch (Exception error) when (IsOfTheDisk(error))
            {
                throw Failed(path, error);
            }
        }

        return null;
    }

    /// <summary>Reads a value.</summary>
    /// <exception cref="FormatException">The value is missing or damaged.</exception>
    /// <exception cref="StoreException">The disk failed.</exception>
    public byte[] Read(ValueLocation place) => Read(place.File, handle => ValueFile.Read(handle, PathOf(place.File), place));

    /// <summary>Reads two parts of each of some values, one after the other. Their bytes are not checked.</summary>
    /// <exception cref="FormatException">A value is not there.</exception>
    /// <exception cref="StoreException">The disk failed.</exception>
    public byte[][] Read(IReadOnlyList<ValueLocation> places, IReadOnlyList<ValueParts> parts)
    {
        var found = new byte[places.Count][];
        foreach (var file in Enumerable.Range(0, found.Length).GroupBy(i => places[i].File))
        {
            Read(file.Key, handle =>
            {
                foreach (var i in file)
                {
                    found[i] = ValueFile.Read(handle, PathOf(file.Key), places[i], parts[i]);
                }

                return found;
            });
        }

        return found;
    }

    private T Read<T>(long number, Func<SafeFileHandle, T> read)
    {
        var path = PathOf(number);
        _reading.EnterReadLock();
        try
        {
            using var handle = ValueFile.OpenToRead(path, owner, number);
            return read(handle);
        }
        catch (Exception error) when (IsOfTheDisk(error))
        {
            throw Failed(path, error);
        }
        finally
        {
            _reading.ExitReadLock();
        }
    }

    /// <summary>Appends a value; it is durable when this returns.</summary>
    /// <exception cref="StoreException">The disk is full, or failed. No row may name the value.</exception>
    public ValueLocation Append(SqliteSession session, ReadOnlySpan<byte> value)
    {
        if (_current is { } last && (last.HasFailed || (last.End > ValueFile.Alignment && last.End + value.Length > options.FileBytes)))
        {
            Close();
        }

        // A deleted file can still be written through an open handle, but its content is lost when the process ends.
        if (_current is { } file && !File.Exists(file.Path))
        {
            throw new StoreException($"The store file '{file.Path}' is gone.");
        }

        try
        {
            _current ??= Create(session);
            if (!_isListed)
            {
                session.Run(Add, _current.Number);
                _isListed = true;
            }

            return _current.Append(value);
        }
        catch (Exception error) when (IsOfTheDisk(error))
        {
            throw Failed(_current?.Path ?? directory, error);
        }
    }

    /// <summary>
    /// All files, each with this instance's next append offset, or with the maximum value if this instance does not append to it. The
    /// caller must hold the write lock.
    /// </summary>
    public IReadOnlyList<(long Number, long End)> Ends() => !Directory.Exists(directory) ? [] :
    [
        .. Numbers().Select(number => (number, number == _current?.Number ? _current.End : long.MaxValue)),
    ];

    /// <summary>Destroys all values that no row names. Others may read and append at the same time.</summary>
    /// <param name="named">The places that rows name, read from the rows after <paramref name="ends"/>.</param>
    /// <param name="ends">The result of <see cref="Ends"/>. Nothing after these offsets is touched.</param>
    /// <exception cref="StoreException">The disk failed, or another process appends to one of the files.</exception>
    public void DestroyOthers(IReadOnlyList<ValueLocation> named, IReadOnlyList<(long Number, long End)> ends)
    {
        var places = named.ToLookup(place => place.File);
        foreach (var (number, end) in ends)
        {
            var path = PathOf(number);
            try
            {
                if (end == long.MaxValue)
                {
                    RequireUnused(path);
                }

                _zeroed[number] = ValueFile.DestroyOthers(path, places[number], _zeroed.GetValueOrDefault(number, []), end);
            }
            catch (Exception error) when (IsOfTheDisk(error))
            {
                throw Failed(path, error);
            }
        }
    }

    public void Dispose()
    {
        Close();
        _reading.Dispose();
    }

    // A value that another process has just appended may have no row yet. An exclusive open fails while that process has the file open.
    private void RequireUnused(string path)
    {
        _reading.EnterWriteLock();
        try
        {
            File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None).Dispose();
        }
        finally
        {
            _reading.ExitWriteLock();
        }
    }

    // The file system makes the number unique, since a name can be created only once. The file is listed afterwards, so that a crash in
    // between leaves an unlisted file, and never a listed one that is missing.
    private ValueFile Create(SqliteSession session)
    {
        DurableFile.CreateDirectory(directory);
        FileOwner.HideFromOthers(directory);
        for (var number = Math.Max(LastListed(session), LastNamed()) + 1; ; number++)
        {
            if (ValueFile.TryCreate(PathOf(number), number, owner, options.RoomBytes) is { } file)
            {
                return file;
            }
        }
    }

    private static long LastListed(SqliteSession session)
    {
        using var row = session.Query(Last);
        return row.Read() ? row.Integer(0) : 0;
    }

    private long LastNamed() => Numbers().DefaultIfEmpty().Max();

    private IEnumerable<long> Numbers() => Directory.EnumerateFiles(directory, "*" + Extension)
        .Select(path => long.TryParse(
            Path.GetFileNameWithoutExtension(path), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0)
        .Where(number => number > 0);

    private string PathOf(long number) =>
        Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"{number}{Extension}"));

    private void Close()
    {
        _current?.Dispose();
        _current = null;
        _isListed = false;
    }

    private static bool IsOfTheDisk(Exception error) => error is IOException or UnauthorizedAccessException;

    private static StoreException Failed(string path, Exception error) => new(
        IsFull(error)
            ? $"The store file '{path}': the disk is full."
            : $"The store file '{path}' cannot be read or written: {error.Message}",
        error);

    // ENOSPC on Linux and macOS, and its equivalent on Windows. The messages of other errors are clear enough.
    private static bool IsFull(Exception error) => error.HResult is DiskFull or unchecked((int)0x80070070);
}

/// <summary>Size limits for values outside of rows.</summary>
/// <param name="MinBytes">
/// Values of at least this size are stored outside. A value outside costs a second flush; one inside is written twice, and copied page by
/// page.
/// </param>
/// <param name="FileBytes">A new file is begun before a file would exceed this size. Only a single larger value can exceed it.</param>
/// <param name="RoomBytes">The size, in bytes, at which a file counts as a full disk. For tests.</param>
internal sealed record ValueOptions(int MinBytes = 48 << 10, long FileBytes = 256 << 20, long RoomBytes = long.MaxValue);
