using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Runs the <see cref="Runtime.VoteRepair"/> of a silo's store.</summary>
internal sealed class SiloRepair(ClusterPorts ports, SiloShards shards, ILogger<VoteRepair> log) : SiloLoop
{
    /// <summary>Null for a store that is not repaired.</summary>
    public VoteRepair? Votes { get; } =
        ports.Mending is { } mending ? new(mending, () => shards.LedHere, log) { LedgersSleep = shards.Alarms is not null } : null;

    protected override Task RunAsync(CancellationToken stop) => Votes?.RunAsync(stop) ?? Task.CompletedTask;
}
