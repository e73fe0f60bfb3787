using System.Globalization;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The votes of one acceptor in one SQLite file, for all shards, and their large values in files beside it. Several processes
/// may have them open: every write is conditional and is decided by the SQLite file itself.
/// </summary>
/// <remarks>
/// A write is durable when it returns: WAL mode with <c>synchronous = FULL</c> flushes the log at every commit, and a value
/// outside is flushed before that (<see cref="ValueLog"/>). The file, its <c>-wal</c>, its <c>-shm</c> and the directory of
/// values belong together; a copy of the file alone lacks the newest votes.
/// The file must be on a local disk: WAL needs memory that all its processes share.
/// </remarks>
public sealed class SqliteSlotStore : ISlotStore, IAsyncDisposable
{
    /// <summary>After this many bytes of records a range ends early, so that memory does not grow with the caller's limit.</summary>
    private const int MaxRangeBytes = 8 << 20;

    // A table with row ids: large records would make a WITHOUT ROWID table's tree deep (sqlite.org/withoutrowid.html).
    private const string Schema = $"""
        CREATE TABLE slot (
          ledger TEXT NOT NULL,
          shard INTEGER NOT NULL,
          number INTEGER NOT NULL,
          version INTEGER NOT NULL,
          record BLOB NOT NULL,
          PRIMARY KEY (ledger, shard, number)) STRICT;
        {ValueLog.Schema}
        {ShortRecords.Schema}
        """;

    private const string SelectOne =
        "SELECT version, record FROM slot WHERE ledger = ?1 AND shard = ?2 AND number = ?3";

    private const string SelectRange =
        "SELECT number, version, record FROM slot WHERE ledger = ?1 AND shard = ?2 AND number >= ?3 ORDER BY number LIMIT ?4";

    // Reads only the index of the keys, not the rows.
    private const string SelectNumbers =
        "SELECT number FROM slot WHERE ledger = ?1 AND shard = ?2 AND number >= ?3 ORDER BY number LIMIT ?4";

    // One descent of the B-tree, like any insert: no query precedes it.
    private const string Insert = """
        INSERT INTO slot (ledger, shard, number, version, record) VALUES (?1, ?2, ?3, 1, ?4)
        ON CONFLICT (ledger, shard, number) DO NOTHING
        """;

    private const string Update = """
        UPDATE slot SET version = ?4 + 1, record = ?5
        WHERE ledger = ?1 AND shard = ?2 AND number = ?3 AND version = ?4
        """;

    // A statement costs about as much as a row.
    private const int RowsAtOnce = 32;

    private static readonly string InsertMany = "INSERT INTO slot (ledger, shard, number, version, record) VALUES "
        + string.Join(", ", Enumerable.Repeat("(?1, ?2, ?, 1, ?)", RowsAtOnce));

    private const string RestoreIt = "Nothing repairs it by itself: restore it from a backup or have it examined.";

    // A checkpoint blocks writes, so it must be short. 4 MiB of log, some 500 votes, are copied in a few milliseconds.
    internal static SqliteFileOptions Options { get; } = new(
        SyncsEveryCommit: true, WriterCacheKib: 8 << 10, ReaderCacheKib: 4 << 10, AdviceOnDamage: RestoreIt, CheckpointBytes: 4 << 20,
        OverwritesDeleted: true);

    private readonly SqliteFile _file;
    private readonly ValueLog _values;
    private readonly GroupCommit<SlotChange, SlotWrite> _votes;
    private readonly SqliteAlarmStore _alarms;
    private readonly DamagedRecords _damaged = new();
    private readonly int _minOutsideBytes;

    private SqliteSlotStore(SqliteFile file, AcceptorIdentity acceptor, ValueOptions options)
    {
        _file = file;
        _values = new ValueLog(System.IO.Path.ChangeExtension(System.IO.Path.GetFullPath(file.Path), null), acceptor, options);
        _minOutsideBytes = options.MinBytes;
        _votes = new(file, Commit);
        _alarms = new SqliteAlarmStore(file);
    }

    /// <summary>The file.</summary>
    public string Path => _file.Path;

    /// <inheritdoc/>
    public IAlarmStore Alarms => _alarms;

    /// <inheritdoc/>
    public bool HasBoundedRanges => true;

    /// <summary>Creates an acceptor's file, with no votes in it. One process at a time creates a file.</summary>
    /// <exception cref="StoreException">The file cannot be created.</exception>
    public static void Create(string path, AcceptorIdentity acceptor)
    {
        DatabaseFile.Create(path, acceptor.ToFileIdentity(), Schema);
    }

    /// <summary>
    /// Opens an acceptor's file. A missing one is not created: an acceptor that comes back without its votes breaks Paxos. A file of an
    /// older format is upgraded to the newest tables, without changing any vote.
    /// </summary>
    /// <exception cref="CorruptRecordException">The file is damaged, or a file of its values is missing.</exception>
    /// <exception cref="StoreException">The file is missing, is another store's, or cannot be read or written.</exception>
    public static SqliteSlotStore Open(string path, AcceptorIdentity acceptor) => Open(path, acceptor, Options);

    /// <summary>Opens an acceptor's file only to read it, while others may write it. Lost values are found when they are read.</summary>
    /// <exception cref="CorruptRecordException">The file is damaged.</exception>
    /// <exception cref="StoreException">The file is missing, is another store's, or cannot be read.</exception>
    internal static SqliteSlotStore OpenToRead(string path, AcceptorIdentity acceptor) => new(
        DatabaseFile.Open(path, acceptor.ToFileIdentity(), Options with { ReadsOnly = true }), acceptor, new ValueOptions());

    /// <summary>Recreates the damaged tables of alarms, heads and notes of a store's acceptors. No other thread may use them.</summary>
    /// <returns>How many tables were damaged.</returns>
    /// <exception cref="StoreException">A file cannot be read or written.</exception>
    public static int MendAlarms(IReadOnlyList<SqliteSlotStore> acceptors)
    {
        var count = acceptors.Sum(acceptor => acceptor._alarms.Mend());
        if (count == 0)
        {
            return 0;
        }

        // A sweep follows only if no acceptor has its note.
        foreach (var acceptor in acceptors)
        {
            acceptor.DeleteSweepNotes();
        }

        return count;
    }

    internal static SqliteSlotStore Open(
        string path, AcceptorIdentity acceptor, SqliteFileOptions options, ValueOptions? values = null)
    {
        var file = DatabaseFile.Open(path, acceptor.ToFileIdentity(), options);
        var store = new SqliteSlotStore(file, acceptor, values ?? new ValueOptions());
        try
        {
            store.Upgrade();
            store.RequireValues();
            return store;
        }
        catch
        {
            store.Close();
            throw;
        }
    }

    /// <inheritdoc/>
    public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken)
    {
        var number = Number(slot);
        return ReadLivingAsync(session => One(session, shard, slot, number), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        var number = Number(first);
        return ReadLivingAsync<IReadOnlyList<StoredSlot>>(session => Range(session, shard, number, limit), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(
        ShardKey shard, IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) =>
        _file.ReadAsync<IReadOnlyList<byte[]>>(
            session =>
            {
                var places = session.InSnapshot(() => parts
                    .Select(part => Find(session, shard, part.Slot, Number(part.Slot))?.Record.Location).OfType<ValueLocation>().ToArray());
                try
                {
                    return places.Length < parts.Count ? [] : _values.Read(places, parts);
                }
                catch (FormatException error)
                {
                    // It is unknown which of the values is damaged. The caller reads them whole next.
                    throw new CorruptRecordException($"{Where(shard, parts[0].Slot)}: {error.Message}", error);
                }
            },
            cancellationToken);

    /// <inheritdoc/>
    public ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        var number = Number(slot);
        if (expected == SlotVersion.None)
        {
            return _votes.WriteAsync(new SlotChange(shard, number, state, null), cancellationToken);
        }

        // A version that this store never issued matches no record.
        return long.TryParse(expected.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            ? _votes.WriteAsync(new SlotChange(shard, number, state, version), cancellationToken)
            : ValueTask.FromResult(SlotWrite.Conflict);
    }

    /// <inheritdoc/>
    public async ValueTask<int> InsertAsync(IReadOnlyList<NewSlot> slots, CancellationToken cancellationToken)
    {
        // Before the file is taken, so that another caller can write meanwhile.
        var inside = SlotRecords.Encode(slots.Select(one => one.State).Where(state => !IsOutside(state)));
        return await _file.WriteAsync(
            session =>
            {
                var next = 0;
                var records = slots.Select(one => IsOutside(one.State) ? Record(session, one.State) : inside[next++]).ToArray();
                var count = 0;
                session.InTransaction(() => count = InsertRows(session, slots, records));
                return count;
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<int> InsertRangeAsync(
        ShardKey shard, Slot first, IReadOnlyList<SlotState> states, CancellationToken cancellationToken) =>
        InsertAsync([.. states.Select((state, i) => new NewSlot(shard, new Slot(first.Number + (ulong)i), state))], cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DestroyReplacedAsync(CancellationToken cancellationToken)
    {
        await _file.EmptyLogAsync(cancellationToken);

        // The ends are read first: later values lie after them, and all values before them already have their rows.
        var ends = await _file.WriteAsync(_ => _values.Ends(), cancellationToken);
        if (ends.Count > 0)
        {
            var named = await ShortRecords.LocationsAsync(_file, cancellationToken);
            await Task.Run(() => _values.DestroyOthers(named, ends), cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask<int> CountAsync(ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) => _file.ReadAsync(
        session =>
        {
            var count = 0;
            using var row = session.Query(SelectNumbers, shard.Ledger.Value, shard.Number, Number(first), limit);
            while (row.Read() && row.Integer(0) == Number(first) + count)
            {
                count++;
            }

            return count;
        },
        cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<DamagedRecord> TakeDamaged() => _damaged.Take();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _file.DisposeAsync();
        _values.Dispose();
    }

    /// <summary>Closes the files of an acceptor that was replaced. Late requests fail as they do with a lost one.</summary>
    internal ValueTask RetireAsync()
    {
        _file.IsRetired = true;
        return DisposeAsync();
    }

    /// <summary>True if the acceptor ever voted or promised anything. Asked at the opening of a store.</summary>
    internal bool HasSlots() => _file.Read(session =>
    {
        using var row = session.Query("SELECT 1 FROM slot LIMIT 1");
        return row.Read();
    });

    /// <summary>
    /// Adds the index of <see cref="ShortRecords"/> to a file of an earlier version. That reads the whole file under its write lock: call
    /// it at the opening, and only if no other process votes.
    /// </summary>
    internal void IndexShortRecords()
    {
        try
        {
            _ = _file.Read(ShortRecords.HasIndex) || _file.Write(session =>
            {
                session.Execute(ShortRecords.Schema);
                return true;
            });
        }
        catch (StoreException)
        {
            // A full disk must not cost the acceptor. Erasures work without the index, and the next opening tries again.
        }
    }

    /// <inheritdoc cref="SqliteAlarmStore.DeleteNotes"/>
    internal void DeleteSweepNotes() => _alarms.DeleteNotes();

    /// <summary>Closes a store that is not in use yet.</summary>
    internal void Close()
    {
        _file.Close();
        _values.Dispose();
    }

    private static long Number(Slot slot)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(slot.Number, (ulong)long.MaxValue, nameof(slot));
        return (long)slot.Number;
    }

    private static SlotVersion Version(long version) => new(version.ToString(CultureInfo.InvariantCulture));

    // An acceptor whose file was deleted must not look ready.
    private ValueTask<T> ReadLivingAsync<T>(Func<SqliteSession, T> read, CancellationToken cancellationToken) => _file.ReadAsync(
        session =>
        {
            _file.ThrowIfGone();
            return read(session);
        },
        cancellationToken);

    private SlotWrite[] Commit(SqliteSession session, IReadOnlyList<SlotChange> changes)
    {
        // Before the transaction: a value outside must be durable before its row is written, and remains if that write fails.
        var records = changes.Select(change => Record(session, change.State)).ToArray();
        if (changes is [var only])
        {
            return [Write(session, only, records[0])];
        }

        var writes = new SlotWrite[records.Length];
        session.InTransaction(() =>
        {
            for (var i = 0; i < writes.Length; i++)
            {
                writes[i] = Write(session, changes[i], records[i]);
            }
        });
        return writes;
    }

    private static SlotWrite Write(SqliteSession session, SlotChange change, byte[] record)
    {
        var ledger = change.Shard.Ledger.Value;
        var shard = change.Shard.Number;
        var count = change.Version is { } version
            ? session.Run(Update, ledger, shard, change.Number, version, record)
            : session.Run(Insert, ledger, shard, change.Number, record);
        return count == 1 ? new SlotWrite(true, Version((change.Version ?? 0) + 1)) : SlotWrite.Conflict;
    }

    // Returns how many were inserted before the first slot that has a row.
    private static int InsertRows(SqliteSession session, IReadOnlyList<NewSlot> slots, byte[][] records)
    {
        var values = new SqlValue[2 + (2 * RowsAtOnce)];
        var count = 0;
        while (count < slots.Count)
        {
            var (shard, slot, _) = slots[count];
            if (AreConsecutiveAndFree(session, slots, count))
            {
                values[0] = shard.Ledger.Value;
                values[1] = shard.Number;
                for (var i = 2; i < values.Length; i += 2, count++)
                {
                    values[i] = Number(slots[count].Slot);
                    values[i + 1] = records[count];
                }

                session.Run(InsertMany, values);
            }
            else if (session.Run(Insert, shard.Ledger.Value, shard.Number, Number(slot), records[count]) == 1)
            {
                count++;
            }
            else
            {
                break;
            }
        }

        return count;
    }

    private static bool AreConsecutiveAndFree(SqliteSession session, IReadOnlyList<NewSlot> slots, int first)
    {
        var (shard, slot, _) = slots[first];
        for (var i = 1; i < RowsAtOnce; i++)
        {
            if (first + i == slots.Count || slots[first + i].Shard != shard || slots[first + i].Slot.Number != slot.Number + (ulong)i)
            {
                return false;
            }
        }

        using var taken = session.Query(SelectNumbers, shard.Ledger.Value, shard.Number, Number(slot), 1);
        return !taken.Read() || taken.Integer(0) - Number(slot) >= RowsAtOnce;
    }

    private bool IsOutside(SlotState state) => state.Vote?.Value.Length >= _minOutsideBytes;

    // A value outside is durable before its row is written: the other order could leave a vote without its value.
    private byte[] Record(SqliteSession session, SlotState state) => IsOutside(state)
        ? RowRecord.Encode(state, state.Vote!, _values.Append(session, state.Vote!.Value.Span))
        : RowRecord.Encode(state);

    private StoredSlot? One(SqliteSession session, ShardKey shard, Slot slot, long number) =>
        Find(session, shard, slot, number) is { } row ? Stored(session, shard, row) : null;

    private Row? Find(SqliteSession session, ShardKey shard, Slot slot, long number)
    {
        using var row = session.Query(SelectOne, shard.Ledger.Value, shard.Number, number);
        return row.Read() ? Parse(shard, slot, row.Integer(0), row.Bytes(1).ToArray()) : null;
    }

    private List<StoredSlot> Range(SqliteSession session, ShardKey shard, long first, int limit)
    {
        // The query ends before the values are read: a reader in the log keeps it from being emptied.
        var found = new List<(long Version, byte[] Record)>();
        using (var row = session.Query(SelectRange, shard.Ledger.Value, shard.Number, first, limit))
        {
            for (long bytes = 0; bytes < MaxRangeBytes && row.Read() && row.Integer(0) == first + found.Count;)
            {
                found.Add((row.Integer(1), row.Bytes(2).ToArray()));
                var (version, record) = found[^1];
                bytes += RowRecord.IsOutside(record)
                    ? Parse(shard, SlotAt(found.Count - 1), version, record).Record.ValueLength
                    : record.Length;
            }
        }

        var checksums = SlotRecords.ChecksumsOf(found.Select(one => (ReadOnlyMemory<byte>)one.Record));
        return [.. found.Select((one, i) => Stored(session, shard, Parse(shard, SlotAt(i), one.Version, one.Record, checksums[i])))];

        Slot SlotAt(int offset) => new((ulong)(first + offset));
    }

    private Row Parse(ShardKey shard, Slot slot, long version, byte[] record, Hash256? checksum = null)
    {
        try
        {
            return new Row(slot, version, checksum is { } known ? RowRecord.Decode(record, known) : RowRecord.Decode(record));
        }
        catch (FormatException error)
        {
            throw Damaged(shard, slot, version, error);
        }
    }

    private StoredSlot Stored(SqliteSession session, ShardKey shard, Row row)
    {
        while (true)
        {
            try
            {
                return new StoredSlot(row.Record.Resolve(_values), Version(row.Version));
            }
            catch (FormatException error)
            {
                // Its value may have been replaced and destroyed after the row was read.
                var before = row.Version;
                row = Find(session, shard, row.Slot, Number(row.Slot)) ?? row;
                if (row.Version == before)
                {
                    throw Damaged(shard, row.Slot, before, error);
                }
            }
        }
    }

    private CorruptRecordException Damaged(ShardKey shard, Slot slot, long version, FormatException error) =>
        _damaged.Note(new DamagedRecord(shard, slot, Version(version)), Where(shard, slot), error);

    private string Where(ShardKey shard, Slot slot) => $"The store file '{Path}' is damaged at slot {slot} of shard {shard}";

    private void Upgrade()
    {
        if (_file.Read(FileIdentity.FormatOf) == FileIdentity.AcceptorFormat)
        {
            return;
        }

        _file.Write(session =>
        {
            session.InTransaction(() =>
            {
                // Another process may have been faster.
                if (FileIdentity.FormatOf(session) != FileIdentity.AcceptorFormat)
                {
                    session.Execute(ValueLog.Schema);
                    FileIdentity.SetAcceptorFormat(session);
                }
            });
            return true;
        });
    }

    private void RequireValues()
    {
        if (_file.Read(_values.FindLoss) is { } loss)
        {
            throw new CorruptRecordException($"The store file '{Path}' lacks values: {loss} {RestoreIt}");
        }
    }

    private readonly record struct Row(Slot Slot, long Version, RowRecord Record);
}
