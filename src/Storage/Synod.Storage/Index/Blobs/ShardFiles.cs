using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;

namespace Synod.Index;

/// <summary>Makes the files of a shard in blobs, and holds its logs: the files that only grow.</summary>
internal sealed class ShardFiles(ShardBlobs blobs, PageCache cache) : IndexFiles(blobs.HashKey, blobs.Options.Segments), IDisposable
{
    /// <summary>The log of statement lines.</summary>
    public const string Lines = "lines";

    /// <summary>The epoch of all holders, so that they write the same bytes to the same places.</summary>
    public const uint Epoch = 1;

    private readonly ConcurrentDictionary<string, PagedFile> _logs = new();

    public int PageBytes => blobs.Options.PageBytes;

    /// <summary>The logs that were used.</summary>
    public IEnumerable<PagedFile> Logs => _logs.Select(log => log.Value);

    /// <summary>The size of the logs' unpublished pages.</summary>
    public long UnpublishedBytes => _logs.Values.Sum(log => log.UnpublishedBytes);

    /// <summary>The log of a level of the tree.</summary>
    public static string Hashes(uint level) => $"hashes-{level}";

    /// <summary>A log, which is empty at its first use.</summary>
    public PagedFile Log(string name) => _logs.TryGetValue(name, out var log) ? log
        : _logs.GetOrAdd(name, new PagedFile(blobs, cache, SipHash128.Hash(Key, Encoding.ASCII.GetBytes("log " + name)).First));

    /// <summary>An empty file with a seed of its own.</summary>
    public PagedFile Create()
    {
        Span<byte> seed = stackalloc byte[sizeof(ulong)];
        blobs.Options.Entropy.Fill(seed);
        return new PagedFile(blobs, cache, BinaryPrimitives.ReadUInt64LittleEndian(seed));
    }

    /// <summary>The file of a published run. Reads no blob.</summary>
    public PagedFile Open(PublishedRun run)
    {
        var file = new PagedFile(blobs, cache, run.Seed);
        file.Open(run.File.Length, []);
        file.Publish(run.File);
        return file;
    }

    /// <summary>Gives new logs the lengths and the unfinished pages that a manifest names.</summary>
    /// <param name="pack">The beginning of its pack.</param>
    public void OpenLogs(BlobManifest manifest, ResidentFile pack)
    {
        foreach (var log in manifest.Logs)
        {
            var tail = new byte[log.Length % PageBytes];
            pack.Read(tail, log.TailAt);
            Log(log.Name).Open(log.Length, tail);
        }
    }

    /// <summary>Notes which pages of the logs are in blobs. The logs must be at least as long as the manifest says.</summary>
    public void PublishLogs(BlobManifest manifest)
    {
        var perPiece = blobs.Options.PagesPerPiece;
        foreach (var log in manifest.Logs)
        {
            var inPieces = log.Length / blobs.Options.PieceBytes * perPiece;
            Log(log.Name).Publish(log.Length / PageBytes, Locate);

            // The pages of the unfinished piece have their own place in the pack, where a piece may end among them.
            PageRange Locate(long page, int count)
            {
                var inPack = (log.PagesAt / PageBytes) + page - inPieces;
                return page < inPieces
                    ? new PageRange(manifest.PieceOf(log.Name, page / perPiece), (int)(page % perPiece), count * PageBytes)
                    : blobs.Locate(manifest.Heads!.File, inPack, Math.Min(count, perPiece - (int)(inPack % perPiece)));
            }
        }
    }

    /// <inheritdoc/>
    public override IndexFile Create(SegmentName name) => name.Kind switch
    {
        SegmentKind.Lines => Log(Lines),
        SegmentKind.Hashes => Log(Hashes(name.Sequence)),
        SegmentKind.Heads => new ResidentFile(blobs),
        _ => Create(),
    };

    /// <inheritdoc/>
    public override IndexFile OpenToRead(SegmentName name, long length, bool mayBeLonger = false) => Create(name);

    /// <inheritdoc/>
    public override IndexFile OpenToAppend(SegmentName name, long length) => Create(name);

    public void Dispose()
    {
        foreach (var log in _logs.Values)
        {
            log.Dispose();
        }
    }
}
