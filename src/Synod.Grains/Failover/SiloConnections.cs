namespace Synod.Grains;

/// <summary>Lets a silo's owner watch its connections to other silos. It is among the silo's services.</summary>
public sealed class SiloConnections
{
    private readonly SiloHeartbeats _heartbeats;
    private readonly ShardLocations _places;

    internal SiloConnections(SiloHeartbeats heartbeats, ShardLocations places)
    {
        _heartbeats = heartbeats;
        _places = places;
    }

    /// <summary>A connection that delivers nothing for so long while an answer is awaited is broken.</summary>
    public TimeSpan MaxSilence => FailoverLimit.Scale(_heartbeats.Limit, seconds: 3);

    /// <summary>True while a heartbeat to a silo is unanswered. At other times its connections may just be idle.</summary>
    public bool AwaitsAnswer(SiloAddress silo) => _heartbeats.Awaits(silo);

    /// <summary>Repeats the calls to a silo. Orleans would let them wait for their timeout.</summary>
    /// <param name="silo">The other end of a connection that has closed.</param>
    public void NoteClosed(SiloAddress silo) => _places.AbandonCalls(silo.Equals);
}
