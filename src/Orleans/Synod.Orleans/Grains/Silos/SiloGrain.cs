using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;

namespace Synod.Grains;

/// <summary>A silo's interface for other silos. The key is its address.</summary>
[Alias("synod.ISiloGrain")]
internal interface ISiloGrain : IGrainWithStringKey
{
    /// <summary>Returns the silo's own status.</summary>
    [Alias("report")]
    Task<ProcessStatus> ReportAsync(CancellationToken cancellationToken);

    /// <summary>Returns the shards that the silo leads. It responds at once, since it asks no acceptor.</summary>
    [Alias("led")]
    Task<LedShard[]> LedAsync();

    /// <summary>Receives another silo's heartbeat, and returns this silo's own.</summary>
    [Alias("beat")]
    Task<Heartbeat> BeatAsync(Heartbeat beat, CancellationToken cancellationToken);

    /// <summary>Returns the shards' heads (newest height and hash) that have changed on the silo since a version.</summary>
    [Alias("heads-after")]
    Task<HeadChanges> HeadsAfterAsync(long version);

    /// <summary>
    /// Returns the alarms (stored rows that say when to wake a ledger) of the ledgers for which the calling silo is leader or standby. The
    /// called silo is the one that polls the alarms for all. Returns null if the called silo declines to poll for it. The timeout is long
    /// because reading all alarms may take a minute.
    /// </summary>
    [Alias("share-alarms"), ResponseTimeout("00:01:10")]
    Task<SiloAlarms?> ShareAlarmsAsync(SiloAddress silo, string layout);

    /// <inheritdoc cref="LedgerService.ServeTimerAsync"/>
    [Alias("serve-timer"), ResponseTimeout("00:01:10")]
    Task<string?> ServeTimerAsync(LedgerName ledger, Timestamp due);

    /// <inheritdoc cref="ClusterLag.AnswerAsync"/>
    [Alias("lags")]
    Task<ShardLag[]?> LagsAsync(string layout);

    /// <summary>Returns why no ledger accepts writes; null if some ledger does, or if that cannot be ruled out.</summary>
    [Alias("why-no-writes")]
    Task<Surrogates.Unavailability?> WhyNoWritesAsync();
}

/// <summary>
/// Serves the calls that other silos make to this silo, such as heartbeats and status requests. <see cref="ComputedDirectory"/> places it
/// on the silo that its key names.
/// </summary>
[GrainType(GrainTypes.Silo)]
[GrainDirectory(ComputedDirectory.Name)]
[Immovable]
[Reentrant]
internal sealed class SiloGrain(
    SiloReport report, SiloShards shards, SiloHeartbeats heartbeats, ClusterHeads heads, ClusterPoller poller, ClusterLag lag,
    ClusterWrites writes, LedgerService ledgers, ClusterPorts ports) : Grain, ISiloGrain
{
    // Adds this silo's warning about API keys. The gateway that asks for the report adds such a warning only for its own silo.
    public async Task<ProcessStatus> ReportAsync(CancellationToken cancellationToken)
    {
        var status = await report.ReadAsync(cancellationToken);
        return ports.Access?.Warning is { } keys ? status with { Warnings = [.. status.Warnings, keys] } : status;
    }

    public Task<LedShard[]> LedAsync() => Task.FromResult(shards.LedStatus);

    public Task<Heartbeat> BeatAsync(Heartbeat beat, CancellationToken cancellationToken) => Task.FromResult(heartbeats.Answer(beat));

    // The calls below run on the thread pool, because on the grain's scheduler they would delay heartbeats.
    public Task<HeadChanges> HeadsAfterAsync(long version) => Task.Run(() => heads.Own.After(version));

    public Task<SiloAlarms?> ShareAlarmsAsync(SiloAddress silo, string layout) =>
        Task.Run(async () => await ledgers.ShareAlarmsAsync() is { } all ? await poller.SelectAsync(all, silo, layout) : null);

    public Task<string?> ServeTimerAsync(LedgerName ledger, Timestamp due) => Task.Run(() => ledgers.ServeTimerAsync(new(due, ledger)));

    public Task<ShardLag[]?> LagsAsync(string layout) => Task.Run(() => lag.AnswerAsync(layout));

    public async Task<Surrogates.Unavailability?> WhyNoWritesAsync() => Surrogates.Unavailability.Of(await Task.Run(writes.AnswerAsync));
}
