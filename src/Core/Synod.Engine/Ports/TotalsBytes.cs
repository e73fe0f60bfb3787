using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Synod.Engine.Ports;

/// <summary>
/// Encodes an account's totals as four variable-length <c>amount</c>s (docs/reference/formats.md, "Primitives"), so that most amounts take
/// a few bytes instead of sixteen. Every index stores totals in this encoding.
/// </summary>
public static class TotalsBytes
{
    private const int AmountSize = 16;

    /// <summary>The maximum length of encoded totals, in bytes.</summary>
    public const int MaxSize = 4 * (1 + AmountSize);

    /// <summary>Encodes totals into a new array of 4 to 68 bytes.</summary>
    public static byte[] Encode(in Totals totals)
    {
        Span<byte> bytes = stackalloc byte[MaxSize];
        return bytes[..Write(bytes, totals)].ToArray();
    }

    /// <summary>Encodes totals into a buffer, and returns the encoded length.</summary>
    /// <param name="destination">
    /// A buffer of at least <see cref="MaxSize"/> bytes. Bytes after the encoded totals may be overwritten too.
    /// </param>
    public static int Write(Span<byte> destination, in Totals totals)
    {
        var end = Write(destination, 0, totals.DebitsPosted);
        end = Write(destination, end, totals.CreditsPosted);
        end = Write(destination, end, totals.DebitsPending);
        return Write(destination, end, totals.CreditsPending);
    }

    /// <summary>Reads totals.</summary>
    /// <exception cref="FormatException">The bytes are not valid totals.</exception>
    public static Totals Decode(ReadOnlySpan<byte> bytes)
    {
        var totals = new Totals(Read(ref bytes), Read(ref bytes), Read(ref bytes), Read(ref bytes));
        return bytes.IsEmpty ? totals : throw new FormatException("The totals have bytes left over.");
    }

    // May write past the amount. Those bytes are overwritten by the next amount, or are not part of the totals.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Write(Span<byte> destination, int at, Amount amount)
    {
        // Leading zero bytes are omitted. Most amounts are small, so most of their 16 bytes are such zeros.
        var value = amount.Value;
        if (value > ulong.MaxValue)
        {
            return WriteLarge(destination, at, value);
        }

        // For 0 the length is 0, and the shift by 64 does nothing.
        var length = sizeof(ulong) - (BitOperations.LeadingZeroCount((ulong)value) / 8);
        destination[at] = (byte)length;
        BinaryPrimitives.WriteUInt64BigEndian(destination[(at + 1)..], (ulong)value << (8 * (sizeof(ulong) - length)));
        return at + 1 + length;
    }

    private static int WriteLarge(Span<byte> destination, int at, UInt128 value)
    {
        var length = AmountSize - ((int)UInt128.LeadingZeroCount(value) / 8);
        destination[at] = (byte)length;
        BinaryPrimitives.WriteUInt128BigEndian(destination[(at + 1)..], value << (8 * (AmountSize - length)));
        return at + 1 + length;
    }

    private static Amount Read(ref ReadOnlySpan<byte> source)
    {
        if (source.IsEmpty || source[0] > AmountSize || source.Length <= source[0] || (source[0] > 0 && source[1] == 0))
        {
            throw new FormatException("The totals are malformed.");
        }

        Span<byte> whole = stackalloc byte[AmountSize];
        whole.Clear();
        source[1..(1 + source[0])].CopyTo(whole[(AmountSize - source[0])..]);
        source = source[(1 + source[0])..];
        return new Amount(BinaryPrimitives.ReadUInt128BigEndian(whole));
    }
}
