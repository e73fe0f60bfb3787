using System.ComponentModel;

namespace Synod.Grains;

/// <summary>
/// Lets the program that hosts a silo detect and report broken connections to other silos. Resolve it from the silo's services.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SiloConnections
{
    private readonly SiloHeartbeats _heartbeats;
    private readonly ShardLocations _places;

    internal SiloConnections(SiloHeartbeats heartbeats, ShardLocations places)
    {
        _heartbeats = heartbeats;
        _places = places;
    }

    /// <summary>
    /// How long a connection may deliver nothing while a response is awaited. After that, the connection counts as broken.
    /// </summary>
    public TimeSpan MaxSilence => FailoverLimit.Scale(_heartbeats.Limit, seconds: 3);

    /// <summary>
    /// Returns true while a heartbeat to a silo awaits its response. Only then does silence show a fault: at other times the connections to
    /// that silo may just be idle.
    /// </summary>
    public bool AwaitsAnswer(SiloAddress silo) => _heartbeats.Awaits(silo);

    /// <summary>
    /// Makes the callers that wait for a silo's shards resend their calls now. Orleans would let them wait until their timeout.
    /// </summary>
    /// <param name="silo">The other end of a connection that has closed.</param>
    public void NoteClosed(SiloAddress silo) => _places.AbandonCalls(silo.Equals);
}
