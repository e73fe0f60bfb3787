using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>
/// The <see cref="LedgerService"/> of a silo. It reaches each shard on whichever silo leads it.
/// </summary>
internal sealed class ClusterLedgers(
    IGrainFactory grains, HostParts parts, ShardLocations places, SiloReadiness readiness, SiloShards shards, SiloReport report,
    ClusterReport cluster, ClusterWrites writes, ClusterLag lag, SiloFencing fencing, ClusterHeads heads, ClusterPoller poller,
    ILogger<RemoteShard> log, ShardLinks links)
    : LedgerService
{
    private readonly ConcurrentDictionary<LedgerName, OpenLedger> _open = new();
    private readonly SiloAliases _aliases = new(parts.Ports.Signer);
    private readonly SiloTimes _times = new(places);
    private readonly RemoteShard _ledgerList = new(grains, places, ShardKey.Directory, parts.Options, log) { Links = links };

    public override UnavailableException? Unavailable => fencing.Fence ?? readiness.Unavailable;

    public override TimeSpan AheadOfClock => shards.AheadOfClock;

    public override IReadOnlyList<string> Warnings => report.Warnings;

    public override IReadOnlyList<Trouble> Troubles => report.Troubles;

    public override ServiceRole? Role => fencing.Fencing?.Role;

    public override IReadOnlyList<ReplicaReport> ReplicaReports => fencing.Fencing?.ReplicaReports ?? [];

    public override string SiloAlias => _aliases.Of(places.Here);

    public override string? FindLeaderAlias(LedgerName ledger) =>
        _open.ContainsKey(ledger) && places.LeaderOf(new ShardKey(ledger, 0).ToString()) is { } leader ? _aliases.Of(leader) : null;

    public override Proofs.Timeline TimelineOf(LedgerName ledger) => ShardOrigin.TimelineOf(parts.Ports.OriginPrefix);

    public override async ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) =>
        await report.CheckAsync(cancellationToken) ?? await writes.CheckAsync(cancellationToken);

    public override async ValueTask<UnavailableException?> CheckWholeAsync(CancellationToken cancellationToken) =>
        await CheckAsync(cancellationToken) ?? fencing.Fencing?.Blocked
        ?? await report.FindGapAsync(cancellationToken) ?? await lag.FindAsync(cancellationToken);

    public override async ValueTask<UnavailableException?> CheckVotingAsync(CancellationToken cancellationToken) =>
        await CheckAsync(cancellationToken) ?? parts.Ports.Mending?.WhyNotVoting ?? fencing.Fencing?.Blocked
        ?? await lag.FindAtStartupAsync(cancellationToken);

    public override async ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) =>
        AddSleep(await cluster.ReadAsync(cancellationToken)) with { Format = await parts.Format.TryReadAsync() };

    protected internal override FormatGate Format => parts.Format;

    protected override ICheckpointSigner Signer => parts.Ports.Signer;

    protected internal override IShard LedgerList => _ledgerList;

    protected override IEnumerable<Shard> LedHere => shards.LedHere;

    protected override AlarmWatch? Alarms => parts.Alarms;

    protected override ISleepPeers SleepPeers => poller;

    protected override LedgerCensus? Census => shards.Census;

    protected override LedgerShards LedgerListShards =>
        new(new LedgerInfo(LedgerName.Directory, 1, default), [_ledgerList], parts.Options, parts.Ports.Time);

    protected override DeletionPorts DeletionPorts => parts.DeletionPorts;

    protected override LedgerShards? FindOpen(LedgerName name) => _open.GetValueOrDefault(name)?.Use();

    // Looks up a ledger in this silo's copy of the ledger list, which may lack a recent deletion.
    protected override LedgerInfo? FindInCopy(LedgerName name) => shards.FindInCurrentCopy(name);

    protected internal override Task<LedgerShards> OpenAsync(LedgerInfo info)
    {
        var open = _open.GetOrAdd(info.Name, _ =>
        {
            var all = Enumerable.Range(0, info.Shards).Select(NewShard(info)).ToArray();
            return new OpenLedger(new LedgerShards(info, all, parts.Options, parts.Ports.Time, register: all[0]) { Log = log });
        });
        return Task.FromResult(open.Use());
    }

    protected override Shard? FindLed(ShardKey shard) => shards.FindLed(shard);

    protected internal override Task<(LedShard[] Heads, bool Sleeps)> ListRecentAsync() => heads.ListAsync();

    protected override void ForgetUnused()
    {
        foreach (var unused in _open.Where(one => one.Value.ResetAndCheckUnused()))
        {
            _open.TryRemove(unused);
        }
    }

    protected override Task<LedShard[]> ListLedAsync() => writes.ListLedAsync();

    protected override Task CloseAsync(LedgerName name)
    {
        _open.TryRemove(name, out _);
        return shards.CloseAsync(name);
    }

    protected override bool Leads(ShardKey shard) => places.Here.Equals(places.LeaderOf(shard.ToString()));

    protected override void ThrowIfUnavailable()
    {
        // A silo that is leaving still answers the requests that reach it.
        if ((fencing.Fence ?? readiness.NotJoined) is { } why)
        {
            throw new UnavailableException(why.Reason, why.Message, why);
        }
    }

    private Func<int, RemoteShard> NewShard(LedgerInfo info) =>
        number => new RemoteShard(grains, places, new ShardKey(info.Name, number), parts.Options, log) { Times = _times, Links = links };

    private sealed class OpenLedger(LedgerShards router)
    {
        private bool _isUsed;

        public LedgerShards Use()
        {
            _isUsed = true;
            return router;
        }

        /// <summary>
        /// Returns true if the ledger may be closed as idle: it was not used since the last check, and it has only one shard. Also resets
        /// the flag that records use.
        /// </summary>
        public bool ResetAndCheckUnused() => !Interlocked.Exchange(ref _isUsed, false) && router.Shards.Count == 1;
    }
}
