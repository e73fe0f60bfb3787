using System.Buffers.Binary;
using System.Numerics;
using Synod.Ledger;

namespace Synod.Index;

/// <summary>
/// The encoding of a statement line: u16 length of the whole, u16 number of pointers, u32 account, u64 number, u64 entry, the
/// pointers (u64 each), the totals, and a checksum over all of these, the file and the offset. All little-endian.
/// </summary>
/// <remarks>
/// The lines of an account are numbered from 1, and each points to the one before it. A line whose number is a multiple of 16^k
/// also points to the last such line before it. That makes a skip list, balanced by construction. A search reads at most 16 lines
/// of each level, and one line in 16 has an additional pointer of 8 bytes.
/// </remarks>
internal static class LineRecord
{
    /// <summary>Each level has every 16th line of the level below.</summary>
    public const int LevelStep = 1 << StepBits;

    public const int StepBits = 4;

    public const int MaxBytes = HeaderBytes + (MaxPointers * sizeof(ulong)) + TotalsBytes.MaxSize + Checksum.Bytes;

    private const int HeaderBytes = 24;

    // Levels 0 to 15: 16^16 exceeds the range of line numbers.
    private const int MaxPointers = 16;

    /// <summary>How many pointers the line with this number has: one, and one for each power of 16 that divides the number.</summary>
    public static int Pointers(ulong number) => 1 + (BitOperations.TrailingZeroCount(number) / StepBits);

    /// <summary>Writes a line without its checksum, and returns the line's length.</summary>
    /// <param name="bytes">At least <see cref="MaxBytes"/>.</param>
    /// <param name="account">The account's newest lines before this one.</param>
    /// <param name="entry">The position of its entry in the tree.</param>
    /// <param name="totals">The account's totals after it.</param>
    public static int Write(Span<byte> bytes, in NewestLines account, ulong entry, in Totals totals)
    {
        var number = account.Head.Count + 1;
        var pointers = Pointers(number);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], number);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], entry);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[HeaderBytes..], account.Head.Line.Value);
        var at = HeaderBytes + sizeof(ulong);
        for (var level = 1; level < pointers; level++, at += sizeof(ulong))
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[at..], account.Of(level).Value);
        }

        at += TotalsBytes.Write(bytes[at..], totals) + Checksum.Bytes;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, (uint)at | ((ulong)pointers << 16) | ((ulong)account.Place << 32));
        return at;
    }

    /// <summary>
    /// Writes the checksums of consecutive lines. This is a pass of its own: reading a line in words just after it was written in
    /// smaller pieces stalls the processor, which costs more than the checksum.
    /// </summary>
    /// <param name="seed">The file's seed.</param>
    /// <param name="offset">The lines' offset in the file.</param>
    public static void Seal(Span<byte> lines, ulong seed, long offset)
    {
        while (!lines.IsEmpty)
        {
            var length = BinaryPrimitives.ReadUInt16LittleEndian(lines);
            Checksum.Seal(seed ^ (ulong)offset, lines[..length]);
            lines = lines[length..];
            offset += length;
        }
    }

    /// <summary>The length of a line that was read.</summary>
    public static int LengthOf(ReadOnlySpan<byte> line) => BinaryPrimitives.ReadUInt16LittleEndian(line);

    /// <summary>Reads the line at the beginning of the bytes; false if there is none, or its checksum does not match.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, ulong seed, long offset, out StoredLine line)
    {
        line = default;
        if (bytes.Length < HeaderBytes)
        {
            return false;
        }

        var length = BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        var pointers = BinaryPrimitives.ReadUInt16LittleEndian(bytes[2..]);
        var totals = HeaderBytes + (pointers * sizeof(ulong));
        if (length > bytes.Length || length < totals + Checksum.Bytes || !Checksum.Matches(seed ^ (ulong)offset, bytes[..length]))
        {
            return false;
        }

        line = new StoredLine(
            BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
            bytes[HeaderBytes..totals],
            bytes[totals..(length - Checksum.Bytes)]);
        return true;
    }
}

/// <summary>A line in the reader's buffer, valid until the next read.</summary>
/// <param name="account">The account's number.</param>
/// <param name="number">Its number among the account's lines.</param>
/// <param name="entry">The position of its entry in the tree.</param>
/// <param name="pointers">Its pointers, by level.</param>
/// <param name="totals">The account's totals after it.</param>
internal readonly ref struct StoredLine(
    int account, ulong number, ulong entry, ReadOnlySpan<byte> pointers, ReadOnlySpan<byte> totals)
{
    private readonly ReadOnlySpan<byte> _pointers = pointers;
    private readonly ReadOnlySpan<byte> _totals = totals;

    public int Account { get; } = account;

    public ulong Number { get; } = number;

    public ulong Entry { get; } = entry;

    /// <summary>The last line of a level before this one, which must belong to the level too.</summary>
    public LinePosition Before(int level) => new(BinaryPrimitives.ReadUInt64LittleEndian(_pointers[(level * sizeof(ulong))..]));

    /// <exception cref="FormatException">The totals are malformed.</exception>
    public StatementLine ToLine() => new(Entry, TotalsBytes.Decode(_totals));
}

/// <summary>The place of a line: the upper 24 bits are its file's epoch, the others its offset; 0 for no line.</summary>
internal readonly record struct LinePosition(ulong Value)
{
    public const long MaxOffset = 1L << OffsetBits;
    public const uint MaxEpoch = (1 << 24) - 1;

    private const int OffsetBits = 40;

    public bool IsNone => Value == 0;

    public uint Epoch => (uint)(Value >> OffsetBits);

    public long Offset => (long)(Value & (MaxOffset - 1));

    /// <summary>A line's position. Epochs begin with 1.</summary>
    public static LinePosition Of(uint epoch, long offset) => new(((ulong)epoch << OffsetBits) | (ulong)offset);
}
