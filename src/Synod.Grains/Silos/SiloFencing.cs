using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Synod.Grains;

/// <summary>
/// Runs the <see cref="Runtime.Fencing"/> of a silo, and keeps commands from its shards until the first round is over. A fenced silo
/// ends, unless it has other grains than the ledger's.
/// </summary>
internal sealed class SiloFencing : SiloLoop
{
    private readonly IServiceProvider _services;
    private readonly ShardOptions _options;
    private readonly TaskCompletionSource _needsCluster = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SiloFencing(IServiceProvider services, ClusterPorts ports, SiloShards shards, ShardOptions options, ILogger<Fencing> log)
    {
        (_services, _options) = (services, options);
        Fencing = ports.Followers is { } probe
            ? new Fencing(ports.OriginPrefix, probe, () => shards.LedHere, () => shards.FollowedHere, ReachAsync, log)
            {
                LedgersMaySleep = options.SleepAfter is not null,
                Format = ports.Acceptors.KeepsAlarms ? new FormatGate(ports.Format, ClusterPorts.SiloTime) : null,
            }
            : null;
    }

    /// <summary>Null for a store that has no read replicas.</summary>
    public Fencing? Fencing { get; }

    public UnavailableException? Fence => Fencing?.Fence;

    // After the shards are read, since they name the read replicas.
    protected override int Stage => ServiceLifecycleStage.ApplicationServices + 1;

    // The silo asks before it joins, so that no shard moves to a silo that has to wait for a silent read replica.
    protected override Task Started => Task.WhenAny(Fencing?.Asked ?? Task.CompletedTask, _needsCluster.Task);

    /// <summary>Why this silo's shards must not take a command; null if they may.</summary>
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

    protected override async Task RunAsync(CancellationToken stop)
    {
        await (Fencing?.RunAsync(ClusterPorts.SiloTime, stop) ?? Task.CompletedTask);
        if (Fence is not null && _services.GetRequiredService<IOptions<DedicatedSiloOptions>>().Value.IsDedicated)
        {
            // A stop during the start would look like an operator's, and hide the reason.
            var host = _services.GetRequiredService<IHostApplicationLifetime>();
            host.ApplicationStarted.Register(host.StopApplication);
        }
    }

    // The ledgers are resolved late, since they depend on this class.
    private async Task<LedgerService> ReachAsync(CancellationToken cancellationToken)
    {
        _needsCluster.TrySetResult();
        await _services.GetRequiredService<SiloReadiness>().Joined.WaitAsync(cancellationToken);
        return _services.GetRequiredService<ClusterLedgers>();
    }
}
