using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Follows the plan of the acceptors while the silo runs. The silo that leads the directory carries changes out.</summary>
internal sealed class SiloAcceptors(ClusterLedgers ledgers, ClusterPorts ports, ShardOptions options, ILogger<SiloAcceptors> log) : SiloLoop
{
    protected override Task RunAsync(CancellationToken stop) => ledgers.KeepAcceptorsAsync(
        ports.Acceptors, ports.Mending?.CopyNotes, ports.Format, options, ports.Entropy, ClusterPorts.SiloTime, log, stop);
}
