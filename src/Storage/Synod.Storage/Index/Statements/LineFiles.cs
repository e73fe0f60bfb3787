using System.Globalization;

namespace Synod.Index;

/// <summary>
/// The files of a shard's statement lines. Those of earlier processes are only read; this process appends to its own. Several
/// threads may read while one appends.
/// </summary>
internal sealed class LineFiles(IndexFiles directory, long shard, uint epoch) : IDisposable
{
    private readonly Dictionary<uint, (IndexFile File, long Length)> _older = [];
    private volatile IndexFile? _own;

    /// <summary>The committed length of the process's own file. Bytes that a failed append left after them are overwritten.</summary>
    public long End { get; private set; }

    /// <summary>The files that have lines: their epoch, and their committed length in bytes.</summary>
    public IEnumerable<(uint Epoch, long Length)> Parts =>
        _older.Select(older => (older.Key, older.Value.Length)).Concat(End > 0 ? [(epoch, End)] : []);

    /// <summary>The name of the file of a process.</summary>
    public static SegmentName Name(long shard, uint epoch) => new(SegmentKind.Lines, shard, epoch, 0);

    /// <summary>Opens the file of an earlier process.</summary>
    /// <exception cref="CorruptRecordException">The file is missing or too short.</exception>
    public void OpenOlder(uint of, long length) =>
        _older.Add(of, (directory.OpenToRead(Name(shard, of), length, mayBeLonger: true), length));

    /// <summary>Continues the file of this epoch, which all holders of an index in blobs share.</summary>
    public void Continue(long length)
    {
        _own = directory.OpenToAppend(Name(shard, epoch), length);
        End = length;
    }

    /// <summary>The file to append to, created at the first use.</summary>
    /// <exception cref="StoreException">The file cannot be created.</exception>
    public IndexFile Own() => _own ??= directory.Create(Name(shard, epoch));

    /// <summary>Checks that the process's own file has room for more bytes.</summary>
    /// <exception cref="StoreException">The file would be too long.</exception>
    public void RequireRoom(long bytes)
    {
        if (End + bytes > LinePosition.MaxOffset)
        {
            throw new StoreException(string.Create(
                CultureInfo.InvariantCulture,
                $"A file of the index cannot have more than {LinePosition.MaxOffset} bytes: restart the service to begin another one."));
        }
    }

    /// <summary>Writes lines, which stay uncommitted until <see cref="Count"/> is called.</summary>
    /// <param name="after">How many bytes were already written after the committed ones.</param>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public void Write(ReadOnlySpan<byte> lines, long after)
    {
        if (!lines.IsEmpty)
        {
            Own().Append(lines, End + after);
        }
    }

    /// <summary>Commits this many more bytes.</summary>
    public void Count(long bytes) => End += bytes;

    /// <summary>Makes the lines durable.</summary>
    public void Flush() => _own?.Flush();

    /// <summary>The file that a line is in; null if no line can be there.</summary>
    public IndexFile? Find(LinePosition line) =>
        line.Epoch == epoch ? _own : _older.TryGetValue(line.Epoch, out var older) ? older.File : null;

    public void Dispose()
    {
        _own?.Dispose();
        foreach (var (file, _) in _older.Values)
        {
            file.Dispose();
        }
    }
}
