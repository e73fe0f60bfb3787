using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Runs the <see cref="Runtime.Mending"/> of a silo's store, for as long as the silo holds shards.</summary>
internal sealed class SiloMending(ClusterPorts ports, SiloShards shards, ILogger<Mending> log)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _rounds = Task.CompletedTask;

    /// <summary>Null for a store that is not mended.</summary>
    public Mending? Mending { get; } = ports.Mending is { } mending ? new(mending, () => shards.LedHere, log) : null;

    // A stage before the shards are read, which may need the records that are mended.
    public void Participate(ISiloLifecycle observer) =>
        observer.Subscribe(nameof(SiloMending), ServiceLifecycleStage.ApplicationServices - 1, StartAsync, StopAsync);

    // A silo that failed to start is disposed of without a stop.
    public void Dispose() => _stop.Cancel();

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _rounds = Task.Run(() => Mending?.RunAsync(_stop.Token) ?? Task.CompletedTask, CancellationToken.None);
        return Task.CompletedTask;
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await _rounds;
    }
}
