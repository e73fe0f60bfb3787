using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;

namespace Synod.Grains;

/// <summary>A silo's interface for other silos. The key is its address.</summary>
[Alias("synod.ISiloGrain")]
internal interface ISiloGrain : IGrainWithStringKey
{
    /// <summary>The silo's report of itself.</summary>
    [Alias("report")]
    Task<ProcessStatus> ReportAsync(CancellationToken cancellationToken);

    /// <summary>The shards that it leads. That takes no time, since it asks no acceptor.</summary>
    [Alias("led")]
    Task<LedShard[]> LedAsync();

    /// <summary>Its <see cref="SiloShards.ListRecent"/>, beside silos of 1.5 and 1.6. The time is 0 unless ledgers sleep there.</summary>
    /// <remarks>A silo of 1.5 reads the stored heads for each earlier time. It takes <see cref="Timestamp.Max"/> for no answer.</remarks>
    [Alias("recent")]
    Task<(LedShard[] Heads, Timestamp CompleteAfter)> RecentAsync();

    /// <summary>Answers a heartbeat with the silo's own.</summary>
    [Alias("beat")]
    Task<Heartbeat> BeatAsync(Heartbeat beat, CancellationToken cancellationToken);

    /// <summary>The changes of its heads. This call and those below need <see cref="LedgerSilos.AllScale"/>.</summary>
    [Alias("heads-after")]
    Task<HeadChanges> HeadsAfterAsync(long version);

    /// <summary>A silo's share of the alarms; null if this one does not poll for it. A read of all alarms may take a minute.</summary>
    [Alias("share-alarms"), ResponseTimeout("00:01:10")]
    Task<SiloAlarms?> ShareAlarmsAsync(SiloAddress silo, string layout);

    /// <inheritdoc cref="LedgerService.ServeTimerAsync"/>
    [Alias("serve-timer"), ResponseTimeout("00:01:10")]
    Task<string?> ServeTimerAsync(LedgerName ledger, Timestamp due);

    /// <inheritdoc cref="ClusterLag.AnswerAsync"/>
    [Alias("lags")]
    Task<ShardLag[]?> LagsAsync(string layout);

    /// <summary>Why no ledger takes writes; null if one does, or may.</summary>
    [Alias("why-no-writes")]
    Task<Surrogates.Trouble?> WhyNoWritesAsync();
}

/// <summary>Returns the report of its own silo. <see cref="ComputedDirectory"/> places it on the silo that its key names.</summary>
[GrainType(GrainTypes.Silo)]
[GrainDirectory(ComputedDirectory.Name)]
[Immovable]
[Reentrant]
internal sealed class SiloGrain(
    SiloReport report, SiloShards shards, SiloHeartbeats heartbeats, ClusterHeads heads, ClusterPoller poller, ClusterLag lag,
    ClusterWrites writes, LedgerService ledgers, ClusterPorts ports) : Grain, ISiloGrain
{
    // The gateway that asks adds the trouble of its own keys only.
    public async Task<ProcessStatus> ReportAsync(CancellationToken cancellationToken)
    {
        var status = await report.ReadAsync(cancellationToken);
        return ports.Access?.Trouble is { } keys ? status with { Warnings = [.. status.Warnings, keys] } : status;
    }

    public Task<LedShard[]> LedAsync() => Task.FromResult(shards.LedStatus);

    public Task<(LedShard[] Heads, Timestamp CompleteAfter)> RecentAsync()
    {
        var (recent, sleeps) = shards.ListRecent();
        return Task.FromResult((recent, sleeps ? new Timestamp(Timestamp.Max.Microseconds - 1) : default));
    }

    public Task<Heartbeat> BeatAsync(Heartbeat beat, CancellationToken cancellationToken) => Task.FromResult(heartbeats.Answer(beat));

    // The calls below leave the grain's scheduler, where they would delay heartbeats.
    public Task<HeadChanges> HeadsAfterAsync(long version) => Task.Run(() => heads.Own.After(version));

    public Task<SiloAlarms?> ShareAlarmsAsync(SiloAddress silo, string layout) =>
        Task.Run(async () => await ledgers.ShareAlarmsAsync() is { } all ? await poller.SelectAsync(all, silo, layout) : null);

    public Task<string?> ServeTimerAsync(LedgerName ledger, Timestamp due) => Task.Run(() => ledgers.ServeTimerAsync(new(due, ledger)));

    public Task<ShardLag[]?> LagsAsync(string layout) => Task.Run(() => lag.AnswerAsync(layout));

    public async Task<Surrogates.Trouble?> WhyNoWritesAsync() => Surrogates.Trouble.Of(await Task.Run(writes.AnswerAsync));
}
