using System.Text;

namespace Synod.Index;

/// <summary>
/// Lists a shard's valid files, and the last block that they cover. It is a blob in <c>index.db</c>, so that it changes atomically. Bytes
/// that a process writes after it are lost when the process ends, and are rebuilt from the chain.
/// </summary>
/// <remarks>
/// Each process takes a new epoch when it first opens a shard. The names of its files have the epoch, and it writes no others,
/// except those of hashes (<see cref="HashFiles"/>). Only the newest epoch may save manifests.
/// </remarks>
/// <param name="Height">The last block that is in the files.</param>
/// <param name="Runs">The runs of facts.</param>
/// <param name="Lines">The files of lines: epoch, and the committed length in bytes.</param>
/// <param name="Hashes">The files of hashes: epoch, level, and the number of committed hashes.</param>
/// <param name="Heads">The file of heads: epoch, sequence, bytes; null if there are no lines.</param>
/// <param name="Snapshot">The newest snapshot; null for none.</param>
/// <param name="TermsFrom">The runs have the search terms of the entries from this position on; null if they have none.</param>
internal sealed record ShardManifest(
    ulong Height,
    IReadOnlyList<SavedRun> Runs,
    IReadOnlyList<(uint Epoch, long Length)> Lines,
    IReadOnlyList<(uint Epoch, uint Level, long Count)> Hashes,
    (uint Epoch, uint Sequence, long Length)? Heads,
    SnapshotFile? Snapshot,
    ulong? TermsFrom = null)
{
    public static ShardManifest Empty { get; } = new(0, [], [], [], null, null);

    /// <summary>The runs of corrections: epoch, sequence, records.</summary>
    public IReadOnlyList<(uint Epoch, uint Sequence, long Records)> Corrections { get; init; } = [];

    /// <summary>True if programs before format 10 would miss ids in its runs. Its checksum then fails for them.</summary>
    public bool IsSplit => Runs.Any(run => run.Shape != default);

    /// <summary>The names of the files.</summary>
    public IEnumerable<SegmentName> Files(long shard)
    {
        var runs = Runs.Select(run => run.Name(shard));
        var lines = Lines.Select(part => LineFiles.Name(shard, part.Epoch));
        var hashes = Hashes.Select(part => HashFiles.Name(shard, part.Epoch, part.Level));
        var corrections = Corrections.Select(run => new SegmentName(SegmentKind.Corrections, shard, run.Epoch, run.Sequence));
        var files = runs.Concat(lines).Concat(hashes).Concat(corrections);
        if (Heads is { } heads)
        {
            files = files.Append(new SegmentName(SegmentKind.Heads, shard, heads.Epoch, heads.Sequence));
        }

        return Snapshot is { } snapshot ? files.Append(snapshot.Name(shard)) : files;
    }

    /// <summary>The bytes of the manifest.</summary>
    /// <param name="seed">See <see cref="Seed"/>.</param>
    public byte[] Encode(ulong seed)
    {
        using var bytes = new MemoryStream();
        using (var writer = new BinaryWriter(bytes))
        {
            if (IsSplit)
            {
                WriteParts(writer, [.. Runs.Select(run => ((uint)run.Shape.Contents, (uint)run.Shape.Depth, (long)run.Shape.Prefix))]);
            }

            writer.Write(Height);
            WriteParts(writer, [.. Runs.Select(run => (run.Epoch, run.Sequence, run.Records))]);
            WriteParts(writer, [.. Lines.Select(part => (part.Epoch, 0U, part.Length))]);
            WriteParts(writer, [.. Hashes]);
            WriteParts(writer, Heads is { } heads ? [heads] : []);
            WriteParts(writer, Snapshot is { } snapshot ? [(snapshot.Epoch, snapshot.Sequence, snapshot.Length)] : []);
            writer.Write(Snapshot?.Height ?? 0);
            if (TermsFrom is { } from)
            {
                writer.Write(from);
                WriteParts(writer, Corrections);
                foreach (var run in Runs)
                {
                    writer.Write(run.Positions.First);
                    writer.Write(run.Positions.Last);
                }
            }

            writer.Write(0U);
        }

        var content = bytes.ToArray();
        Checksum.Seal(IsSplit ? SeedOfSplit(seed) : seed, content);
        return content;
    }

    /// <summary>Reads a manifest.</summary>
    /// <exception cref="FormatException">The manifest is damaged.</exception>
    public static ShardManifest Decode(byte[] content, ulong seed)
    {
        var isSplit = !Checksum.Matches(seed, content);
        if (isSplit && !Checksum.Matches(SeedOfSplit(seed), content))
        {
            throw new FormatException("The list of the index's files does not match its checksum.");
        }

        using var reader = new BinaryReader(new MemoryStream(content, 0, content.Length - Checksum.Bytes));
        var shapes = (isSplit ? ReadParts(reader) : [])
            .ConvertAll(part => new RunShape((RunContents)part.Epoch, (byte)part.Sequence, (uint)part.Length));
        var manifest = new ShardManifest(
            reader.ReadUInt64(),
            [.. ReadParts(reader).Select(
                (part, at) => new SavedRun(part.Epoch, part.Sequence, part.Length) { Shape = isSplit ? shapes[at] : default })],
            [.. ReadParts(reader).Select(part => (part.Epoch, part.Length))],
            ReadParts(reader),
            ReadParts(reader) is [var heads] ? heads : null,
            Snapshot: null);
        var snapshot = ReadParts(reader);
        var height = reader.ReadUInt64();
        manifest = manifest with
        {
            Snapshot = snapshot is [var (epoch, sequence, length)] ? new SnapshotFile(height, epoch, sequence, length) : null,
        };

        // The manifests of older programs end before one of these fields. Such programs ignore the fields that they do not know.
        return manifest with
        {
            TermsFrom = HasMore() ? reader.ReadUInt64() : null,
            Corrections = HasMore() ? ReadParts(reader) : [],
            Runs = [.. manifest.Runs.Select(run => HasMore() ? run with { Positions = (reader.ReadUInt64(), reader.ReadUInt64()) } : run)],
        };

        bool HasMore() => reader.BaseStream.Position < reader.BaseStream.Length;
    }

    /// <summary>The seed of the checksum, so that the manifest of another shard or index does not match.</summary>
    public static ulong Seed(SipKey key, long shard) =>
        SipHash128.Hash(key, Encoding.ASCII.GetBytes(SegmentName.Prefix(shard))).First;

    private static ulong SeedOfSplit(ulong seed) => seed ^ 1;

    private static void WriteParts(BinaryWriter writer, IReadOnlyList<(uint Epoch, uint Sequence, long Length)> parts)
    {
        writer.Write(parts.Count);
        foreach (var (epoch, sequence, length) in parts)
        {
            writer.Write(epoch);
            writer.Write(sequence);
            writer.Write(length);
        }
    }

    private static List<(uint Epoch, uint Sequence, long Length)> ReadParts(BinaryReader reader)
    {
        var parts = new List<(uint, uint, long)>();
        for (var count = reader.ReadInt32(); count > 0; count--)
        {
            parts.Add((reader.ReadUInt32(), reader.ReadUInt32(), reader.ReadInt64()));
        }

        return parts;
    }
}

/// <summary>The file of a snapshot.</summary>
/// <param name="Height">The newest block in the snapshot.</param>
/// <param name="Epoch">The epoch of the process that wrote it.</param>
/// <param name="Sequence">Distinguishes the files of the process.</param>
/// <param name="Length">Its length, in bytes.</param>
internal sealed record SnapshotFile(ulong Height, uint Epoch, uint Sequence, long Length)
{
    /// <summary>The file's name.</summary>
    public SegmentName Name(long shard) => new(SegmentKind.Snapshot, shard, Epoch, Sequence);
}
