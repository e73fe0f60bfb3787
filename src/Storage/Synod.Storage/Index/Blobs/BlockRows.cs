using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Index;

/// <summary>
/// The rows and checkpoints of a shard's blocks, in logs. A row is a record of 64 bytes. Each higher level repeats the first row of each
/// page of the level below, so a search reads one page of each level.
/// </summary>
/// <remarks>A block is staged, and then committed. Other threads may read while it is staged.</remarks>
internal sealed class BlockRows
{
    private const int RowBytes = 64;
    private const int FirstIndexAt = Hash256.Size;
    private const int TimeAt = FirstIndexAt + sizeof(ulong);
    private const int CountAt = TimeAt + sizeof(long);

    // The blocks whose checkpoints prove the others when a key is gone. As many of the newest checkpoints stay in memory.
    private const int CheckpointInterval = 128;
    private const int CheckpointBytes = 1024;
    private const string CheckpointLog = "checkpoints";

    private readonly ShardFiles _files;
    private readonly ulong _rowsPerPage;
    private readonly List<PagedFile> _levels = [];
    private readonly (ulong Height, string Text)[] _recent = new (ulong, string)[CheckpointInterval];

    public BlockRows(ShardFiles files, BlobManifest manifest)
    {
        _files = files;
        _rowsPerPage = (ulong)(files.PageBytes / RowBytes);
        Checkpoints = manifest.Checkpoints;
        for (var span = 1UL; span < 1UL << 40; span *= _rowsPerPage)
        {
            _levels.Add(files.Log(LogOf(_levels.Count)));
        }

        if (manifest.Newest is { } newest)
        {
            Remember(newest.ToRow());
        }
    }

    /// <summary>The newest committed block; null for none.</summary>
    public BlockRow? Newest { get; private set; }

    /// <summary>Signs the newest block; null unless its checkpoint is deferred.</summary>
    public Func<ValueTask<string>>? SignNewest { get; private set; }

    /// <inheritdoc cref="BlobManifest.Checkpoints"/>
    public ImmutableSortedDictionary<ulong, string> Checkpoints { get; private set; }

    /// <summary>The memory of the newest blocks' checkpoints.</summary>
    public int RecentBytes { get; private set; }

    /// <summary>The logs, and their committed lengths.</summary>
    public IEnumerable<(string Name, long Length)> Logs =>
    [
        .. _levels.Select((_, level) => (LogOf(level), (long)CountOn(level) * RowBytes)),
        (CheckpointLog, (long)(Height / CheckpointInterval) * CheckpointBytes),
    ];

    private ulong Height => Newest?.Height ?? 0;

    /// <summary>Writes the records of the next block.</summary>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public void Stage(BlockRow row)
    {
        Span<byte> record = stackalloc byte[RowBytes];
        record.Clear();
        row.Hash.CopyTo(record);
        BinaryPrimitives.WriteUInt64LittleEndian(record[FirstIndexAt..], row.FirstIndex);
        BinaryPrimitives.WriteInt64LittleEndian(record[TimeAt..], row.Timestamp.Microseconds);
        BinaryPrimitives.WriteInt32LittleEndian(record[CountAt..], row.EntryCount);
        var number = row.Height - 1;
        for (var level = 0; level < _levels.Count; level++, number /= _rowsPerPage)
        {
            Write(_levels[level], record, number);
            if (number % _rowsPerPage != 0)
            {
                break;
            }
        }

        if (row.Height % CheckpointInterval == 0)
        {
            // Two holders sign with different nonces. Either signature will do. A checkpoint that is too long is signed on demand.
            var checkpoint = new byte[CheckpointBytes];
            Encoding.UTF8.TryGetBytes(row.Checkpoint, checkpoint.AsSpan(sizeof(ushort)..^Checksum.Bytes), out var length);
            BinaryPrimitives.WriteUInt16LittleEndian(checkpoint, (ushort)length);
            Write(_files.Log(CheckpointLog), checkpoint, (row.Height / CheckpointInterval) - 1);
        }
    }

    /// <summary>Commits the staged block. No thread may read meanwhile.</summary>
    public void CountStaged(IndexedBlock block)
    {
        foreach (var row in block.BeginsSigner ? new[] { Newest, block.Row } : [])
        {
            if (row is { Checkpoint.Length: > 0 })
            {
                Checkpoints = Checkpoints.SetItem(row.Height, row.Checkpoint);
            }
        }

        Remember(block.Row);
        SignNewest = block.SignLater;
    }

    /// <summary>Adds the deferred checkpoint to the newest row. No thread may read meanwhile.</summary>
    public void KeepCheckpoint(string checkpoint)
    {
        Remember(Newest! with { Checkpoint = checkpoint });
        SignNewest = null;
    }

    /// <summary>Keeps only the newest checkpoint in memory. The others are signed on demand. No thread may read meanwhile.</summary>
    public void ForgetRecent()
    {
        Array.Clear(_recent);
        RecentBytes = 0;
        if (Newest is { } newest)
        {
            Remember(newest);
        }
    }

    /// <summary>A block's row; null if there is none.</summary>
    public BlockRow? At(ulong height) => height == Height ? Newest : From(height, 1) is [var row] ? row : null;

    /// <summary>The same for a caller that needs no checkpoint, which may be on a page of its own.</summary>
    public BlockRow? WithoutCheckpointAt(ulong height) =>
        height >= Height ? (height == Height ? Newest : null) : Decode(0, height - 1, Read(height - 1, 1), 0);

    /// <summary>The rows from a height on.</summary>
    public BlockRow[] From(ulong first, int limit)
    {
        var count = first == 0 || first > Height ? 0 : (int)Math.Min((ulong)limit, Height - first + 1);
        var records = Read(first - 1, count);
        var rows = new BlockRow[count];
        var misses = new PageMisses();
        for (var i = 0; i < count; i++)
        {
            var at = i;
            misses.Try(() => rows[at] = WithCheckpoint(Decode(0, first - 1, records, at)));
        }

        misses.ThrowIfAny();
        return rows;
    }

    /// <summary>The newest row that passes a test, which all earlier rows pass too; null if none does.</summary>
    public BlockRow? Last(Predicate<BlockRow> passes)
    {
        if (Newest is null || passes(Newest))
        {
            return Newest;
        }

        var level = 0;
        while (CountOn(level) > _rowsPerPage)
        {
            level++;
        }

        var page = ArrayPool<byte>.Shared.Rent(_files.PageBytes);
        var first = 0UL;
        for (; ; level--)
        {
            var low = 0;
            var high = (int)Math.Min(_rowsPerPage, CountOn(level) - first);
            _levels[level].Read(page.AsSpan(0, high * RowBytes), (long)first * RowBytes);
            while (low < high)
            {
                var middle = (low + high) / 2;
                (low, high) = passes(Decode(level, first, page, middle)) ? (middle + 1, high) : (low, middle);
            }

            if (low == 0 || level == 0)
            {
                var found = low == 0 ? null : Decode(0, first, page, low - 1);
                ArrayPool<byte>.Shared.Return(page);
                return found is null ? null : WithCheckpoint(found);
            }

            first = (first + (ulong)low - 1) * _rowsPerPage;
        }
    }

    private static string LogOf(int level) => $"rows-{level}";

    private static void Write(PagedFile log, Span<byte> record, ulong number)
    {
        Checksum.Seal(log.Seed ^ number, record);
        log.Write(record, (long)number * record.Length);
    }

    private static ReadOnlySpan<byte> Verify(PagedFile log, ReadOnlySpan<byte> record, ulong number) =>
        Checksum.Matches(log.Seed ^ number, record) ? record : throw log.Damaged("the record of a block does not match its checksum");

    private void Remember(BlockRow row)
    {
        ref var recent = ref _recent[row.Height % CheckpointInterval];
        RecentBytes += sizeof(char) * (row.Checkpoint.Length - (recent.Text?.Length ?? 0));
        recent = (row.Height, row.Checkpoint);
        Newest = row;
    }

    private ulong CountOn(int level) => level == 0 ? Height : (CountOn(level - 1) + _rowsPerPage - 1) / _rowsPerPage;

    private byte[] Read(ulong first, int count)
    {
        var records = GC.AllocateUninitializedArray<byte>(count * RowBytes);
        _levels[0].Read(records, count == 0 ? 0 : (long)first * RowBytes);
        return records;
    }

    // The height is right only on level 0.
    private BlockRow Decode(int level, ulong first, byte[] records, int at)
    {
        var record = Verify(_levels[level], records.AsSpan(at * RowBytes, RowBytes), first + (ulong)at);
        return new BlockRow(
            first + (ulong)at + 1, new Hash256(record[..Hash256.Size]), BinaryPrimitives.ReadUInt64LittleEndian(record[FirstIndexAt..]),
            BinaryPrimitives.ReadInt32LittleEndian(record[CountAt..]),
            new Timestamp(BinaryPrimitives.ReadInt64LittleEndian(record[TimeAt..])), "");
    }

    private BlockRow WithCheckpoint(BlockRow row)
    {
        var recent = _recent[row.Height % CheckpointInterval];
        if (recent.Height == row.Height)
        {
            return row with { Checkpoint = recent.Text };
        }

        if (Checkpoints.TryGetValue(row.Height, out var kept) || row.Height % CheckpointInterval != 0)
        {
            return kept is null ? row : row with { Checkpoint = kept };
        }

        var log = _files.Log(CheckpointLog);
        var number = (row.Height / CheckpointInterval) - 1;
        var bytes = new byte[CheckpointBytes];
        log.Read(bytes, (long)number * CheckpointBytes);
        var text = Verify(log, bytes, number).Slice(sizeof(ushort), BinaryPrimitives.ReadUInt16LittleEndian(bytes));
        return row with { Checkpoint = Encoding.UTF8.GetString(text) };
    }
}
