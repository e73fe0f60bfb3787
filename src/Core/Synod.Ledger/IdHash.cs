using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using static Synod.Ledger.SipHash;

namespace Synod.Ledger;

/// <summary>
/// The hash of an id, for tables in memory: SipHash-1-3 (Aumasson and Bernstein 2012). Each process has its own key, so that no
/// client can choose ids that collide. Therefore no stored data and no decision may depend on it.
/// </summary>
internal static class IdHash
{
    private const int BlockBytes = sizeof(ulong);

    // The key is derived from the platform's string hashes, which have a random key for each process.
    private static readonly ulong Key0 = Draw("0", "1");
    private static readonly ulong Key1 = Draw("2", "3");

    /// <summary>The hash of an id's bytes.</summary>
    public static int Of(ReadOnlySpan<byte> id)
    {
        var v0 = Key0 ^ 0x736f6d6570736575;
        var v1 = Key1 ^ 0x646f72616e646f6d;
        var v2 = Key0 ^ 0x6c7967656e657261;
        var v3 = Key1 ^ 0x7465646279746573;
        var last = (ulong)id.Length << 56;
        for (; id.Length >= BlockBytes; id = id[BlockBytes..])
        {
            Absorb(BinaryPrimitives.ReadUInt64LittleEndian(id), ref v0, ref v1, ref v2, ref v3);
        }

        Absorb(last | Rest(id), ref v0, ref v1, ref v2, ref v3);
        v2 ^= 0xff;
        Round(ref v0, ref v1, ref v2, ref v3);
        Round(ref v0, ref v1, ref v2, ref v3);
        Round(ref v0, ref v1, ref v2, ref v3);
        return (int)(v0 ^ v1 ^ v2 ^ v3);
    }

    // Reads up to seven bytes, little-endian, by two or three reads that may overlap.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Rest(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length >= sizeof(uint))
        {
            var end = (ulong)BinaryPrimitives.ReadUInt32LittleEndian(bytes[^sizeof(uint)..]);
            return BinaryPrimitives.ReadUInt32LittleEndian(bytes) | (end << (8 * (bytes.Length - sizeof(uint))));
        }

        return bytes.IsEmpty ? 0
            : bytes[0] | ((ulong)bytes[bytes.Length / 2] << (8 * (bytes.Length / 2))) | ((ulong)bytes[^1] << (8 * (bytes.Length - 1)));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Absorb(ulong block, ref ulong v0, ref ulong v1, ref ulong v2, ref ulong v3)
    {
        v3 ^= block;
        Round(ref v0, ref v1, ref v2, ref v3);
        v0 ^= block;
    }

    private static ulong Draw(string high, string low) =>
        ((ulong)(uint)string.GetHashCode(high, StringComparison.Ordinal) << 32) | (uint)string.GetHashCode(low, StringComparison.Ordinal);
}
