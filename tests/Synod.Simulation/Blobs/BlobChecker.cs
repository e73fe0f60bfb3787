using Synod.Engine.Ports;
using Synod.Index;

namespace Synod.Simulation;

/// <summary>Looks into the blobs of a shard, past all holders.</summary>
internal sealed class BlobChecker(MemoryBlobs blobs, BlobIndexOptions options)
{
    private readonly BlobSeals _seals = new(options);
    private (string? Version, string[] Pieces) _named = (null, []);

    public string Root => $"{_seals.Root}{MadeChain.Shard.Ledger}/{MadeChain.Shard.Number}/";

    /// <summary>The manifest in use; null for none.</summary>
    public BlobManifest? Manifest => blobs.All.ContainsKey(Root + "manifest") ? BlobManifest.Decode(Open(Root + "manifest")) : null;

    /// <summary>The full names of the pieces that it names.</summary>
    public string[] Named
    {
        get
        {
            var version = blobs.All.GetValueOrDefault(Root + "manifest")?.Version;
            return (_named = version == _named.Version ? _named : (version, [.. PiecesOf(Manifest).Select(name => Root + name)])).Pieces;
        }
    }

    public void RequireSnapshotInIndex() => IndexChecker.Require(
        Manifest is not { Snapshot: { } snapshot } manifest || snapshot.Height <= manifest.Height, Checkers.IndexFollowsTheChain,
        "A snapshot is ahead of its index.");

    public void RequireNamedPieces() => IndexChecker.Require(
        Array.TrueForAll(Named, blobs.All.ContainsKey), Checkers.NamedPiecesExist, "A piece that the manifest names is missing.");

    /// <summary>The blobs that have a record of one of these terms.</summary>
    public IEnumerable<string> With(IEnumerable<TermFact> terms, bool isNamedOnly = false) =>
        (isNamedOnly ? Named : blobs.All.Keys).Where(name => name.StartsWith(Root, StringComparison.Ordinal) && Has(Open(name), terms));

    /// <summary>True if bytes have the key of one of these terms, as a run of any depth stores it.</summary>
    public bool Has(byte[] bytes, IEnumerable<TermFact> terms) => terms.Any(term =>
    {
        var key = new TermRecords(_seals.HashKey).KeyOf(term.Term, TermRecords.PartOf(term.Index));
        return Enumerable.Range(0, RunShape.MaxDepth + 1).Select(depth => new RunShape(RunContents.Terms, (byte)depth).Stored(key))
            .Any(stored => bytes.AsSpan().IndexOf(BitConverter.GetBytes(stored.High)) >= 0);
    });

    /// <summary>A blob without its seals.</summary>
    public byte[] Open(string name)
    {
        var blob = blobs.All[name].Bytes.Span;
        return [.. (_seals.Open(name, 0, blob) ?? _seals.Open(BlobSeals.OfSplit(name), 0, blob))!.SelectMany(page => page)];
    }

    private IEnumerable<string> PiecesOf(BlobManifest? manifest) => manifest is null ? [] : manifest.Files
        .SelectMany(file => Numbers(file.Length + options.PieceBytes - 1).Select(file.PieceAt))
        .Concat(manifest.Logs.SelectMany(log => Numbers(log.Length).Select(number => manifest.PieceOf(log.Name, number))));

    private IEnumerable<long> Numbers(long bytes) => Enumerable.Range(0, (int)(bytes / options.PieceBytes)).Select(number => (long)number);
}
