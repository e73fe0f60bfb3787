using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Runs the <see cref="Runtime.Mending"/> of a silo's store.</summary>
internal sealed class SiloMending(ClusterPorts ports, SiloShards shards, ILogger<Mending> log) : SiloLoop
{
    /// <summary>Null for a store that is not mended.</summary>
    public Mending? Mending { get; } = ports.Mending is { } mending ? new(mending, () => shards.LedHere, log) : null;

    protected override Task RunAsync(CancellationToken stop) => Mending?.RunAsync(stop) ?? Task.CompletedTask;
}
