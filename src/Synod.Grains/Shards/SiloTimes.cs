using System.Runtime.CompilerServices;

namespace Synod.Grains;

/// <summary>The newest time that the shards of each silo have sent to this one. A shard is given by the key of its grain.</summary>
/// <remarks>A reading may be kept under the wrong silo while a shard moves. That silo's shards then refuse it.</remarks>
internal sealed class SiloTimes(LedgerSilos silos, ShardLocations places)
{
    // Orleans interns addresses, so an entry lives as long as its silo is listed.
    private readonly ConditionalWeakTable<SiloAddress, Heard> _heard = [];

    /// <summary>Keeps the time in a shard's response.</summary>
    public void Note(string shard, LeaderTime? time)
    {
        if (time is { } reading && places.LeaderOf(shard) is { } leader)
        {
            _heard.AddOrUpdate(leader, new Heard(reading, ClusterPorts.SiloTime.GetTimestamp()));
        }
    }

    /// <summary>Drops the time of a silent silo. A lost request for the time, unlike a lost command, leaves no doubt.</summary>
    public void Forget(string shard)
    {
        if (places.LeaderOf(shard) is { } leader)
        {
            _heard.Remove(leader);
        }
    }

    /// <summary>The time of a shard's silo. Null while any silo may be of version 1.6, which would not check it.</summary>
    public (LeaderTime Reading, long At)? Find(string shard) =>
        silos is { AllScale: true, KnowsAll: true } && places.LeaderOf(shard) is { } leader && _heard.TryGetValue(leader, out var heard)
            ? (heard.Time, heard.At)
            : null;

    private sealed record Heard(LeaderTime Time, long At);
}
