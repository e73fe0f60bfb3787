using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>How <see cref="SiloShards"/> follows and reports shards.</summary>
/// <param name="Readers">The acceptors as standbys use them: for reading only.</param>
internal sealed record StandbySettings(IStoreAcceptors Readers)
{
    /// <summary>The failover timeout: a silo that responds to no heartbeat for this long is demoted.</summary>
    public TimeSpan FailoverAfter { get; init; } = FailoverLimit.Default;

    /// <summary>
    /// How many chains are replayed at once. A replay is CPU-bound, so running more than one for each processor would only delay them all.
    /// </summary>
    public int ReplaysAtOnce { get; init; } = 1;

    /// <summary>True if the silo reports gauges.</summary>
    public bool HasGauges { get; init; }
}
