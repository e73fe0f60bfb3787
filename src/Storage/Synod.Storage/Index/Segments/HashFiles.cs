using System.Buffers;
using System.Globalization;
using Synod.Proofs;

namespace Synod.Index;

/// <summary>
/// The hashes of a shard's Merkle tree. Each level of tiles has a file with a fixed place for every hash: 32 bytes, and a
/// checksum over them, the file and the place. Several threads may read while one appends.
/// </summary>
/// <remarks>
/// A process continues the files of earlier processes, even if one of them still writes: hashes never change, so both write the same bytes
/// to the same places. Uncommitted hashes at the end are overwritten.
/// </remarks>
internal sealed class HashFiles(IndexFiles directory, long shard, uint epoch) : IDisposable
{
    public const int RecordBytes = Hash256.Size + Checksum.Bytes;

    // Enough for 2^64 entries: each level has 8 bits of a position.
    public const int MaxLevels = 8;

    private readonly Level?[] _levels = new Level?[MaxLevels];

    /// <summary>The files that have hashes: the epoch that made them, their level, and the number of committed hashes.</summary>
    public IEnumerable<(uint Epoch, uint Level, long Count)> Parts =>
        from level in _levels.Index()
        where level.Item?.Count > 0
        select (level.Item!.File.Name.Epoch, (uint)level.Index, level.Item!.Count);

    /// <summary>The name of a level's file.</summary>
    public static SegmentName Name(long shard, uint epoch, uint level) => new(SegmentKind.Hashes, shard, epoch, level);

    /// <summary>Opens an existing file. An auditor, whose epoch is 0, only reads it.</summary>
    /// <exception cref="CorruptRecordException">The file is missing or too short.</exception>
    public void Open(uint of, uint level, long count)
    {
        var name = Name(shard, of, level);
        var length = count * RecordBytes;
        var file = epoch == 0 ? directory.OpenToRead(name, length, mayBeLonger: true) : directory.OpenToAppend(name, length);
        _levels[level] = new Level(file) { Count = count, Staged = count };
    }

    /// <summary>
    /// Writes a block's hashes after the committed ones, over any that were staged before. Other threads may read meanwhile.
    /// </summary>
    /// <exception cref="FormatException">The hashes do not follow the committed ones.</exception>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public void Stage(IReadOnlyList<TileRun> runs)
    {
        foreach (var level in _levels)
        {
            level?.Staged = level.Count;
        }

        foreach (var run in runs)
        {
            var level = _levels[run.Tile.Level] ??= new Level(directory.Create(Name(shard, epoch, (uint)run.Tile.Level)));
            if (run.Tile.Number != (ulong)(level.Staged / TileId.Width) || run.Offset != level.Staged % TileId.Width)
            {
                throw new FormatException(string.Create(
                    CultureInfo.InvariantCulture,
                    $"Level {run.Tile.Level} has {level.Staged} hashes; those to add begin at {run.Offset} of tile {run.Tile.Number}."));
            }

            Write(level, Items.Of(run.Hashes));
        }
    }

    /// <summary>Commits the staged hashes. No thread may read meanwhile.</summary>
    public void CountStaged()
    {
        foreach (var level in _levels)
        {
            level?.Count = level.Staged;
        }
    }

    /// <summary>The hashes that a tile has so far; null for none. Another thread may stage hashes meanwhile.</summary>
    /// <exception cref="CorruptRecordException">A hash is damaged.</exception>
    public IReadOnlyList<Hash256>? Tile(TileId tile)
    {
        if (_levels.ElementAtOrDefault(tile.Level) is not { } level || tile.Number > (ulong)(level.Count / TileId.Width))
        {
            return null;
        }

        var first = (long)tile.Number * TileId.Width;
        var hashes = new Hash256[Math.Min(TileId.Width, level.Count - first)];
        var records = new byte[hashes.Length * RecordBytes];
        level.File.Read(records, first * RecordBytes);
        for (var i = 0; i < hashes.Length; i++)
        {
            var record = records.AsSpan(i * RecordBytes, RecordBytes);
            var offset = (first + i) * RecordBytes;
            hashes[i] = Checksum.Matches(level.File.Seed ^ (ulong)offset, record)
                ? new Hash256(record[..Hash256.Size])
                : throw level.File.Damaged($"the hash at byte {offset} does not match its checksum");
        }

        return hashes.Length > 0 ? hashes : null;
    }

    /// <summary>Makes the hashes durable.</summary>
    public void Flush()
    {
        foreach (var level in _levels.OfType<Level>())
        {
            level.File.Flush();
        }
    }

    public void Dispose()
    {
        foreach (var level in _levels.OfType<Level>())
        {
            level.File.Dispose();
        }
    }

    private static void Write(Level level, ReadOnlySpan<Hash256> hashes)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(hashes.Length * RecordBytes);
        var records = buffer.AsSpan(0, hashes.Length * RecordBytes);
        var start = level.Staged * RecordBytes;
        for (var at = 0; at < records.Length; at += RecordBytes)
        {
            var record = records.Slice(at, RecordBytes);
            hashes[at / RecordBytes].CopyTo(record);
            Checksum.Seal(level.File.Seed ^ (ulong)(start + at), record);
        }

        level.File.Append(records, start);
        level.Staged += hashes.Length;
        ArrayPool<byte>.Shared.Return(buffer);
    }

    private sealed class Level(IndexFile file)
    {
        public IndexFile File => file;

        /// <summary>How many hashes are committed.</summary>
        public long Count { get; set; }

        /// <summary>How many hashes there are, with the staged ones.</summary>
        public long Staged { get; set; }
    }
}
