using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Synod.Proofs;

/// <summary>The word operations of SHA-256 (FIPS 180-4) on a vector: each lane has a word of another message.</summary>
/// <typeparam name="TVector">The vector type.</typeparam>
internal interface ILanes<TVector>
    where TVector : unmanaged
{
    /// <summary>The same word in each lane.</summary>
    static abstract TVector Create(uint word);

    /// <summary>Sums, modulo 2^32.</summary>
    static abstract TVector Add(TVector left, TVector right);

    /// <summary>The exclusive or of all three.</summary>
    static abstract TVector Xor(TVector x, TVector y, TVector z);

    /// <summary>ROTR.</summary>
    static abstract TVector RotateRight(TVector word, [ConstantExpected] byte count);

    /// <summary>SHR.</summary>
    static abstract TVector ShiftRight(TVector word, [ConstantExpected] byte count);

    /// <summary>
    /// Ch: the bits of <paramref name="y"/> where <paramref name="x"/> has a one, those of <paramref name="z"/> elsewhere.
    /// </summary>
    static abstract TVector Choose(TVector x, TVector y, TVector z);

    /// <summary>Maj: the bits that at least two of the three have.</summary>
    static abstract TVector Majority(TVector x, TVector y, TVector z);
}

/// <summary>Eight lanes: AVX2, and the AVX-512 instructions for this width where the processor has them.</summary>
internal readonly struct Lanes8 : ILanes<Vector256<uint>>
{
    // FIPS 180-4 in the numbering of vpternlog: bit 4x + 2y + z of the number is the result for x, y and z.
    private const byte XorTable = 0x96;
    private const byte MajorityTable = 0xE8;

    public static bool IsSupported => Vector256.IsHardwareAccelerated && Sse2.IsSupported;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<uint> Create(uint word) => Vector256.Create(word);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<uint> Add(Vector256<uint> left, Vector256<uint> right) => left + right;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<uint> Xor(Vector256<uint> x, Vector256<uint> y, Vector256<uint> z) =>
        Avx512F.VL.IsSupported ? Avx512F.VL.TernaryLogic(x, y, z, XorTable) : x ^ y ^ z;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<uint> RotateRight(Vector256<uint> word, [ConstantExpected] byte count) =>
        Avx512F.VL.IsSupported ? Avx512F.VL.RotateRight(word, count) : (word >>> count) | (word << (32 - count));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<uint> ShiftRight(Vector256<uint> word, [ConstantExpected] byte count) => word >>> count;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<uint> Choose(Vector256<uint> x, Vector256<uint> y, Vector256<uint> z) =>
        Avx512F.VL.IsSupported ? Vector256.ConditionalSelect(x, y, z) : z ^ (x & (y ^ z));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<uint> Majority(Vector256<uint> x, Vector256<uint> y, Vector256<uint> z) =>
        Avx512F.VL.IsSupported ? Avx512F.VL.TernaryLogic(x, y, z, MajorityTable) : (x & y) | (z & (x | y));
}

/// <summary>Sixteen lanes: AVX-512, on processors that are not slower for using it.</summary>
internal readonly struct Lanes16 : ILanes<Vector512<uint>>
{
    // FIPS 180-4 in the numbering of vpternlog: bit 4x + 2y + z of the number is the result for x, y and z.
    private const byte XorTable = 0x96;
    private const byte MajorityTable = 0xE8;

    public static bool IsSupported => Vector512.IsHardwareAccelerated && Avx512F.IsSupported;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<uint> Create(uint word) => Vector512.Create(word);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<uint> Add(Vector512<uint> left, Vector512<uint> right) => left + right;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<uint> Xor(Vector512<uint> x, Vector512<uint> y, Vector512<uint> z) =>
        Avx512F.TernaryLogic(x, y, z, XorTable);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<uint> RotateRight(Vector512<uint> word, [ConstantExpected] byte count) =>
        Avx512F.RotateRight(word, count);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<uint> ShiftRight(Vector512<uint> word, [ConstantExpected] byte count) => word >>> count;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<uint> Choose(Vector512<uint> x, Vector512<uint> y, Vector512<uint> z) =>
        Vector512.ConditionalSelect(x, y, z);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<uint> Majority(Vector512<uint> x, Vector512<uint> y, Vector512<uint> z) =>
        Avx512F.TernaryLogic(x, y, z, MajorityTable);
}
