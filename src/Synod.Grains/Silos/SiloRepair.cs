using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Runs the <see cref="Runtime.VoteRepair"/> of a silo's store.</summary>
internal sealed class SiloRepair(ClusterPorts ports, SiloShards shards, ILogger<VoteRepair> log) : SiloLoop
{
    /// <summary>Null for a store that is not mended.</summary>
    public VoteRepair? Mending { get; } = ports.Mending is { } mending ? new(mending, () => shards.LedHere, log) : null;

    protected override Task RunAsync(CancellationToken stop) => Mending?.RunAsync(stop) ?? Task.CompletedTask;
}
