using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Engine.Shards;

/// <summary>
/// Arranges the silos of a large cluster in a ring, on which each silo exchanges heartbeats with its neighbours. The order is that of the
/// hashed endpoints, which spreads the silos of one host or zone over the ring.
/// </summary>
internal static class SiloRing
{
    /// <summary>The number of a silo's neighbours.</summary>
    public const int Degree = 4;

    /// <summary>Returns a silo's neighbours: the two silos after it on the ring, and the two before it.</summary>
    /// <param name="self">The silo's address.</param>
    /// <param name="others">At least <see cref="Degree"/> other addresses.</param>
    public static string[] NeighboursOf(string self, IEnumerable<string> others)
    {
        var origin = PositionOf(self);
        string[] ring = [.. others.OrderBy(silo => unchecked(PositionOf(silo) - origin))];
        return [ring[0], ring[1], ring[^2], ring[^1]];
    }

    // An address is "endpoint@generation". Only the endpoint is hashed, so a restarted silo keeps its position.
    private static ulong PositionOf(string silo) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(silo.Split('@')[0])));
}
