using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The states of a ledger, in the order of its deletion (docs/internals/deletion.md).</summary>
[JsonConverter(typeof(WordConverter<LedgerState>))]
public enum LedgerState
{
    /// <summary>It takes commands.</summary>
    [JsonStringEnumMemberName("open")]
    Open,

    /// <summary>It answers reads, and refuses new commands. It can be opened again.</summary>
    [JsonStringEnumMemberName("sealed")]
    Sealed,

    /// <summary>Its shards write their last blocks. There is no way back.</summary>
    [JsonStringEnumMemberName("ending")]
    Ending,

    /// <summary>The ledger list has its tombstone, and its blocks are being destroyed.</summary>
    [JsonStringEnumMemberName("deleted")]
    Deleted,

    /// <summary>No acceptor has a block of it.</summary>
    [JsonStringEnumMemberName("purged")]
    Purged,
}

/// <summary>A step of a ledger's deletion, or its undo. It occurs only in the ledger <c>synod</c>.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Name">The ledger.</param>
/// <param name="State">Its new state.</param>
/// <param name="Step">The number of the change in that ledger, from 1.</param>
public sealed record LedgerStateChanged(Timestamp Timestamp, LedgerName Name, LedgerState State, int Step) : Entry(Timestamp)
{
    internal const string Rule = "a step has a number from 1, only a seal has terms, and only a tombstone has the ends of the shards";

    /// <summary>In a seal: its author.</summary>
    public AuthorId By { get; init; }

    /// <summary>In a seal: the earliest time of the purge.</summary>
    public Timestamp PurgeAfter { get; init; }

    /// <summary>In a tombstone: the end of each shard, by number.</summary>
    public ValueList<ShardEnd> Ends { get; init; } = new([]);

    internal bool IsValid => Name != default && Step > 0 && Enum.IsDefined(State) && ShardEnd.AreOf(Name, Ends)
        && (State == LedgerState.Deleted) == (Ends.Count > 0)
        && (State == LedgerState.Sealed ? PurgeAfter >= Timestamp : By == AuthorId.None && PurgeAfter == default);
}

/// <summary>A shard took a step of its ledger's deletion, after the ledger list. It touches no account.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="State">The new state. With <see cref="LedgerState.Ending"/>, this block is the shard's last.</param>
/// <param name="Step">The number of the ledger list's step.</param>
public sealed record ShardStateChanged(Timestamp Timestamp, LedgerState State, int Step) : Entry(Timestamp)
{
    internal const string Rule = "a shard's step has a number from 1, and opens, seals or ends it";

    internal bool IsValid => Step > 0 && State is LedgerState.Open or LedgerState.Sealed or LedgerState.Ending;
}

/// <summary>The last block of a deleted ledger's shard.</summary>
/// <param name="Origin">The first line of its checkpoint.</param>
/// <param name="Header">Its header.</param>
public sealed record ShardEnd(string Origin, BlockHeader Header)
{
    // Origins differ only if a store is restored between the ends of two shards. With this many, 256 ends fit a tile's bundle.
    private const int MaxPrefixes = 32;

    /// <summary>The shard's final checkpoint.</summary>
    public Checkpoint Checkpoint => new(Origin, Header.TreeSize, Header.TreeRoot, Header.Height, Header.Hash());

    private string? Prefix =>
        OriginSyntax.IsValid(Origin) && ShardOrigin.TryParse(Origin, out var origin) && origin.Shard == Header.Shard ? origin.Prefix : null;

    internal static bool AreOf(LedgerName ledger, ValueList<ShardEnd> ends) => ends.DistinctBy(end => end.Prefix).Count() <= MaxPrefixes
        && ends.Select((end, number) => end.Prefix is not null && end.Header.Shard == new ShardKey(ledger, number)).All(fits => fits);

    internal static void Write(ref ByteWriter writer, ValueList<ShardEnd> ends)
    {
        var prefixes = new List<string>();
        writer.U16(ends.Count);
        foreach (var end in ends)
        {
            var known = prefixes.IndexOf(end.Prefix!);
            writer.U8((byte)(known + 1));
            if (known < 0)
            {
                prefixes.Add(end.Prefix!);
                writer.Str8(end.Prefix!);
            }

            writer.Bytes16(end.Header.Encode());
        }
    }

    internal static ValueList<ShardEnd> Read(ref ByteReader reader)
    {
        var prefixes = new List<string>();
        var ends = new List<ShardEnd>();
        for (int left = reader.U16(); left > 0; left--)
        {
            int number = reader.U8();
            if (number == 0 && reader.Str8() is var added && !prefixes.Contains(added))
            {
                prefixes.Add(added);
                number = prefixes.Count;
            }

            var prefix = prefixes.ElementAtOrDefault(number - 1) ?? throw reader.Fault("an origin's prefix is unknown, or there twice");
            var header = BlockHeader.Decode(reader.Bytes16());
            ends.Add(new ShardEnd(new ShardOrigin(prefix, header.Shard).ToString(), header));
        }

        return new(ends);
    }
}
