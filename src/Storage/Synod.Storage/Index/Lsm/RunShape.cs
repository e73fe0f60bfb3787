using System.Numerics;
using System.Text.Json.Serialization;

namespace Synod.Index;

/// <summary>The kinds of records in a run. The numbers are stored.</summary>
internal enum RunContents : byte
{
    /// <summary>The facts of transactions, and search terms.</summary>
    Both,

    /// <summary>The facts of transactions.</summary>
    Ids,

    /// <summary>Search terms, which no payment asks for.</summary>
    Terms,
}

/// <summary>
/// Which records a run may have (docs/reference/formats.md, "Index"). Programs before format 10 know only the default: all of them.
/// </summary>
/// <param name="Contents">Their kinds.</param>
/// <param name="Depth">How often they were split. Each split leaves a quarter of the keys.</param>
/// <param name="Prefix">The first bits of all its keys, two for each split: the run's <em>band</em>.</param>
internal readonly record struct RunShape(RunContents Contents, byte Depth = 0, uint Prefix = 0)
{
    /// <summary>How many runs a split makes.</summary>
    public const int Quarters = 1 << BitsPerSplit;

    /// <summary>The depth at which a prefix has 32 bits.</summary>
    public const int MaxDepth = 32 / BitsPerSplit;

    public const int BitsPerSplit = 2;

    [JsonIgnore]
    public bool HasIds => Contents != RunContents.Terms;

    [JsonIgnore]
    public bool HasTerms => Contents != RunContents.Ids;

    /// <summary>True if a key is in the band.</summary>
    public bool Covers(IdKey key) => Depth == 0 || key.High >> (64 - (BitsPerSplit * Depth)) == Prefix;

    /// <summary>
    /// A key of the band as the run stores it, with the prefix moved to the end of its high half. That keeps the order, and spreads the
    /// keys evenly again, on which filters, searches and merges rely.
    /// </summary>
    public IdKey Stored(IdKey key) => new(BitOperations.RotateLeft(key.High, BitsPerSplit * Depth), key.Low);

    /// <summary>The inverse of <see cref="Stored(IdKey)"/>.</summary>
    public IdKey Original(IdKey stored) => new(BitOperations.RotateRight(stored.High, BitsPerSplit * Depth), stored.Low);

    /// <summary>The shape of the records whose stored keys begin with these two bits.</summary>
    public RunShape Quarter(int number) => new(Contents, (byte)(Depth + 1), (Prefix << BitsPerSplit) | (uint)number);
}
