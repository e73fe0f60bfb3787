using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Synod.Proofs;

/// <summary>SHA-256's padding and blocks (FIPS 180-4 §5), and its constants.</summary>
internal static class Sha256Block
{
    /// <summary>The bytes of a block.</summary>
    public const int Size = 64;

    /// <summary>The 32-bit words of a block.</summary>
    public const int Words = 16;

    /// <summary>The 32-bit words of a state, and of a digest.</summary>
    public const int StateWords = 8;

    // After the message: a one, zeros, and the message's length in bits at the end of the last block.
    private const int LengthSize = 8;
    private const byte EndMark = 0x80;

    // Words are transposed in squares: four words of four lanes.
    private const int Square = 4;

    /// <summary>The state before the first block.</summary>
    public static ReadOnlySpan<uint> InitialState =>
    [
        0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19,
    ];

    /// <summary>K: one for each round.</summary>
    public static ReadOnlySpan<uint> RoundConstants =>
    [
        0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
        0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
        0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
        0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
        0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
        0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
        0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
        0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
    ];

    /// <summary>How many blocks a message of this length has, with its padding.</summary>
    public static int CountFor(int length) => ((length + LengthSize) / Size) + 1;

    /// <summary>Writes a message and its padding.</summary>
    /// <param name="message">Which of them.</param>
    /// <param name="blocks">The destination: <see cref="CountFor"/> blocks.</param>
    public static void Pad<TItem, TForm>(Messages<TItem, TForm> messages, int message, Span<byte> blocks)
        where TForm : struct, IMessageForm<TItem>
    {
        var length = messages.LengthOf(message);
        messages.CopyTo(message, blocks[..length]);
        blocks[length..].Clear();
        blocks[length] = EndMark;
        BinaryPrimitives.WriteUInt64BigEndian(blocks[^LengthSize..], 8 * (ulong)length);
    }

    /// <summary>Reads one block for each lane, and transposes their words.</summary>
    /// <param name="blocks">Begins with the first lane's block.</param>
    /// <param name="distance">From one lane's block to the next one's, in bytes.</param>
    /// <param name="words">The words: the first of each lane, the second of each lane, and so on.</param>
    public static void ToLanes(ReadOnlySpan<byte> blocks, int distance, Span<uint> words)
    {
        var lanes = words.Length / Words;
        for (var word = 0; word < Words; word += Square)
        {
            for (var lane = 0; lane < lanes; lane += Square)
            {
                var from = blocks[((lane * distance) + (word * sizeof(uint)))..];
                var (w0, w1, w2, w3) = Transpose(
                    Swap(Vector128.Create(from)),
                    Swap(Vector128.Create(from[distance..])),
                    Swap(Vector128.Create(from[(2 * distance)..])),
                    Swap(Vector128.Create(from[(3 * distance)..])));
                var to = words[((word * lanes) + lane)..];
                w0.CopyTo(to);
                w1.CopyTo(to[lanes..]);
                w2.CopyTo(to[(2 * lanes)..]);
                w3.CopyTo(to[(3 * lanes)..]);
            }
        }
    }

    /// <summary>Writes the digest of each lane.</summary>
    /// <param name="state">The state's words: the first of each lane, the second of each lane, and so on.</param>
    /// <param name="digests">The digests, one after the other.</param>
    public static void FromLanes(ReadOnlySpan<uint> state, Span<byte> digests)
    {
        const int Size = StateWords * sizeof(uint);
        var lanes = state.Length / StateWords;
        for (var word = 0; word < StateWords; word += Square)
        {
            for (var lane = 0; lane < lanes; lane += Square)
            {
                var from = state[((word * lanes) + lane)..];
                var (l0, l1, l2, l3) = Transpose(
                    Vector128.Create(from),
                    Vector128.Create(from[lanes..]),
                    Vector128.Create(from[(2 * lanes)..]),
                    Vector128.Create(from[(3 * lanes)..]));
                var to = digests[((lane * Size) + (word * sizeof(uint)))..];
                Swap(l0.AsByte()).AsByte().CopyTo(to);
                Swap(l1.AsByte()).AsByte().CopyTo(to[Size..]);
                Swap(l2.AsByte()).AsByte().CopyTo(to[(2 * Size)..]);
                Swap(l3.AsByte()).AsByte().CopyTo(to[(3 * Size)..]);
            }
        }
    }

    /// <summary>Transposes four rows of four words.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (Vector128<uint> Row0, Vector128<uint> Row1, Vector128<uint> Row2, Vector128<uint> Row3) Transpose(
        Vector128<uint> row0, Vector128<uint> row1, Vector128<uint> row2, Vector128<uint> row3)
    {
        var low01 = Sse2.UnpackLow(row0, row1).AsUInt64();
        var high01 = Sse2.UnpackHigh(row0, row1).AsUInt64();
        var low23 = Sse2.UnpackLow(row2, row3).AsUInt64();
        var high23 = Sse2.UnpackHigh(row2, row3).AsUInt64();
        return (
            Sse2.UnpackLow(low01, low23).AsUInt32(), Sse2.UnpackHigh(low01, low23).AsUInt32(),
            Sse2.UnpackLow(high01, high23).AsUInt32(), Sse2.UnpackHigh(high01, high23).AsUInt32());
    }

    /// <summary>Reverses the bytes of each word: SHA-256 is big-endian.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<uint> Swap(Vector128<byte> words) => Vector128.Shuffle(
        words, Vector128.Create((byte)3, 2, 1, 0, 7, 6, 5, 4, 11, 10, 9, 8, 15, 14, 13, 12)).AsUInt32();
}
