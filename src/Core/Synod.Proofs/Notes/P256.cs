using System.Numerics;

namespace Synod.Proofs;

/// <summary>The equation of the curve P-256 (SEC 2, section 2.4.2). Each system's own import rejects a bad point in another way.</summary>
internal static class P256
{
    private const int CoordinateBytes = 32;

    private static readonly BigInteger P = Read(Convert.FromHexString("ffffffff00000001000000000000000000000000ffffffffffffffffffffffff"));
    private static readonly BigInteger B = Read(Convert.FromHexString("5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604b"));

    /// <summary>True if a point lies on the curve. It is given as x and y, each big-endian in 32 bytes.</summary>
    public static bool Contains(ReadOnlySpan<byte> point)
    {
        var x = Read(point[..CoordinateBytes]);
        var y = Read(point[CoordinateBytes..]);
        return x < P && y < P && (((x * x * x) - (3 * x) + B - (y * y)) % P).IsZero;
    }

    private static BigInteger Read(ReadOnlySpan<byte> bytes) => new(bytes, isUnsigned: true, isBigEndian: true);
}
