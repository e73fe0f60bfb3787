using System.Runtime.CompilerServices;

namespace Synod.Grains;

/// <summary>
/// Caches the latest clock reading from the shards of each silo, so that a command's expiry can be set without first asking its shard for
/// the time. The methods take a shard's grain key, and use the entry of that shard's leader.
/// </summary>
/// <remarks>
/// While a shard moves, its reading may be cached under the wrong silo. That is safe, because a shard refuses a command whose reading came
/// from another silo's clock.
/// </remarks>
internal sealed class SiloTimes(ShardLocations places)
{
    // A weak table needs no cleanup: Orleans interns silo addresses, so an entry lives as long as Orleans still lists its silo.
    private readonly ConditionalWeakTable<SiloAddress, Heard> _heard = [];

    /// <summary>Caches the clock reading that came with a shard's response.</summary>
    public void Note(string shard, LeaderTime? time)
    {
        if (time is { } reading && places.LeaderOf(shard) is { } leader)
        {
            _heard.AddOrUpdate(leader, new Heard(reading, ClusterPorts.SiloTime.GetTimestamp()));
        }
    }

    /// <summary>
    /// Drops the cached clock reading of a silo that did not respond, so that the next command is preceded by a request for the time. If
    /// the silo is still down, only that request is lost, and the command is known not to have run. A lost command would have an unknown
    /// outcome.
    /// </summary>
    public void Forget(string shard)
    {
        if (places.LeaderOf(shard) is { } leader)
        {
            _heard.Remove(leader);
        }
    }

    /// <summary>Returns the cached clock reading of a shard's leader, and when it arrived; null if there is none.</summary>
    public (LeaderTime Reading, long At)? Find(string shard) =>
        places.LeaderOf(shard) is { } leader && _heard.TryGetValue(leader, out var heard) ? (heard.Time, heard.At) : null;

    private sealed record Heard(LeaderTime Time, long At);
}
