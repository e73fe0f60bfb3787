using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Synod.Grains;

/// <summary>
/// Runs the <see cref="Runtime.Fencing"/> of a silo, and keeps commands from its shards until the first round is over. A fenced silo
/// ends, unless it has other grains than the ledger's.
/// </summary>
internal sealed class SiloFencing
{
    private readonly SiloReadiness _readiness;
    private readonly IHostApplicationLifetime _host;
    private readonly bool _isDedicated;
    private readonly ShardOptions _options;
    private readonly TaskCompletionSource _needsCluster = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Set before the first round.
    private LedgerService? _ledgers;

    public SiloFencing(
        ClusterPorts ports, SiloShards shards, SiloReadiness readiness, IHostApplicationLifetime host, ShardOptions options,
        IOptions<DedicatedSiloOptions> silo, ILogger<Fencing> log)
    {
        _readiness = readiness;
        _host = host;
        _options = options;
        _isDedicated = silo.Value.IsDedicated;
        Fencing = ports.Followers is { } probe
            ? new Fencing(ports.OriginPrefix, probe, () => shards.LedHere, () => shards.StandbysHere, ReachAsync, log)
            {
                LedgersMaySleep = options.SleepAfter is not null,
                Format = ports.Acceptors.KeepsAlarms ? new FormatGate(ports.Format, ClusterPorts.SiloTime) : null,
                Notes = ports.Acceptors.KeepsAlarms ? new(ports.Acceptors, options.AcceptorTimeout, ClusterPorts.SiloTime) : null,
            }
            : null;
    }

    /// <summary>Null for a store that has no read replicas.</summary>
    public Fencing? Fencing { get; }

    public UnavailableException? Fence => Fencing?.Fence;

    /// <summary>The silo joins only after this, so that no shard moves to a silo that has to wait for a silent read replica.</summary>
    public Task Started => Task.WhenAny(Fencing?.Asked ?? Task.CompletedTask, _needsCluster.Task);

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

    public async Task RunAsync(LedgerService ledgers, CancellationToken stop)
    {
        _ledgers = ledgers;
        await (Fencing?.RunAsync(ClusterPorts.SiloTime, stop) ?? Task.CompletedTask);
        if (Fence is not null && _isDedicated)
        {
            // A stop during the start would look like an operator's, and hide the reason.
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
