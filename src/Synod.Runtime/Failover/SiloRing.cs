using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Runtime;

/// <summary>The silos in the order of their hashed endpoints. The hash spreads those of one host or zone over the ring.</summary>
internal static class SiloRing
{
    /// <summary>The number of a silo's neighbours.</summary>
    public const int Degree = 4;

    /// <summary>The two silos after a silo, and the two before it.</summary>
    /// <param name="self">The silo's address.</param>
    /// <param name="others">At least <see cref="Degree"/> other addresses.</param>
    public static string[] NeighboursOf(string self, IEnumerable<string> others)
    {
        var origin = PositionOf(self);
        string[] ring = [.. others.OrderBy(silo => unchecked(PositionOf(silo) - origin))];
        return [ring[0], ring[1], ring[^2], ring[^1]];
    }

    // An address is "endpoint@generation". A restarted silo keeps its place.
    private static ulong PositionOf(string silo) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(silo.Split('@')[0])));
}
