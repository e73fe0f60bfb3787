namespace Synod.Grains;

/// <summary>Tells a rolling update whether every shard has a second silo that could lead it at once.</summary>
/// <remarks>It looks at all silos: when one joins at a new address, the silo that must read a chain is usually another one.</remarks>
internal sealed class ClusterLag
{
    private readonly ClusterReport _cluster;
    private readonly ShardLocations _places;
    private readonly SiloShards _shards;
    private readonly StartupLag _startup = new(ClusterPorts.SiloTime);
    private readonly CachedCall<(ShardLag? Any, ShardLag? OfStartup)> _lag;

    public ClusterLag(ClusterReport cluster, ShardLocations places, SiloShards shards)
    {
        (_cluster, _places, _shards) = (cluster, places, shards);
        _lag = new(ReadAsync, ClusterPorts.SiloTime);
    }

    /// <summary>Why a failover would be slow now; null if it would not.</summary>
    public async ValueTask<UnavailableException?> FindAsync(CancellationToken cancellationToken) =>
        (await _lag.Ask().Answer.WaitAsync(cancellationToken)).Any?.Problem
        ?? (_shards.Lagging.FirstOrDefault() is { } late
            ? new UnavailableException(UnavailableReason.Starting, $"This silo has not caught up with {late.Key}.")
            : null);

    /// <summary>The same for a startup probe, by the rules of <see cref="StartupLag"/>.</summary>
    public async ValueTask<UnavailableException?> FindAtStartupAsync(CancellationToken cancellationToken) =>
        _startup.HasPassed ? null : (await _lag.Ask().Answer.WaitAsync(cancellationToken)).OfStartup?.Problem;

    private async Task<(ShardLag?, ShardLag?)> ReadAsync()
    {
        var lags = ShardLag.In(await _cluster.ReadReportsAsync(CancellationToken.None), HoldersOf);
        return (lags.FirstOrDefault(), _startup.Note(lags));
    }

    private IEnumerable<string> HoldersOf(ShardKey shard) => new[] { _places.LeaderOf($"{shard}"), _places.FollowerOf($"{shard}") }
        .OfType<SiloAddress>().Select(silo => silo.Endpoint.ToString()).Distinct();
}
