namespace Synod.Index;

/// <summary>
/// The small parts of a manifest in one file, which saves a write for each. It has the heads, the unfinished page of each log, the
/// snapshot, and the other pages of each log's unfinished piece. Opening a shard reads only the first three.
/// </summary>
internal sealed class Pack
{
    private readonly List<(long At, IndexFile File, long From, long Length)> _parts = [];
    private long _length;

    /// <param name="folder">The folder of its pieces.</param>
    /// <param name="logs">The logs, and their lengths in the manifest.</param>
    /// <param name="snapshot">The snapshot; null for none.</param>
    /// <param name="options">The sizes of pages and pieces.</param>
    public Pack(
        string folder, IndexFile heads, (string Name, PagedFile File, long Length)[] logs, IndexFile? snapshot, BlobIndexOptions options)
    {
        var page = options.PageBytes;
        var piece = options.PieceBytes;
        Add(heads, 0, heads.Length);
        var tails = Array.ConvertAll(logs, log => Add(log.File, log.Length / page * page, log.Length % page));
        var snapshotAt = snapshot is null ? 0 : Add(snapshot, 0, snapshot.Length);
        var logged = new List<PublishedLog>();
        foreach (var ((name, file, length), tailAt) in logs.Zip(tails))
        {
            // These pages are read one by one, so each is a page of the pack too.
            var bytes = length % piece / page * page;
            if (bytes > 0)
            {
                _length = (_length + page - 1) / page * page;
            }

            logged.Add(new PublishedLog(name, length, Add(file, length / piece * piece, bytes), tailAt));
        }

        File = new BlobFile(folder, _length);
        Logs = logged;
        Heads = new Extent(File, 0, heads.Length);
        Snapshot = snapshot is null ? null : new Extent(File, snapshotAt, snapshot.Length);
    }

    public BlobFile File { get; }

    public Extent Heads { get; }

    public Extent? Snapshot { get; }

    public IReadOnlyList<PublishedLog> Logs { get; }

    /// <summary>Copies its bytes into a cleared buffer.</summary>
    /// <exception cref="MissingPagesException">Pages of the previous pack have to be loaded first.</exception>
    public void Read(byte[] bytes, long offset)
    {
        var misses = new PageMisses();
        foreach (var (at, file, from, length) in _parts)
        {
            var start = Math.Max(at, offset);
            var end = Math.Min(at + length, offset + bytes.Length);
            if (start < end)
            {
                misses.Try(() => file.Read(bytes.AsSpan((int)(start - offset), (int)(end - start)), from + start - at));
            }
        }

        misses.ThrowIfAny();
    }

    private long Add(IndexFile file, long from, long length)
    {
        _parts.Add((_length, file, from, length));
        _length += length;
        return _length - length;
    }
}
