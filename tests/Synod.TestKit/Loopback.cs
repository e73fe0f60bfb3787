using System.Net;

namespace Synod.TestKit;

/// <summary>Addresses for machines whose ports must be known before they start, and must stay theirs while they are down.</summary>
internal static class Loopback
{
    /// <summary>
    /// Loopback addresses that no other test uses: all of 127.0.0.0/8 is this machine's. With ports below those that the system hands out,
    /// no other socket is in the way.
    /// </summary>
    public static IPAddress[] Draw(int count)
    {
        var (second, third) = ((byte)Random.Shared.Next(1, 255), (byte)Random.Shared.Next(256));
        var first = Random.Shared.Next(1, 255 - count);
        return [.. Enumerable.Range(first, count).Select(last => new IPAddress([127, second, third, (byte)last]))];
    }
}
