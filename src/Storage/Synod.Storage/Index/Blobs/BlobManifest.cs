using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Index;

/// <summary>Names the blobs that hold a shard's index up to a block. It is replaced by a conditional write.</summary>
/// <param name="Generation">The folder of all other blobs. Only a rebuild changes it.</param>
internal sealed record BlobManifest(string Generation)
{
    /// <summary>The holder that has written it.</summary>
    public string? Writer { get; init; }

    /// <summary>The newest block that it covers; null for none.</summary>
    public PublishedRow? Newest { get; init; }

    /// <summary>How many erasures there were. A rebuild that has overlapped with one starts over.</summary>
    public long Erasures { get; init; }

    public ImmutableArray<PublishedRun> Facts { get; init; } = [];

    public ImmutableArray<PublishedRun> Corrections { get; init; } = [];

    /// <summary>The files that only grow.</summary>
    public ImmutableArray<PublishedLog> Logs { get; init; } = [];

    /// <summary>The heads, which begin the pack. The pack also has the unfinished piece of each log.</summary>
    public Extent? Heads { get; init; }

    /// <summary>The newest snapshot. It may be older than the newest block, and is then in an older pack.</summary>
    public PublishedSnapshot? Snapshot { get; init; }

    /// <summary>The files of all totals, oldest first.</summary>
    public ImmutableArray<PublishedTotals> Totals { get; init; } = [];

    /// <summary>The checkpoints on both sides of each change of key or timeline, by height.</summary>
    public ImmutableSortedDictionary<ulong, string> Checkpoints { get; init; } = ImmutableSortedDictionary<ulong, string>.Empty;

    /// <summary>The pieces that the erasure of this manifest has replaced. They are deleted before the next manifest is written.</summary>
    public ImmutableArray<string> Replaced { get; init; } = [];

    [JsonIgnore]
    public ulong Height => Newest?.Height ?? 0;

    /// <summary>True if programs before format 10 would miss ids in its runs.</summary>
    [JsonIgnore]
    public bool IsSplit => Facts.Any(run => run.Shape != default);

    /// <summary>The files that it names, except the logs.</summary>
    [JsonIgnore]
    public IEnumerable<BlobFile> Files => Facts.Concat(Corrections).Select(run => run.File)
        .Concat(new[] { Heads, Snapshot?.Bytes }.OfType<Extent>().Select(extent => extent.File))
        .Concat(Totals.Select(totals => totals.File));

    /// <summary>The folders of those files.</summary>
    [JsonIgnore]
    public IEnumerable<string> Folders => Files.SelectMany(file => file.Replacements.Values.Append(file.Folder));

    /// <summary>The folder that has the folders of the files.</summary>
    [JsonIgnore]
    public string FilesFolder => $"{Generation}/files/";

    public static BlobManifest Decode(ReadOnlySpan<byte> bytes) => JsonSerializer.Deserialize<BlobManifest>(bytes)!;

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this);

    /// <summary>The name of a full piece of a log. All holders write the same records to it.</summary>
    public string PieceOf(string log, long piece) => $"{Generation}/log/{log}/{piece}";
}

/// <summary>A file that is written once, as pieces in a folder of its own.</summary>
/// <param name="Folder">The folder, with its slash. No name is used for two uploads.</param>
/// <param name="Length">The file's length, in bytes.</param>
internal sealed record BlobFile(string Folder, long Length)
{
    /// <summary>The folder of each piece that an erasure has replaced.</summary>
    public ImmutableSortedDictionary<long, string> Replacements { get; init; } = ImmutableSortedDictionary<long, string>.Empty;

    public string PieceAt(long piece) => $"{Replacements.GetValueOrDefault(piece, Folder)}{piece}";

    /// <summary>True if both have the same pieces.</summary>
    public bool IsSame(BlobFile other) => Folder == other.Folder && Replacements.SequenceEqual(other.Replacements);
}

/// <summary>A range of a file.</summary>
internal sealed record Extent(BlobFile File, long Offset, long Length);

/// <summary>A run of facts or of corrections.</summary>
/// <param name="Seed">The seed of its checksums, which is random and identifies it.</param>
/// <param name="Records">How many records it has.</param>
/// <param name="First">No record has a lower position.</param>
/// <param name="Last">The highest position of a record.</param>
internal sealed record PublishedRun(ulong Seed, long Records, ulong First, ulong Last, BlobFile File)
{
    /// <inheritdoc cref="RunFile.Shape"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RunShape Shape { get; init; }
}

/// <summary>A file that only grows.</summary>
/// <param name="Name">Its kind, and its level if it has one.</param>
/// <param name="Length">Its length, in bytes.</param>
/// <param name="PagesAt">The offset in the pack of the full pages of its unfinished piece.</param>
/// <param name="TailAt">The offset in the pack of its unfinished page.</param>
internal sealed record PublishedLog(string Name, long Length, long PagesAt, long TailAt);

/// <summary>A shard's state after a block.</summary>
internal sealed record PublishedSnapshot(ulong Height, Extent Bytes);

/// <summary>The totals of all accounts after the lines before an offset.</summary>
/// <param name="Entries">Those are the lines of all entries before this position.</param>
/// <param name="LinesEnd">The offset.</param>
/// <param name="File">For each account, a byte with the length of its totals, and the totals.</param>
internal sealed record PublishedTotals(ulong Entries, long LinesEnd, BlobFile File);

/// <summary>A <see cref="BlockRow"/> in a manifest.</summary>
internal sealed record PublishedRow(ulong Height, byte[] Hash, ulong FirstIndex, int EntryCount, long Time, string Checkpoint)
{
    public static PublishedRow Of(BlockRow row) =>
        new(row.Height, row.Hash.ToArray(), row.FirstIndex, row.EntryCount, row.Timestamp.Microseconds, row.Checkpoint);

    public BlockRow ToRow() => new(Height, new Hash256(Hash), FirstIndex, EntryCount, new Timestamp(Time), Checkpoint);
}
