using System.Buffers.Binary;
using System.Numerics;

namespace Synod.Index;

/// <summary>CRC-32C (Castagnoli), for which processors have an instruction.</summary>
internal static class Checksum
{
    public const int Bytes = sizeof(uint);

    /// <summary>The checksum of bytes.</summary>
    /// <param name="seed">Identifies the bytes' location, so that intact bytes at a wrong location do not match.</param>
    public static uint Of(ulong seed, ReadOnlySpan<byte> bytes)
    {
        var crc = BitOperations.Crc32C(uint.MaxValue, seed);
        var all = bytes;
        if (bytes.Length >= LongChecksum.MinBytes)
        {
            crc = LongChecksum.Update(crc, ref bytes);
        }

        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }

        return ~(all.Length >= sizeof(ulong) ? End(crc, all, bytes.Length) : OneByOne(crc, bytes));
    }

    /// <summary>Writes the checksum of all bytes but the last four into the last four.</summary>
    public static void Seal(ulong seed, Span<byte> bytes) =>
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[^Bytes..], Of(seed, bytes[..^Bytes]));

    /// <summary>True if the last four bytes are the checksum of the others.</summary>
    public static bool Matches(ulong seed, ReadOnlySpan<byte> bytes) =>
        bytes.Length >= Bytes && BinaryPrimitives.ReadUInt32LittleEndian(bytes[^Bytes..]) == Of(seed, bytes[..^Bytes]);

    // The last bytes, fewer than eight, padded with zeros in front, which do not change a CRC of zero. This takes no branch on
    // their number, which the processor would often mispredict.
    private static uint End(uint crc, ReadOnlySpan<byte> all, int count)
    {
        // In two steps, since a shift by 64 would do nothing.
        var others = 8 * (sizeof(ulong) - 1 - count);
        var last = (BinaryPrimitives.ReadUInt64LittleEndian(all[^sizeof(ulong)..]) >> 8 >> others) ^ crc;
        return BitOperations.Crc32C(0, last << 8 << others) ^ (uint)((ulong)crc >> (8 * count));
    }

    private static uint OneByOne(uint crc, ReadOnlySpan<byte> bytes)
    {
        foreach (var one in bytes)
        {
            crc = BitOperations.Crc32C(crc, one);
        }

        return crc;
    }
}

/// <summary>
/// CRC-32C of long byte sequences, three pieces at a time. The processor can begin a CRC step every cycle, but each takes three,
/// so three interleaved pieces take as long as one. Since a CRC is linear, the three results can be combined.
/// </summary>
internal static class LongChecksum
{
    /// <summary>The length of three pieces.</summary>
    public const int MinBytes = 3 * PieceBytes;

    // Three pieces are nearly a page of 4 KiB.
    private const int PieceBytes = 1_360;

    // The CRC after 1,360 zero bytes, for each value of each of the four bytes of the CRC before.
    private static readonly uint[] ZerosTable = MakeZerosTable();

    /// <summary>Updates a checksum by all whole groups of three pieces.</summary>
    /// <param name="crc">The checksum before.</param>
    /// <param name="bytes">The bytes; on return, those that are left.</param>
    public static uint Update(uint crc, ref ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length >= MinBytes)
        {
            var first = bytes[..PieceBytes];
            var second = bytes.Slice(PieceBytes, PieceBytes);
            var third = bytes.Slice(2 * PieceBytes, PieceBytes);
            var a = crc;
            var b = 0u;
            var c = 0u;
            for (var at = 0; at < PieceBytes; at += sizeof(ulong))
            {
                a = BitOperations.Crc32C(a, BinaryPrimitives.ReadUInt64LittleEndian(first[at..]));
                b = BitOperations.Crc32C(b, BinaryPrimitives.ReadUInt64LittleEndian(second[at..]));
                c = BitOperations.Crc32C(c, BinaryPrimitives.ReadUInt64LittleEndian(third[at..]));
            }

            crc = AppendZeros(AppendZeros(a) ^ b) ^ c;
            bytes = bytes[MinBytes..];
        }

        return crc;
    }

    private static uint AppendZeros(uint crc) =>
        ZerosTable[crc & 0xff] ^ ZerosTable[0x100 + ((crc >> 8) & 0xff)]
        ^ ZerosTable[0x200 + ((crc >> 16) & 0xff)] ^ ZerosTable[0x300 + (crc >> 24)];

    private static uint[] MakeZerosTable()
    {
        var table = new uint[4 * 256];
        for (var i = 0; i < table.Length; i++)
        {
            var crc = (uint)(i & 0xff) << (8 * (i >> 8));
            for (var at = 0; at < PieceBytes; at += sizeof(ulong))
            {
                crc = BitOperations.Crc32C(crc, 0UL);
            }

            table[i] = crc;
        }

        return table;
    }
}
