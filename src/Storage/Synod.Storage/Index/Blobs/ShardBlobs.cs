using Synod.Ledger;

namespace Synod.Index;

/// <summary>The blobs of one shard, by names relative to its folder. It seals what it writes, and verifies what it reads.</summary>
internal sealed class ShardBlobs(ShardKey shard, BlobRequests requests, BlobSeals seals, BlobIndexOptions options)
{
    /// <summary>The name of the manifest.</summary>
    public const string Manifest = "manifest";

    /// <summary>How many pieces one job sends or receives at once.</summary>
    public const int PiecesAtOnce = 8;

    private readonly string _root = $"{seals.Root}{shard.Ledger}/{shard.Number}/";

    public ShardKey Shard => shard;

    public BlobIndexOptions Options => options;

    public BlobRequests Requests => requests;

    public SipKey HashKey => seals.HashKey;

    /// <summary>Runs a job for each item, a few at once. After a failure it begins no further job, and waits for the others.</summary>
    public static async Task EachAsync<T>(IEnumerable<T> items, Func<T, Task> run)
    {
        var all = items.ToArray();
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, Math.Min(PiecesAtOnce, all.Length)).Select(async _ =>
        {
            try
            {
                while (Interlocked.Increment(ref next) is var at && at < all.Length)
                {
                    await run(all[at]);
                }
            }
            catch
            {
                Volatile.Write(ref next, all.Length);
                throw;
            }
        }));
    }

    /// <summary>Reads a manifest and its version. The version is null if there is none, and the manifest also if it is damaged.</summary>
    public async Task<(BlobManifest? Manifest, string? Version)> ReadManifestAsync(string name)
    {
        if (await requests.ReadAsync(_root + name, null) is not { } blob)
        {
            return (null, null);
        }

        var pages = seals.Open(_root + name, 0, blob.Bytes.Span) ?? seals.Open(BlobSeals.OfSplit(_root + name), 0, blob.Bytes.Span);
        return (pages is null ? null : BlobManifest.Decode([.. pages.SelectMany(page => page)]), blob.Version);
    }

    /// <inheritdoc cref="IIndexBlobs.WriteIfAsync"/>
    public Task<string?> WriteManifestAsync(string name, BlobManifest manifest, string? version) => requests.WriteIfAsync(
        _root + name, seals.Seal(manifest.IsSplit ? BlobSeals.OfSplit(_root + name) : _root + name, manifest.Encode()), version);

    public Task WriteAsync(string piece, ReadOnlySpan<byte> bytes) => requests.WriteAsync(_root + piece, seals.Seal(_root + piece, bytes));

    /// <summary>Reads consecutive pages of a piece.</summary>
    /// <exception cref="MissingBlobException">The piece does not exist.</exception>
    /// <exception cref="CorruptRecordException">A seal does not match.</exception>
    public async Task<List<byte[]>> ReadAsync(PageRange range)
    {
        var pages = (range.Bytes + options.PageBytes - 1) / options.PageBytes;
        var name = _root + range.Piece;
        var length = range.Bytes + (pages * BlobSeals.Bytes);
        var blob = await requests.ReadAsync(name, (range.Page * (options.PageBytes + BlobSeals.Bytes), length), isLarge: pages > 1)
            ?? throw new MissingBlobException(range.Piece);
        return (blob.Bytes.Length == length ? seals.Open(name, range.Page, blob.Bytes.Span) : null)
            ?? throw Damaged($"the blob '{range.Piece}' does not match its seal");
    }

    /// <summary>Reads a range of a file into memory.</summary>
    /// <param name="extent">The range.</param>
    /// <param name="seed">The seed of the result's checksums.</param>
    /// <param name="start">The offset that the range has in the result.</param>
    public async Task<ResidentFile> DownloadAsync(Extent extent, ulong seed = 0, long start = 0)
    {
        var first = extent.Offset / options.PageBytes;
        var end = PagesOf(extent.Offset + extent.Length);
        var pages = new byte[end - first][];
        var pieces = Enumerable.Range(0, pages.Length).GroupBy(at => (first + at) / options.PagesPerPiece);
        await EachAsync(pieces, async piece =>
            (await ReadAsync(Locate(extent.File, first + piece.First(), piece.Count()))).CopyTo(pages, piece.First()));
        return new ResidentFile(this, seed, [.. pages], start - (extent.Offset % options.PageBytes), start + extent.Length);
    }

    /// <summary>The place of some pages of a file, which are in one piece.</summary>
    public PageRange Locate(BlobFile file, long page, int count) => new(
        file.PieceAt(page / options.PagesPerPiece), (int)(page % options.PagesPerPiece),
        (int)Math.Min((long)count * options.PageBytes, file.Length - (page * options.PageBytes)));

    public long PagesOf(long bytes) => (bytes + options.PageBytes - 1) / options.PageBytes;

    public long PiecesOf(long bytes) => (bytes + options.PieceBytes - 1) / options.PieceBytes;

    /// <inheritdoc cref="IIndexBlobs.ListAsync"/>
    public async Task<string[]> ListAsync(string folder) =>
        [.. (await requests.ListAsync(_root + folder)).Select(name => name[_root.Length..])];

    /// <summary>Deletes blobs, and folders with all that is in them.</summary>
    public Task DeleteAsync(IEnumerable<string> names) => EachAsync(names, async name =>
        await (name.EndsWith('/') ? DeleteAsync(await ListAsync(name)) : requests.DeleteAsync(_root + name)));

    /// <summary>Deletes all blobs of the shard. The manifest goes first, so that none ever names a missing piece.</summary>
    public async Task DeleteAllAsync()
    {
        var all = await ListAsync("");
        await DeleteAsync(all.Intersect([Manifest]));
        await DeleteAsync(all.Except([Manifest]));
    }

    public CorruptRecordException Damaged(string message) => new(
        $"The index in '{requests.Location}/{_root}' is damaged: {message}. It is derived from the chain: "
        + $"run 'synod index rebuild {shard.Ledger} --store CONNECTION --key FILE --index-blobs CONNECTION'.")
    {
        IsOfBlobs = true,
    };
}

/// <summary>Consecutive pages of a piece.</summary>
/// <param name="Piece">The blob.</param>
/// <param name="Page">The number of the first page in it.</param>
/// <param name="Bytes">The length of the pages, without their seals.</param>
internal readonly record struct PageRange(string Piece, int Page, int Bytes);

/// <summary>A piece is gone. That is damage only if the newest manifest names it.</summary>
internal sealed class MissingBlobException(string piece) : Exception($"the blob '{piece}' is missing");
