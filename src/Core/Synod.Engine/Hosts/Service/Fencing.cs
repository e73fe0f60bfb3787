using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>
/// Stops a service that has been replaced by a promoted read replica, so that the two do not both accept writes (docs/operate/timelines.md,
/// "Fencing"). Read replicas register their addresses in the ledgers, and this class polls those addresses. If one returns a key change
/// that is signed with this store's current key, this store has a successor. The process is then fenced: it refuses all requests, and saves
/// the key change so that later starts are fenced too.
/// </summary>
/// <remarks>
/// A round takes the addresses from this process's memory, and needs other processes only to confirm a suspected replacement. So a silo can
/// poll before it joins its cluster. A read replica registers in every ledger, so the ledgers that this process has open are enough to find
/// all replicas. If idle ledgers sleep, only the oldest ledger is sure to list all replicas.
/// </remarks>
/// <param name="origin">The prefix of the store's origins (the names of the shards' logs in their checkpoints).</param>
/// <param name="probe">Asks the read replicas.</param>
/// <param name="led">The shards that this process leads now.</param>
/// <param name="followed">The shards that this process follows as a standby.</param>
/// <param name="reachAsync">Returns the service, as soon as this process can call the store's ledgers.</param>
/// <param name="log">Gets the warnings, and the reason for the fence.</param>
internal sealed partial class Fencing(
    string origin, IReplicaProbe probe, Func<IEnumerable<Shard>> led, Func<IEnumerable<ShardStandby>> followed,
    Func<CancellationToken, Task<LedgerService>> reachAsync, ILogger log)
{
    /// <summary>
    /// The name of the configuration entry that records that a promoted read replica has replaced this store. Its value is the signed key
    /// change that proves this. Later starts find the entry, and refuse to serve without asking any read replica.
    /// </summary>
    public const string SettingName = "replaced";

    private const string WayOut = "To keep using this store, begin a new timeline. For a data directory, run 'synod promote --data DIR "
        + "--after-loss'. For tables and nodes, run 'synod backup' and 'synod restore --replace --after-loss'.";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    // How often the loop checks for a reason to poll before Period is over: a new read replica, another process's record that the store was
    // replaced, or a failed round.
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private readonly string _ledgerListOrigin = new ShardOrigin(origin, ShardKey.Directory).ToString();
    private readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly BackgroundFailures _failures = new(log);
    private volatile string? _fence;
    private volatile ReplicaReport[] _replicaReports = [];
    private volatile string[] _warnings = [];

    // The addresses of the read replicas that this process's ledgers listed at the last round.
    private string[] _knownAddresses = [];

    /// <summary>True if this process has the option that lets ledgers sleep.</summary>
    public bool LedgersMaySleep { get; init; }

    /// <summary>
    /// Keeps a copy of the oldest ledger's list of read replicas outside that ledger, for use while the ledger is damaged. Null for a store
    /// that has no table for sleeping ledgers, where the copy is kept.
    /// </summary>
    public FencingNotes? Notes { get; init; }

    /// <summary>
    /// Completes after the first successful poll of the read replicas. That poll either finds that this process may accept commands, or
    /// that it was replaced and must refuse them.
    /// </summary>
    public Task Asked => _asked.Task;

    /// <summary>
    /// The error about a damaged ledger that has the list of read replicas; null if there is none. <see cref="Asked"/> does not complete
    /// until that ledger is repaired.
    /// </summary>
    public UnavailableException? Blocked { get; private set; }

    /// <summary>Why this process must not serve; null if it may.</summary>
    public UnavailableException? Fence => _fence is { } why ? new UnavailableException(UnavailableReason.Fenced, why) : null;

    /// <summary>The read replicas' responses in the last round. A response that came from this service itself is left out.</summary>
    public IReadOnlyList<ReplicaReport> ReplicaReports => _replicaReports;

    /// <summary>The health warnings of fencing: the reason for a fence, the warnings of the last round, and a failure to poll.</summary>
    public IEnumerable<Trouble> Troubles => [.. Trouble.Of(BackgroundWork.Fencing, _warnings.Prepend(_fence)), .. _failures.Troubles];

    /// <inheritdoc cref="IServiceHealth.Role"/>
    public ServiceRole? Role => ServiceRole.Of(isReplica: false, Held.Select(chain => chain.Observe(ChainSummary.Of)));

    private IEnumerable<ShardChain> Held => led().Select(shard => shard.Chain).Concat(followed().Select(follower => follower.Chain));

    // The chains that this process has loaded completely. A chain that is still recovering, awaits repair or ran out of memory may lack its
    // newest configuration entries.
    private IEnumerable<ShardChain> FullyLoadedChains => led()
        .Where(shard => !shard.AwaitsRepair && shard is not { IsRecovered: false, Unavailable.Reason: UnavailableReason.Starting })
        .Where(shard => !shard.IsOutOfMemory)
        .Select(shard => shard.Chain)
        .Concat(followed().Where(standby => standby.HasReadOnce && !standby.AwaitsRepair).Select(standby => standby.Chain))
        .Where(chain => !chain.IsOutOfMemory);

    /// <summary>Polls the read replicas every ten seconds. It ends, without an exception, when the process is fenced or stopped.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken stop)
    {
        long? last = Asked.IsCompleted ? time.GetTimestamp() : null;
        try
        {
            while (_fence is null)
            {
                if (last is null || time.GetElapsedTime(last.Value) >= Period || NeedsEarlyRound())
                {
                    last = await TryAskAsync(stop) ? time.GetTimestamp() : null;
                }

                await SharedTimer.NextAsync(_fence is null ? Tick : TimeSpan.Zero, time, stop);
            }
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The process ends.
        }
    }

    /// <summary>
    /// Polls the read replicas once, and makes this process refuse all requests if one proves that the store was replaced. A replica that
    /// does not respond counts as not promoted.
    /// </summary>
    /// <exception cref="UnavailableException">A shard that the round needs does not answer.</exception>
    public async Task AskAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunRoundAsync(cancellationToken);
            _failures.Clear(this);
        }
        catch (NoQuorumException e)
        {
            throw new UnavailableException(UnavailableReason.NoQuorum, e.Message, e);
        }
    }

    private async Task RunRoundAsync(CancellationToken cancellationToken)
    {
        // Read the fully loaded chains first, and all chains second. In the other order, a shard could finish its recovery between the two
        // reads. It would count as fully loaded, although its settings were read too early.
        var whole = ReadLedgers(FullyLoadedChains);
        var ledgers = ReadLedgers(Held);
        Setting[] settings = [.. ledgers.SelectMany(ledger => ledger.Settings.Values)];
        _knownAddresses = AddressesIn(settings);
        var copyFailure = await CopyListAsync(cancellationToken);
        var (ofOldest, whyUnknown) = await ReadOldestAsync(whole, cancellationToken);
        settings = [.. settings, .. ofOldest];
        if (settings.Any(IsFenceOfThisTimeline)
            || (!Asked.IsCompleted && Notes is not null && IsOfThisTimeline(await Notes.ReadFenceAsync(cancellationToken))))
        {
            SetFence("This store was replaced: its ledgers have saved a signed key change from a promoted read replica.");
            return;
        }

        var answers = await Task.WhenAll(AddressesIn(settings).Select(address => probe.AskAsync(address, cancellationToken)));
        if (answers.Any(answer => answer.KeyChanges is { Length: > 0 }))
        {
            await JudgeAsync(answers, cancellationToken);
        }

        Blocked = whyUnknown is null || Asked.IsCompleted ? null : new UnavailableException(UnavailableReason.Stopped, whyUnknown);
        if (Blocked is { } blocked)
        {
            throw blocked;
        }

        Report(answers, ledgers, [copyFailure, whyUnknown]);
        _asked.TrySetResult();
    }

    // Saves a copy of the list of read replicas if this process leads the oldest ledger. A failure is returned as a warning and not thrown,
    // because the round must still poll the replicas.
    private async Task<string?> CopyListAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (Notes is not null && FindLeaderOfOldest() is { } leader)
            {
                await Notes.CopyListAsync(leader, cancellationToken);
            }

            return null;
        }
        catch (NoQuorumException e)
        {
            return "The copy of the list of read replicas cannot be saved now. " + e.Message;
        }
    }

    private async Task<bool> TryAskAsync(CancellationToken stop)
    {
        try
        {
            await AskAsync(stop);
            return true;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            // Catch every exception: without this loop, nothing would stop the process after a read replica has replaced it.
            var text = "This process cannot check now whether a read replica has taken its place: " + e.Message;
            _failures.Report(this, new Trouble(BackgroundWork.Fencing, text), e);
            _warnings = [];
            return false;
        }
    }

    private async Task JudgeAsync(ReplicaReport[] answers, CancellationToken cancellationToken)
    {
        var held = ChainSummary.KeyOfLedgerList(Held.Select(chain => chain.Observe(ChainSummary.Of)));
        if (held is not null && answers.All(answer => FindKeyChange(answer, held) is null))
        {
            return;
        }

        // Before concluding that this service was replaced, confirm its current signing key by a strong read. This service may have changed
        // its key itself, and the read replica may have copied that change before this process has read it.
        var service = await reachAsync(cancellationToken);
        var key = await service.ConfirmKeyAsync(cancellationToken);
        if (answers.FirstOrDefault(answer => FindKeyChange(answer, key) is not null) is { } successor)
        {
            SetFence(Explain(successor, key));
            if (!await TrySaveFenceAsync(service, FindKeyChange(successor, key)!.ToString(), cancellationToken))
            {
                LogFenceNotSaved(log);
            }
        }
    }

    private async Task<bool> TrySaveFenceAsync(LedgerService service, string change, CancellationToken cancellationToken)
    {
        try
        {
            var inLedgers = service.SetInEachLedgerAsync(SettingName, change, cancellationToken);
            await Task.WhenAll(inLedgers, Notes?.SaveFenceAsync(change, cancellationToken) ?? Task.CompletedTask);
            return await inLedgers;
        }
        catch (Exception e) when (e is UnavailableException or NoQuorumException)
        {
            return false;
        }
    }

    private void SetFence(string reason)
    {
        _fence = $"{reason} {WayOut}";
        LogFenced(log, _fence);
        _asked.TrySetResult();
    }

    private string Explain(ReplicaReport successor, VerifierKey key) => successor.Role switch
    {
        { IsReplica: true } role when role.Origin == origin =>
            $"The read replica {successor.Address} has a change of the signing key {key.KeyId:x8} that this store lacks: this store is "
            + "older than the read replica's copy, as after a restore. If no other service runs, stop the read replica, and run there "
            + "'synod promote --data DIR --after-loss', with --key and the newer key, or with --lost.",
        { IsReplica: true } role =>
            $"The read replica {successor.Address} follows {role.Origin}, which has replaced this store. Use that service.",
        _ => $"The read replica {successor.Address} was promoted, and has replaced the signing key {key.KeyId:x8} of this store. "
            + "Use that service: whatever this one signed from now on would be refused.",
    };

    // Publishes the read replicas' responses, and the round's warnings. A response with this service's own log name and key is left out: if
    // this service is a promoted read replica, its own address is still registered, and so it polls itself.
    private void Report(ReplicaReport[] answers, ChainSummary[] ledgers, string?[] failures)
    {
        var own = answers.Any(answer => answer.Role is { IsReplica: false }) ? Role : null;
        _replicaReports =
            [.. answers.Where(one => one.Role is not { IsReplica: false } role || (role.Origin, role.Key) != (origin, own?.Key))];
        Warn([
            .. _replicaReports.Where(one => one.Role is { IsReplica: false } && _fence is null).Select(one =>
                $"The read replica {one.Address} says that it is a service now, {one.Role!.Origin} with the key {one.Role.Key}. "
                + "If it was promoted in this one's place, stop this one: both take writes."),
            .. ledgers.Where(ledger => KnownReplica.In(ledger.Settings.Values).Count() >= KnownReplica.MostOfLedger).Take(1)
                .Select(full => $"The ledger {full.Shard.Ledger} has reached the limit of {KnownReplica.MostOfLedger} known read "
                    + "replicas. A new one is recorded only after another was silent for a month, and cannot fence this service until "
                    + "then."),
            .. failures.OfType<string>(),
        ]);
    }

    private void Warn(string[] warnings)
    {
        foreach (var warning in warnings.Except(_warnings))
        {
            LogWarning(log, warning);
        }

        _warnings = warnings;
    }

    private bool NeedsEarlyRound() => ReadLedgers(Held).SelectMany(ledger => ledger.Settings.Values).ToArray() is var settings
        && (settings.Any(IsFenceOfThisTimeline) || !AddressesIn(settings).SequenceEqual(_knownAddresses)
            || (Notes is not null && FindLeaderOfOldest() is { } leader && Notes.IsDue(leader)));

    // Summarizes shard 0 of each ledger, which has the configuration entries. Consortium ledgers are left out, because their entries are
    // shared with the other members.
    private static ChainSummary[] ReadLedgers(IEnumerable<ShardChain> chains) =>
    [
        .. chains.Select(chain => chain.Observe(ChainSummary.Of))
            .Where(chain => chain is { Shard.Number: 0, Signers.Members: null } && chain.Shard != ShardKey.Directory),
    ];

    private LedgerInfo? FindOldestLedger() => Held.Select(chain => chain.Observe(state => LedgerCensus.OpenByAge(state).FirstOrDefault()))
        .FirstOrDefault(ledger => ledger is not null);

    private Shard? FindLeaderOfOldest() =>
        FindOldestLedger() is { } oldest ? led().FirstOrDefault(shard => shard.Key == new ShardKey(oldest.Name, 0)) : null;

    // Reads the configuration entries of the oldest ledger, which lists all read replicas. Returns no entries in two cases: this process
    // already has that ledger open, or ledgers do not sleep (every ledger then lists the same replicas). WhyUnknown is set if the list of
    // replicas is needed but damaged.
    private async Task<(IReadOnlyList<Setting> Settings, string? WhyUnknown)> ReadOldestAsync(
        ChainSummary[] held, CancellationToken cancellationToken)
    {
        if (FindOldestLedger() is not { } oldest || Array.Exists(held, ledger => ledger.Shard.Ledger == oldest.Name))
        {
            return ([], null);
        }

        var isNeeded = held.Length == 0 || LedgersMaySleep;
        try
        {
            // If the store supports sleep, another process may have that option.
            if (isNeeded || Notes is not null)
            {
                var service = await reachAsync(cancellationToken);
                return (await service.ReadSettingsAsync(oldest, cancellationToken), null);
            }

            return ([], null);
        }
        catch (UnavailableException e) when (e.Reason == UnavailableReason.Deleted)
        {
            return ([], null);
        }
        catch (UnavailableException e) when (e.Reason == UnavailableReason.Stopped)
        {
            var others = held.SelectMany(ledger => ledger.Settings.Values);
            if (Notes is not null && await Notes.ExtendListAsync(oldest.Name, others, cancellationToken) is { } copy)
            {
                return (copy, null);
            }

            var why = $"The ledger '{oldest.Name}' has the list of read replicas, and has stopped. The store has no current copy of the "
                + $"list, so a promoted replica may go unnoticed, and no process starts until the repair. {e.Message}";
            return ([], isNeeded || Notes is null || await Notes.HaveLedgersSleptAsync(cancellationToken) ? why : null);
        }
    }

    private bool IsFenceOfThisTimeline(Setting setting) => setting.Name == SettingName && IsOfThisTimeline(setting.Value);

    private bool IsOfThisTimeline(string? change) => change?.StartsWith(_ledgerListOrigin + "\n", StringComparison.Ordinal) == true;

    private static string[] AddressesIn(IEnumerable<Setting> settings) =>
    [
        // All ledgers have the same few registrations, so remove the duplicates before parsing.
        .. KnownReplica.In(settings.DistinctBy(setting => (setting.Name, setting.Value)))
            .Select(known => known.Replica.Address).Distinct().Order(StringComparer.Ordinal),
    ];

    // Finds a key change in the response that is signed with the given key. The signature ensures that no read replica can stop the service
    // without having that key.
    private static SignedNote? FindKeyChange(ReplicaReport answer, VerifierKey key) =>
        TrustedKeys.FindChange(key, answer.KeyChanges ?? "");

    /// <summary>Another store has replaced this one.</summary>
    /// <seealso href="docs/operate/runbooks.md#another-process-has-taken-over"/>
    [LoggerMessage(EventId = 2620, Level = LogLevel.Error, Message = "{Reason}")]
    private static partial void LogFenced(ILogger log, string reason);

    /// <seealso href="docs/operate/runbooks.md#another-process-has-taken-over"/>
    [LoggerMessage(
        EventId = 2621, Level = LogLevel.Warning,
        Message = "Not every ledger has saved that this store was replaced. After a restart it may serve again if no read replica is "
            + "reachable.")]
    private static partial void LogFenceNotSaved(ILogger log);

    /// <summary>Another service claims to have replaced this one, or the list of read replicas has a problem.</summary>
    /// <seealso href="docs/operate/timelines.md#fencing"/>
    [LoggerMessage(EventId = 2622, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWarning(ILogger log, string warning);
}

/// <summary>A query for a shard's current verifier key, which is read after leadership is confirmed.</summary>
[WireName("confirm-key")]
internal sealed record ConfirmKey : ShardOperation<string>
{
    internal override async ValueTask<string> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var signer = shard.Read(state => state.Signers.Newest!);
        return VerifierKey.For(signer.Origin, signer.Key).ToString();
    }
}
