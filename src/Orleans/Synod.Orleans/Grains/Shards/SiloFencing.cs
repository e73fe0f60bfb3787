using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Synod.Grains;

/// <summary>
/// Runs the silo's <see cref="Engine.Hosts.Fencing"/>, which asks the read replicas whether one was promoted to replace this cluster. The
/// silo's shards take no command until the first check is over. If a replica was promoted, the silo stops, unless it also hosts an
/// application's grains.
/// </summary>
internal sealed class SiloFencing
{
    private readonly SiloReadiness _readiness;
    private readonly IHostApplicationLifetime _host;
    private readonly bool _isDedicated;
    private readonly ShardOptions _options;
    private readonly TaskCompletionSource _needsCluster = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Set by RunAsync, before the first check of the read replicas.
    private LedgerService? _ledgers;

    public SiloFencing(
        HostParts parts, SiloShards shards, SiloReadiness readiness, IHostApplicationLifetime host, IOptions<DedicatedSiloOptions> silo)
    {
        _readiness = readiness;
        _host = host;
        _options = parts.Options;
        _isDedicated = silo.Value.IsDedicated;
        Fencing = parts.CreateFencing(() => shards.LedHere, () => shards.StandbysHere, ReachAsync);
    }

    /// <summary>
    /// The check of whether a read replica was promoted to replace this cluster; null for a store that has no read replicas.
    /// </summary>
    public Fencing? Fencing { get; }

    public UnavailableException? Fence => Fencing?.Fence;

    /// <summary>
    /// Completes when the silo may join: the first check of whether a read replica was promoted is over, or cannot go on without the
    /// cluster. Joining earlier would move shards to a silo that may still have to wait for an unresponsive replica.
    /// </summary>
    public Task Started => Task.WhenAny(Fencing?.Asked ?? Task.CompletedTask, _needsCluster.Task);

    /// <summary>
    /// Waits for the first check of whether a read replica was promoted to replace this cluster. Returns why this silo's shards must refuse
    /// commands; null if they may take them.
    /// </summary>
    public async ValueTask<UnavailableException?> FindRefusalAsync(CancellationToken cancellationToken)
    {
        try
        {
            await (Fencing?.Asked ?? Task.CompletedTask).WaitAsync(_options.SubmitTimeout, ClusterPorts.SiloTime, cancellationToken);
            return Fence;
        }
        catch (TimeoutException)
        {
            return new UnavailableException(UnavailableReason.Starting, "The silo does not know yet whether a read replica was promoted.");
        }
    }

    public async Task RunAsync(LedgerService ledgers, CancellationToken stop)
    {
        _ledgers = ledgers;
        if (Fencing is not null)
        {
            await Fencing.RunAsync(ClusterPorts.SiloTime, stop);
        }

        if (Fence is not null && _isDedicated)
        {
            // Stop the host only once it has started. A stop during the start would look like an operator's shutdown, and hide the reason.
            _host.ApplicationStarted.Register(_host.StopApplication);
        }
    }

    private async Task<LedgerService> ReachAsync(CancellationToken cancellationToken)
    {
        _needsCluster.TrySetResult();
        await _readiness.Joined.WaitAsync(cancellationToken);
        return _ledgers!;
    }
}
