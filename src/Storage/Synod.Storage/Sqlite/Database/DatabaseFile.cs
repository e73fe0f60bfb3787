using Microsoft.Data.Sqlite;

namespace Synod.Storage.Sqlite;

/// <summary>Creates database files, and checks existing ones before anything is written to them.</summary>
internal static class DatabaseFile
{
    /// <summary>
    /// A file up to this size, in bytes, is checked as a whole at its opening, which takes about a second. In a larger one
    /// damage shows when a read comes across it.
    /// </summary>
    private const long WholeCheckBytes = 256L << 20;

    /// <summary>
    /// Creates a file with its tables. The file gets its name only when it is complete and durable, so a crash leaves no partial file. Only
    /// one process at a time may create a file.
    /// </summary>
    /// <exception cref="StoreException">The file cannot be created.</exception>
    public static void Create(string path, FileIdentity identity, string schema, bool isExclusive = false)
    {
        var unfinished = path + ".new";
        try
        {
            // Deletes the remains of a crashed creation, and the log of a deleted file, which SQLite would replay into the new one.
            DeleteWithLog(unfinished);
            DeleteWithLog(path, keepFile: true);
            using (var session = SqliteSession.CreateFile(unfinished, isExclusive))
            {
                session.Execute("PRAGMA journal_mode = WAL;");
                session.InTransaction(() =>
                {
                    identity.Write(session);
                    session.Execute(schema);
                });

                // Closing would checkpoint too, but would not report a failure.
                session.Execute("PRAGMA wal_checkpoint(TRUNCATE);");
            }

            FileOwner.Inherit(unfinished);
            DurableFile.Publish(unfinished, path);
        }
        catch (SqliteException error)
        {
            throw SqliteErrors.Describe(path, error, "It was about to be created.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"The store file '{path}' cannot be created: {error.Message}", error);
        }
    }

    /// <summary>Opens an existing file, and checks its identity.</summary>
    /// <exception cref="WrongFileException">The file has another identity.</exception>
    /// <exception cref="CorruptRecordException">It is not a database, or a damaged one.</exception>
    /// <exception cref="StoreException">It is not there, or cannot be read or written.</exception>
    public static SqliteFile Open(string path, FileIdentity identity, SqliteFileOptions options)
    {
        if (!File.Exists(path))
        {
            throw new StoreException($"The store file '{path}' is not there.");
        }

        if (!options.ReadsOnly && WriteProtection.Describe(path) is { } protection)
        {
            throw new StoreException(protection);
        }

        var file = new SqliteFile(path, options);
        try
        {
            file.Read(session =>
            {
                Check(path, identity, options, session);
                return true;
            });
            if (!options.ReadsOnly)
            {
                file.SecureLog();
            }

            return file;
        }
        catch
        {
            file.Close();
            throw;
        }
    }

    /// <summary>Gives a file that nobody has open a write-ahead log, or takes it away, as its options say.</summary>
    /// <exception cref="StoreException">The file cannot be written.</exception>
    public static void SetLogMode(string path, SqliteFileOptions options)
    {
        var file = new SqliteFile(path, options);
        try
        {
            // A writing connection sets the mode.
            file.Write(_ => true);
        }
        finally
        {
            file.Close();
        }
    }

    /// <summary>Checks the whole file, unless it is too large.</summary>
    /// <exception cref="CorruptRecordException">It is damaged.</exception>
    public static void CheckWhole(SqliteFile file, string adviceOnDamage)
    {
        if (new FileInfo(file.Path).Length > WholeCheckBytes)
        {
            return;
        }

        file.Read(session =>
        {
            using var row = session.Query("PRAGMA quick_check(1)");
            var finding = row.Read() ? row.Text(0) : "no answer";
            return finding == "ok"
                ? true
                : throw new CorruptRecordException($"The store file '{file.Path}' is damaged: {finding}. {adviceOnDamage}");
        });
    }

    /// <summary>True if a process has a file open. SQLite deletes a file's log when its last connection closes.</summary>
    public static bool IsOpen(string path)
    {
        try
        {
            using var session = SqliteSession.CreateFile(path);
            session.Execute("PRAGMA schema_version;");
        }
        catch (SqliteException error)
        {
            return error.SqliteErrorCode == SQLitePCL.raw.SQLITE_BUSY;
        }

        return File.Exists(path + "-wal");
    }

    /// <summary>Deletes a file's write-ahead log, and the file unless <paramref name="keepFile"/>.</summary>
    public static void DeleteWithLog(string path, bool keepFile = false)
    {
        if (!keepFile)
        {
            File.Delete(path);
        }

        File.Delete(path + "-wal");
        File.Delete(path + "-shm");
    }

    private static void Check(string path, FileIdentity identity, SqliteFileOptions options, SqliteSession session)
    {
        if (session.IsReadOnly && !options.ReadsOnly)
        {
            throw new StoreException(
                $"The store file '{path}' cannot be written: the file or its mount is read-only for this user.");
        }

        switch (identity.Check(session))
        {
            case null:
                return;
            case { Kind: FileMismatchKind.Empty } empty:
                throw new CorruptRecordException($"The store file '{path}' is damaged: {empty.Description}. {options.AdviceOnDamage}");
            case { } mismatch:
                throw new WrongFileException(path, mismatch);
        }
    }
}

/// <summary>A file is intact, but belongs to another store, acceptor or version.</summary>
internal sealed class WrongFileException(string path, FileMismatch mismatch)
    : StoreException($"The store file '{path}' is not the one that belongs here: {mismatch.Description}.")
{
    public FileMismatch Mismatch => mismatch;
}

/// <summary>
/// Detects files and directories whose mode forbids all writes. The superuser could write them anyway, but a store respects the mode, since
/// it was set on purpose.
/// </summary>
internal static class WriteProtection
{
    private const UnixFileMode AnyWrite = UnixFileMode.UserWrite | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <summary>A message if the path is write-protected; otherwise null.</summary>
    public static string? Describe(string path)
    {
        var writable = OperatingSystem.IsWindows()
            ? !File.GetAttributes(path).HasFlag(FileAttributes.ReadOnly) || Directory.Exists(path)
            : (File.GetUnixFileMode(path) & AnyWrite) != 0;
        return writable
            ? null
            : $"'{path}' cannot be written: it is write-protected. Give the service's user permission to write it.";
    }
}
