using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Replicas;

/// <summary>
/// A read replica: a verified copy of all ledgers of another service, its source (docs/operate/followers.md). It does not trust the source.
/// It executes every block again and checks its signature, and keeps evidence if a source shows a forked history. It answers reads, and
/// refuses writes. It stores blocks in the same form as a restored store, so it can be promoted to a server.
/// </summary>
public sealed partial class ReadReplica : LedgerService
{
    private const int MaxProblems = 10;

    // With more ledgers than this, a start does not load those that can sleep. They are loaded later, once it is known that the source does
    // not let them sleep.
    private const int MaxLoadedAtStart = 5_000;

    private readonly HostParts _parts;
    private readonly ReplicaPorts _ports;
    private readonly ReplicaSources _sources;
    private readonly Func<LedgerInfo, ReplicaLedger> _make;
    private readonly ReplicaLedger _ledgerList;
    private readonly VoteRepair? _check;
    private readonly ILogger _log;
    private readonly ReplicaRows _rows;
    private readonly OpenReplicas _open;
    private readonly SleepingReplicas _sleeping;
    private readonly FirstCatchUp _firstCatchUp;

    // True if this replica closes idle ledgers. It does so from the first sign that a source lets its ledgers sleep.
    private volatile bool _closesCopies;
    private int _ledgersAtStart;

    /// <summary>
    /// Creates a read replica. Call <see cref="LoadAsync"/> to read its disk, and then <see cref="RunAsync"/> to replicate.
    /// </summary>
    /// <param name="trusted">The verifier keys whose checkpoints the replica accepts.</param>
    /// <param name="options">The timeouts.</param>
    /// <param name="logs">The logs, also of failures of sources and of evidence against them.</param>
    public ReadReplica(ReplicaPorts ports, IReadOnlyList<VerifierKey> trusted, ShardOptions options, ILoggerFactory logs)
    {
        var log = logs.CreateLogger<ReadReplica>();
        var parts = new HostParts(ports with { Mending = ReadThroughBuffer(ports) }, options, logs, new HostRole { TakesCommands = false });
        var sources = new ReplicaSources(ports, parts.Background, log);
        var trust = new ReplicaTrust(trusted, () => List);
        _parts = parts;
        _ports = ports;
        _sources = sources;
        _log = log;
        _deletionFailures = new BackgroundFailures(log);

        // Setting SleepAfter lets a small ledger be closed without saving a snapshot.
        var closing = options with { SleepAfter = OpenReplicas.IdleTime };
        _make = info => new ReplicaLedger(info, ports, parts, sources, trust, _closesCopies ? closing : options, log);
        _ledgerList = _make(new LedgerInfo(LedgerName.Directory, 1, default));
        _rows = new ReplicaRows(ports);
        _open = new OpenReplicas(info => List.Read(state => state.DeletionOf(info.Name).IsDeleted) ? null : _make(info), _rows, ports);
        var host = new ChangesHost(List, _open, _rows, ports);
        _sleeping = new SleepingReplicas(host, sources, log);
        _firstCatchUp = new FirstCatchUp(_ledgerList, host, sources, log);
        _check = parts.CreateRepair(() => Shards.Concat(_kept.Values.SelectMany(ledger => ledger.Shards)));
        Witness = ports.Witness is var (name, notes)
            ? new ReplicaWitness(this, new Cosigner(name, ports.Signer.SecretFor("witness " + name)), notes, ports.Time, log)
            : null;
    }

    /// <summary>Tracks how much memory the state of the open ledgers uses.</summary>
    internal StateMemory StateMemory => _parts.Memory;

    /// <summary>Cosigns checkpoints; null without a <see cref="ReplicaPorts.Witness"/>.</summary>
    public ReplicaWitness? Witness { get; }

    /// <inheritdoc/>
    public override UnavailableException? Unavailable => List.Unavailable;

    /// <inheritdoc/>
    public override IReadOnlyList<string> Warnings =>
    [
        .. Troubles.Select(trouble => trouble.Text), .. _ports.Warnings(), .. _parts.Format.Warnings,
        .. Shards.SelectMany(shard => shard.Damage).Select(damage => damage.ToString()), .. StateMemory.Warnings,
        .. Chains.Select(chain => chain.Progress).OfType<string>().Take(MaxProblems),
    ];

    /// <inheritdoc/>
    public override IReadOnlyList<Trouble> Troubles =>
    [
        .. Trouble.Of(BackgroundWork.Following, _ports.Notes.Evidence.Select(evidence => evidence.ToString())),
        .. Trouble.Of(BackgroundWork.Following, Problems),
        .. Trouble.Of(BackgroundWork.Witnesses, Witness?.Forks ?? []),
        .. ProcessTroubles.Of(null, _check, Ledgers.SelectMany(ledger => ledger.Troubles).Concat(_deletionFailures.Troubles)),
        .. _parts.Background.Troubles,
    ];

    /// <summary>For each open shard, its newest block and the history of its signing keys. The ledger list's shard comes first.</summary>
    public IReadOnlyList<CopiedHead> Heads => [.. Ledgers.SelectMany(HeadsOf)];

    /// <inheritdoc/>
    public override ServiceRole? Role
    {
        get
        {
            var role = ServiceRole.Of(isReplica: true, Shards.Select(shard => shard.Read(ChainSummary.Of)));
            return _rows.Newest is { } closed && closed.Time > role?.NewestBlock ? role with { NewestBlock = closed.Time } : role;
        }
    }

    /// <inheritdoc/>
    public override bool? IsFollowing => Ledgers.All(ledger => ledger.HasSource) && (!_closesCopies || _sleeping.HasSource);

    /// <summary>The chains of all ledgers that are open in memory.</summary>
    internal IEnumerable<ReplicaChain> Chains => Ledgers.SelectMany(ledger => ledger.Chains);

    /// <summary>The chains that have their own replication loop. The chains of sleeping ledgers have none.</summary>
    internal IEnumerable<ReplicaChain> FollowedChains =>
        Ledgers.Where(ledger => !_closesCopies || !OpenReplicas.MayClose(ledger.Router.Info)).SelectMany(ledger => ledger.Chains);

    /// <summary>Replicates the sleeping ledgers, which have no replication loop of their own.</summary>
    internal SleepingReplicas Sleeping => _sleeping;

    /// <summary>This replica's copy of the list of ledgers.</summary>
    internal Shard List => _ledgerList.Shards[0];

    internal IReadOnlyList<Discrepancy> Evidence => _ports.Notes.Evidence;

    /// <inheritdoc/>
    protected override ICheckpointSigner Signer => _ports.Signer;

    /// <inheritdoc/>
    protected internal override IShard LedgerList => List;

    /// <inheritdoc/>
    protected internal override FormatGate Format => _parts.Format;

    /// <inheritdoc/>
    protected override LedgerShards LedgerListShards => _ledgerList.Router;

    /// <inheritdoc/>
    protected override LedgerCensus Census => List.Census;

    internal override StoreAlarms StoredHeads => _rows.Stored;

    private string[] Problems
    {
        get
        {
            string[] all = [.. _sleeping.Problems.Union(Ledgers.SelectMany(ledger => ledger.Problems))];
            return all.Length > MaxProblems ? [.. all[..MaxProblems], $"Further problems with sources: {all.Length - MaxProblems}."] : all;
        }
    }

    private IEnumerable<ReplicaLedger> Ledgers => _open.All.Prepend(_ledgerList);

    // The shards that the status and the weekly check for damage see. A closed ledger that is just being reopened is left out: it has no
    // fault to report, and the stored row with its newest block still represents it.
    private IEnumerable<Shard> Shards =>
        Ledgers.Where(ledger => ledger.IsLoaded || ledger.IsOutOfMemory || !_closesCopies).SelectMany(ledger => ledger.Shards);

    /// <inheritdoc/>
    public override Timeline TimelineOf(LedgerName ledger) =>
        (_open.Find(ledger) is { IsLoaded: true } open ? open : _ledgerList).Shards[0]
            .Read(state => state.Signers.TimelineOf(state.TreeSize));

    /// <summary>
    /// The readiness check: returns why the replica is not ready, or null. Besides the reasons in <see cref="Unavailable"/>, a new replica
    /// is unready until it has caught up with its source, although it answers reads.
    /// </summary>
    public override ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken)
    {
        // The list of ledgers also reports Starting while it has no block yet. Prefer the message of the first catch-up then, because that
        // says what the replica waits for.
        var unavailable = Unavailable;
        return new(unavailable is null or { Reason: UnavailableReason.Starting } ? _firstCatchUp.Unavailable ?? unavailable : unavailable);
    }

    /// <inheritdoc/>
    public override async ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) => new([
        new ProcessStatus("follower", await CheckAsync(cancellationToken))
        {
            Acceptors = [null],
            Warnings = Warnings,
            Mending = _check?.Summaries ?? [],
            Disk = _ports.Index.Disk,
            Led = [.. Shards.Select(shard => shard.Status)],
        }])
    {
        Format = await _parts.Format.TryReadAsync(),
    };

    /// <inheritdoc/>
    public override ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, BatchOptions? batch, CancellationToken cancellationToken) =>
        throw Shard.OnlyFollows;

    /// <inheritdoc/>
    public override ValueTask<T> RunAsync<T>(Operation<T> operation, CancellationToken cancellationToken) => operation switch
    {
        RunQuery<T> query => LoadAndRunAsync(query, cancellationToken),

        // The source can no longer send erasures for a deleted ledger that this replica keeps, so only those are erased here.
        EraseLedgerMetadata erasure when !KeepsDeleted || !_kept.ContainsKey(erasure.Ledger) => throw Shard.OnlyFollows,
        _ => base.RunAsync(operation, cancellationToken),
    };

    /// <summary>Loads the replica's data from its own disk, without contacting a source. Call it before <see cref="RunAsync"/>.</summary>
    /// <exception cref="UnavailableException">The replica's stored blocks cannot be read.</exception>
    public async Task LoadAsync() => await ServiceAnswer.OfAsync(async () =>
    {
        _firstCatchUp.Load();
        await _ledgerList.LoadAsync();
        await _rows.LoadAsync();
        _ledgersAtStart = List.Read(state => state.LedgersByAge.Count);
        if (_rows.Note is not null)
        {
            BeginClosing();
        }

        var loadsAll = !_closesCopies && _ledgersAtStart <= MaxLoadedAtStart;
        foreach (var info in List.Read(state => ListIn(state, loadsAll ? state.LedgersByAge : state.SpreadLedgers)))
        {
            using var use = await _open.UseAsync(info);
            try
            {
                if (use is not null)
                {
                    await use.Ledger.LoadAsync();
                }
            }
            catch (Exception e) when (use!.Ledger.IsOwnFault(e))
            {
                use.Ledger.NoteUnreadable(e);
            }
        }

        await LoadDeletedAsync();
        return true;
    });

    /// <summary>
    /// Like <see cref="Heads"/>, but includes the closed ledgers, which it opens one at a time. <see cref="RunAsync"/> must not be running.
    /// </summary>
    /// <exception cref="UnavailableException">A ledger's stored blocks cannot be read.</exception>
    public async Task<IReadOnlyList<CopiedHead>> ListCopiedAsync() => await ServiceAnswer.OfAsync<IReadOnlyList<CopiedHead>>(async () =>
    {
        var heads = HeadsOf(_ledgerList).ToList();
        foreach (var info in List.Read(LedgerInfo.ListedIn).Where(info => !info.IsDeleted))
        {
            var wasOpen = _open.Find(info.Name) is not null;
            using (var use = await _open.UseAsync(info))
            {
                await use!.Ledger.LoadAsync();
                heads.AddRange(HeadsOf(use.Ledger));
            }

            if (!wasOpen)
            {
                await _open.ReleaseAsync(info.Name);
            }
        }

        return heads;
    });

    /// <summary>Finishes running work, and saves snapshots for the next start. Call it before the stores are closed.</summary>
    public async Task EndAsync()
    {
        await Task.WhenAll(Ledgers.Concat(_kept.Values).Select(ledger => ledger.EndAsync()));
        try
        {
            if (_closesCopies)
            {
                await _open.StoreHeadsAsync();
            }
        }
        catch (StoreException e)
        {
            LogHeadsNotStored(_log, e.Message);
        }
    }

    internal ReplicaChain? FindChain(ShardKey shard) =>
        (shard.Ledger == LedgerName.Directory ? _ledgerList : _open.Find(shard.Ledger))?.Chains.ElementAtOrDefault(shard.Number);

    /// <summary>
    /// Opens and loads a ledger, and keeps it open until the result is disposed of. Returns null if the ledger list does not have the
    /// ledger, or it is deleted.
    /// </summary>
    /// <exception cref="UnavailableException">The ledger's stored blocks cannot be read.</exception>
    internal async Task<CopyUse?> UseAsync(LedgerName ledger)
    {
        if (List.FindListed(ledger) is not { } info || await _open.UseAsync(info) is not { } use)
        {
            return null;
        }

        try
        {
            return await ServiceAnswer.OfAsync(async () =>
            {
                await use.Ledger.LoadAsync();
                _open.Touch(ledger);
                return use;
            });
        }
        catch
        {
            use.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    protected override LedgerShards? FindOpen(LedgerName name) =>
        (_open.Touch(name) is { IsLoaded: true } open ? open : _kept.GetValueOrDefault(name))?.Router;

    /// <inheritdoc/>
    protected internal override async Task<LedgerShards> OpenAsync(LedgerInfo info)
    {
        using var use = await UseAsync(info.Name) ?? throw new LedgerNotFoundException(info.Name.Value, isDeleted: true);
        return use.Ledger.Router;
    }

    /// <inheritdoc/>
    protected override Task<LedShard[]> ListLedAsync() => Task.FromResult(Shards.Select(shard => shard.Status).ToArray());

    /// <inheritdoc/>
    protected internal override async Task<(LedShard[] Heads, bool Sleeps)> ListRecentAsync() => (await ListLedAsync(), _closesCopies);

    /// <inheritdoc/>
    protected override bool Leads(ShardKey shard) => false;

    internal override Task<SleepingHead[]?> ReadChangedAsync(
        Timestamp since, TimeSpan overlap, CancellationToken cancellationToken) => _rows.ReadChangedAsync(since, cancellationToken);

    // Keeps the ledger open while the query runs.
    private async ValueTask<T> LoadAndRunAsync<T>(RunQuery<T> query, CancellationToken cancellationToken)
    {
        await ServiceAnswer.OfAsync(() => FindAsync(query.Ledger, cancellationToken));
        if (_kept.GetValueOrDefault(query.Ledger) is { IsOutOfMemory: true } kept)
        {
            await ServiceAnswer.OfAsync(async () =>
            {
                await kept.LoadAsync();
                return true;
            });
        }

        using var use = _open.TryUse(query.Ledger);
        return await base.RunAsync(query, cancellationToken);
    }

    // The weekly check for damaged blocks must read through the write buffer. Otherwise it would report blocks that are still buffered as
    // lost.
    private static RepairPorts? ReadThroughBuffer(ReplicaPorts ports) => ports.Mending is { } check
        ? check with { Acceptors = () => [.. check.Acceptors().Select(one => one with { Votes = ports.Votes })] }
        : null;

    private static LedgerInfo[] ListIn(ShardState state, IEnumerable<LedgerCreated> entries) =>
        [.. entries.Select(entry => LedgerInfo.Of(entry, state))];

    private static IEnumerable<CopiedHead> HeadsOf(ReplicaLedger ledger) => ledger.Shards.Select(shard => shard.Read(
        state => new CopiedHead(shard.Key, state.Height, state.HeadTimestamp, state.Signers)
        {
            Sleeping = OpenReplicas.MayClose(ledger.Router.Info) && state.Height > 0 ? SleepingHead.Of(shard.Key.Ledger, state) : null,
        }));

    /// <seealso href="docs/operate/runbooks.md#a-read-replica-cannot-keep-up"/>
    [LoggerMessage(
        EventId = 2404, Level = LogLevel.Warning,
        Message = "The heads of some copies were not stored, which the next start makes up for: {Reason}")]
    private static partial void LogHeadsNotStored(ILogger log, string reason);
}

/// <summary>The newest block that a read replica has of a shard.</summary>
/// <param name="Height">The height of the newest block; 0 if there is none.</param>
/// <param name="Timestamp">That block's time.</param>
/// <param name="Signers">The history of the shard's signing keys, as its chain records them.</param>
public sealed record CopiedHead(ShardKey Shard, ulong Height, Timestamp Timestamp, SignerHistory Signers)
{
    /// <summary>
    /// The record that the ledger would store on falling asleep. Besides the newest block, it has the time of the ledger's next timed work,
    /// such as an expiry. Null if the shard has no block, or its ledger never sleeps.
    /// </summary>
    public SleepingHead? Sleeping { get; init; }
}
