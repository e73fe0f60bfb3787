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
