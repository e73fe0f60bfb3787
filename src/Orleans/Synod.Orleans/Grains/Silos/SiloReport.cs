namespace Synod.Grains;

/// <summary>The report of this silo for load balancers and operators.</summary>
internal sealed class SiloReport(
    SiloShards shards, SiloReadiness readiness, SiloHeartbeats heartbeats, ShardLocations places, ClusterPorts ports, SiloFencing fencing,
    BackgroundTasks background, ShardOptions options, FormatGate format, RefusedCalls refused, SiloLabel? label = null)
    : IDisposable
{
    private readonly TroubleGauge? _gauge = ports.HasGauges ? new(() => background.Troubles) : null;

    private readonly AcceptorCheck _quorum = new(
        ports.Acceptors, options.AcceptorTimeout, ports.Time, number => shards.Repair?.Lost.GetValueOrDefault(number));

    /// <summary>Warnings about the silo's storage and about demoted silos, for operators.</summary>
    public IReadOnlyList<string> Warnings =>
    [
        .. ports.Warnings().Union(Troubles.Select(trouble => trouble.Text)),
        .. shards.LedHere.SelectMany(shard => shard.Damage).Select(damage => $"{damage}"),
        .. Shard.WarnOfOutages(shards.LedHere),
        .. WebhookWarning.WarningsOf(shards.LedHere),
        .. heartbeats.Warnings,
        .. refused.Warnings,
        .. format.Warnings,
        .. shards.Memory.Warnings,
        .. LedgerService.AdviseSleep(ports.Acceptors, options, shards.FindLed(ShardKey.Directory)?.Census),
    ];

    /// <summary>A health warning for each background task of the silo that is failing now.</summary>
    public IReadOnlyList<Trouble> Troubles => background.Troubles;

    /// <summary>Why the silo does not answer requests; null if it does.</summary>
    public async ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) =>
        fencing.Fence
        ?? readiness.Unavailable
        ?? (places.IsActive ? null : new UnavailableException(UnavailableReason.Draining, "The other silos have declared this one dead."))
        ?? heartbeats.Unavailable
        ?? shards.LedHere.Select(shard => shard.Unavailable).FirstOrDefault(why => why is { Reason: UnavailableReason.NoQuorum })
        ?? await _quorum.FindProblemAsync(cancellationToken);

    /// <summary>
    /// Returns why the cluster lacks its full redundancy; null if no silo is demoted, and no acceptor or vote is missing.
    /// </summary>
    /// <remarks>A demotion for lack of memory does not count.</remarks>
    public async ValueTask<UnavailableException?> FindGapAsync(CancellationToken cancellationToken) =>
        (heartbeats.Gaps.FirstOrDefault() ?? await FindSilentAcceptorAsync(cancellationToken)) is { } gap
            ? new UnavailableException(UnavailableReason.NoQuorum, gap)
            : shards.Repair?.WhyNotWhole;

    public async ValueTask<ProcessStatus> ReadAsync(CancellationToken cancellationToken) =>
        new(places.Here.Endpoint.ToString(), await CheckAsync(cancellationToken))
        {
            Label = label?.Text ?? Environment.MachineName,
            Copies = await _quorum.ReadAsync(cancellationToken),
            Warnings = Warnings,
            Mending = shards.Repair?.Summaries ?? [],
            MissingVotes = shards.Repair?.MissingVotes,
            Witnessed = Shard.SummarizeWitnesses(shards.LedHere),
            Disk = ports.Index.Disk,
            Led = shards.LedStatus,
            Followed = [.. shards.StandbysHere.Select(standby => (standby.Key, standby.Height))],
            AwaitingRepair = [.. shards.StandbysHere.Where(one => one.AwaitsRepair || one.IsOutOfMemory).Select(one => one.Key)],
        };

    public void Dispose() => _gauge?.Dispose();

    private async ValueTask<string?> FindSilentAcceptorAsync(CancellationToken cancellationToken) =>
        (await _quorum.ReadAsync(cancellationToken)).Acceptors.Where(one => one.Problem is not null)
            .Select(one => $"Acceptor {one.Number} does not answer. {one.Problem}").FirstOrDefault();
}
