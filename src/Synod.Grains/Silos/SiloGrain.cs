using Orleans.Concurrency;
using Orleans.GrainDirectory;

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

    /// <summary>Its <see cref="SiloShards.ListRecent"/>. A silo before 1.5 lacks this call.</summary>
    [Alias("recent")]
    Task<(LedShard[] Heads, Timestamp CompleteAfter)> RecentAsync();

    /// <summary>Answers a heartbeat with the silo's own.</summary>
    [Alias("beat")]
    Task<Heartbeat> BeatAsync(Heartbeat beat, CancellationToken cancellationToken);
}

/// <summary>Returns the report of its own silo. <see cref="ComputedDirectory"/> places it on the silo that its key names.</summary>
[GrainType(GrainTypes.Silo)]
[GrainDirectory(ComputedDirectory.Name)]
[Reentrant]
internal sealed class SiloGrain(SiloReport report, SiloShards shards, SiloHeartbeats heartbeats) : Grain, ISiloGrain
{
    public Task<ProcessStatus> ReportAsync(CancellationToken cancellationToken) => report.ReadAsync(cancellationToken).AsTask();

    public Task<LedShard[]> LedAsync() => Task.FromResult(shards.LedStatus);

    public Task<(LedShard[] Heads, Timestamp CompleteAfter)> RecentAsync() => Task.FromResult(shards.ListRecent());

    public Task<Heartbeat> BeatAsync(Heartbeat beat, CancellationToken cancellationToken) => Task.FromResult(heartbeats.Answer(beat));
}
