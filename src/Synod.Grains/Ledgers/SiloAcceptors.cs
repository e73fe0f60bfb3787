using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Follows the plan of the acceptors while the silo runs. The silo that leads the directory carries changes out.</summary>
internal sealed class SiloAcceptors(ClusterLedgers ledgers, ClusterPorts ports, ShardOptions options, ILogger<SiloAcceptors> log)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _keeping = Task.CompletedTask;

    // A stage before the shards are read: the acceptors that the silo started with may be gone by then.
    public void Participate(ISiloLifecycle observer) =>
        observer.Subscribe(nameof(SiloAcceptors), ServiceLifecycleStage.ApplicationServices - 1, StartAsync, StopAsync);

    // A silo that failed to start is disposed of without a stop.
    public void Dispose() => _stop.Cancel();

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _keeping = Task.Run(
            () => ledgers.KeepAcceptorsAsync(ports.Acceptors, options, ports.Entropy, ClusterPorts.SiloTime, log, _stop.Token),
            CancellationToken.None);
        return Task.CompletedTask;
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await _keeping;
    }
}
