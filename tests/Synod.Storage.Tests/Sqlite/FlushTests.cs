using System.Runtime.InteropServices;
using Microsoft.Data.Sqlite;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>Writes that must have reached the disk before a caller is answered.</summary>
public sealed class FlushTests : IDisposable
{
    private static readonly AcceptorIdentity Identity = new(new string('a', 32), 1, 1);

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Delete();

    // On macOS itself, the tests turn this off.
    [TheoryIf(Has.Linux)]
    [InlineData("PRAGMA fullfsync")]
    [InlineData("PRAGMA checkpoint_fullfsync")]
    public void Every_connection_has_the_drive_empty_its_own_memory_too(string pragma)
    {
        SqliteSlotStore.Create(_scratch["votes.db"], Identity);
        SqliteShardIndex.Open(_scratch["index.db"], Identity.StoreId).Close();
        using (var creating = SqliteSession.CreateFile(_scratch["new.db"]))
        {
            Assert.Equal(1, Ask(creating));
        }

        foreach (var file in new[]
        {
            DatabaseFile.Open(_scratch["votes.db"], Identity.ToFileIdentity(), SqliteSlotStore.Options),
            DatabaseFile.Open(_scratch["index.db"], FileIdentity.Index(Identity.StoreId), SqliteShardIndex.Options),
        })
        {
            Assert.Equal((1, 1), (file.Write(Ask), file.Read(Ask)));
            file.Close();
        }

        long Ask(SqliteSession session)
        {
            using var row = session.Query(pragma);
            return row.Read() ? row.Integer(0) : -1;
        }
    }

    [Fact]
    public async Task A_vote_whose_flush_failed_is_written_again_before_it_counts_after_a_restart()
    {
        SqliteSlotStore.Create(_scratch["dying.db"], Identity);
        await using (var store = SqliteSlotStore.Open(_scratch["dying.db"], Identity))
        {
            await store.WriteAsync(Sample.Shard, new Slot(1), Sample.Voted(1), SlotVersion.None, default);
        }

        using (var dying = new FailingDisk(_scratch["dying.db"]))
        {
            var error = Assert.Throws<SqliteException>(() => dying.Execute(
                "INSERT INTO slot (ledger, shard, number, version, record) SELECT ledger, shard, 2, version, record FROM slot"));
            Assert.Equal(FailingDisk.FlushFailed, error.SqliteExtendedErrorCode);

            // The copies are what a process that is killed now would leave in the page cache.
            foreach (var part in new[] { "", "-wal" })
            {
                File.Copy(_scratch["dying.db"] + part, _scratch["restarted.db"] + part);
            }
        }

        var log = _scratch["restarted.db-wal"];
        var left = await File.ReadAllBytesAsync(log);
        File.SetLastWriteTimeUtc(log, DateTime.UnixEpoch);
        await using var restarted = SqliteSlotStore.Open(_scratch["restarted.db"], Identity);

        // SQLite finds the vote whole and counts it. So it must be on the disk by now.
        Assert.NotEqual(DateTime.UnixEpoch, File.GetLastWriteTimeUtc(log));
        Assert.Equal(left, ReadShared(log));
        Assert.Equal(Sample.Voted(1), (await restarted.ReadAsync(Sample.Shard, new Slot(2), default))?.State);
    }

    private static byte[] ReadShared(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>A connection whose log is written as ever, and whose flushes fail.</summary>
    private sealed class FailingDisk : IDisposable
    {
        /// <summary>SQLITE_IOERR_FSYNC.</summary>
        public const int FlushFailed = 1034;

        // sqlite3_io_methods (sqlite3.h): the version, and 18 functions, of which the fifth flushes.
        private const int MethodsBytes = 19 * 8;
        private const int FlushOffset = 5 * 8;
        private const int JournalPointer = 28;

        private readonly Flush _flush = (_, _) => FlushFailed;
        private readonly SqliteConnection _connection;
        private readonly IntPtr _methods = Marshal.AllocHGlobal(MethodsBytes);
        private readonly IntPtr _log;
        private readonly IntPtr _sound;

        public FailingDisk(string path)
        {
            _connection = new SqliteConnection($"Data Source={path};Pooling=False");
            _connection.Open();

            // The log's own header is flushed before anything is in it.
            Execute("PRAGMA synchronous = FULL; PRAGMA wal_autocheckpoint = 0; UPDATE slot SET version = version + 1;");
            Assert.Equal(0, Control(_connection.Handle!.DangerousGetHandle(), "main", JournalPointer, out _log));
            _sound = Marshal.ReadIntPtr(_log);
            var bytes = new byte[MethodsBytes];
            Marshal.Copy(_sound, bytes, 0, bytes.Length);
            Marshal.Copy(bytes, 0, _methods, bytes.Length);
            Marshal.WriteIntPtr(_methods, FlushOffset, Marshal.GetFunctionPointerForDelegate(_flush));
            Marshal.WriteIntPtr(_log, _methods);
        }

        [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
        private delegate int Flush(IntPtr file, int flags);

        public void Execute(string sql)
        {
            using var command = _connection.CreateCommand();
#pragma warning disable CA2100 // The tests' own text.
            command.CommandText = sql;
#pragma warning restore CA2100
            command.ExecuteNonQuery();
        }

        public void Dispose()
        {
            Marshal.WriteIntPtr(_log, _sound);
            _connection.Dispose();
            Marshal.FreeHGlobal(_methods);
        }

        [DllImport("e_sqlite3", EntryPoint = "sqlite3_file_control")]
        [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories | DllImportSearchPath.AssemblyDirectory)]
        private static extern int Control(
            IntPtr database, [MarshalAs(UnmanagedType.LPUTF8Str)] string schema, int operation, out IntPtr result);
    }
}
