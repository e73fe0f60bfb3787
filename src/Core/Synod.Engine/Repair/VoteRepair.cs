using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>
/// Finds damaged, missing and outdated votes in the acceptors that this process is responsible for, and rewrites them from the other
/// acceptors (docs/operate/repair.md). Without it, such faults would accumulate until a block had no intact replica left.
/// </summary>
/// <remarks>
/// One background loop works in short rounds. Each round repairs the damage that ordinary reads have found, and then takes some steps of
/// <see cref="GapRepair"/> or of <see cref="Scrub"/>. The pause after a round keeps the read rate below <see cref="BytesPerSecond"/>.
/// </remarks>
/// <param name="led">Returns the shards that the process leads.</param>
/// <param name="log">Logs the findings.</param>
public sealed partial class VoteRepair(RepairPorts ports, Func<IEnumerable<Shard>> led, ILogger log)
{
    /// <summary>The limit on the read rate of repair, in bytes per second, over all acceptors together.</summary>
    public const int BytesPerSecond = 20_000_000;

    /// <summary>
    /// For throttling, each record costs this many bytes in addition to its size, so that many small blocks do not use up the CPU.
    /// </summary>
    public const int RecordCost = 4096;

    /// <summary>For throttling, a byte that is compared with other acceptors costs this many bytes, since it must also be hashed.</summary>
    public const int ComparedCost = 2;

    // Slots are repaired in batches so that they share one disk flush. The batch is limited because all its blocks are in memory at once.
    internal const int SlotsAtOnce = 16;

    private static readonly TimeSpan IdlePause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan NotesPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DestroyPause = TimeSpan.FromMinutes(1);

    // Used by the loop only.
    private readonly SortedDictionary<int, AcceptorFindings> _findings = [];
    private int _set;
    private string[] _finalSummaries = [];
    private string[] _logged = [];
    private long _retried;

    // Written by the loop, read by any thread.
    private readonly BackgroundFailures _defects = new(log);
    private volatile GapRepair? _gaps;
    private volatile ErasureRepair? _erasures;
    private volatile string[] _summaries = [];
    private volatile string[] _warnings = [];
    private volatile Trouble[] _failures = [];
    private volatile Dictionary<int, string> _lost = [];

    /// <summary>True if the process lets idle ledgers sleep. Set it before the loop runs.</summary>
    public bool LedgersSleep { get; set; }

    /// <summary>A line for each acceptor with findings: <c>acceptor 2: 6,469 votes missing, 10 damaged, mended</c>.</summary>
    public IReadOnlyList<string> Summaries => _summaries;

    /// <summary>
    /// Status messages on why an acceptor may lack votes. It is empty if none does, and null if the question does not apply, as with a
    /// single acceptor.
    /// </summary>
    public IReadOnlyList<string>? MissingVotes => _erasures?.Unfinished is { } erasures ? [.. Gaps ?? [], erasures] : Gaps;

    /// <summary>The damage that needs an operator, with advice.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>
    /// All health warnings of repair: the <see cref="Warnings"/> about damage, and any failure of the repair itself or of the weekly
    /// verification of stored votes.
    /// </summary>
    public IReadOnlyList<Trouble> Troubles => [.. Trouble.Of(BackgroundWork.Mending, _warnings), .. _failures, .. _defects.Troubles];

    /// <summary>The acceptors that still answer but are too damaged to vote, by acceptor number, each with its warning.</summary>
    public IReadOnlyDictionary<int, string> Lost => _lost;

    /// <inheritdoc cref="ClusterNode.WhyNotWhole"/>
    public UnavailableException? WhyNotWhole => ports.Node?.WhyNotWhole;

    /// <summary>The store's acceptors, as read at the start of the current round of repair.</summary>
    internal IReadOnlyList<RepairedAcceptor> Acceptors { get; private set; } = [];

    /// <summary>For each chain that the current round of repair covers, the last slot that is known to be decided.</summary>
    internal IReadOnlyDictionary<ShardKey, ulong> Decided { get; private set; } = new Dictionary<ShardKey, ulong>();

    internal IEnumerable<RepairedAcceptor> Own => Acceptors.Where(acceptor => acceptor is { IsOwn: true, Votes: not null });

    private IReadOnlyList<string>? Gaps => ports switch
    {
        { Store.Plan.Acceptors.Count: 1 } => null,
        { Node.Defect: { } defect } => [defect.Text],
        { Node: not null } => WhyNotWhole is { } why ? [why.Message] : [],
        _ => _gaps?.Missing,
    };

    private Scrub Scrub => field ??= new Scrub(this, ports, led);

    /// <summary>
    /// Runs the repair loop until it is stopped, and then saves the progress of the weekly verification of votes. The vote stores must stay
    /// open until this has returned.
    /// </summary>
    public async Task RunAsync(CancellationToken stop)
    {
        if (ports is { Node: null, Store: StoreAcceptors { KeepsAlarms: true } store })
        {
            _gaps ??= new GapRepair(store, led, MendSlotAsync, ports.Entropy, ports.Time);
        }

        if (ports.Store is StoreAcceptors { KeepsNotes: true } noted)
        {
            _erasures ??= new ErasureRepair(noted, ports.Entropy, ports.Time);
        }

        using var meter = new Meter(ShardTracing.Name);
        meter.CreateObservableGauge(
            "synod.repair.pending", () => MissingVotes is [_, ..] ? 1.0 : 0, "1", "1 while an acceptor may lack votes, else 0.");
        await Scrub.StartAsync();
        try
        {
            var pause = IdlePause;
            var written = ports.Time.GetTimestamp();
            while (true)
            {
                // Read the heights before the pause. Votes that are still in flight to a slow acceptor arrive meanwhile, and are not
                // mistaken for missing ones.
                Decided = ports.Node?.Decided ?? await ReadHeightsAsync(stop);
                await Task.Delay(pause, ports.Time, stop);
                var cost = await RoundAsync(stop);

                // Round up, since Task.Delay truncates to whole milliseconds.
                pause = cost == 0 ? IdlePause : TimeSpan.FromMilliseconds(1 + (cost * 1000 / BytesPerSecond));
                if (ports.Time.GetElapsedTime(written) >= NotesPause)
                {
                    written = ports.Time.GetTimestamp();
                    await Scrub.TryWriteNotesAsync();
                }

                ReportFailures();
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await Scrub.TryWriteNotesAsync();
        }
    }

    private Shard? FindLedgerList() => led().FirstOrDefault(shard => shard.Key == ShardKey.Directory && shard.IsRecovered);

    private async Task<IReadOnlyDictionary<ShardKey, ulong>> ReadHeightsAsync(CancellationToken stop)
    {
        var heights = HeightsOfLed();
        if (!LedgersSleep)
        {
            // Log damaged alarms, the stored requests to wake a ledger. Leaders write alarms even if ledgers do not sleep, but the poll
            // that normally reports the damaged ones does not run then.
            foreach (var damage in Own.SelectMany(own => own.Votes!.Alarms?.TakeDamage() ?? []))
            {
                LogAlarmDamaged(log, damage);
            }

            return heights;
        }

        await Scrub.AddSleepingAsync(heights, stop);
        return heights;
    }

    // Returns the heights of the shards that this process leads. If it leads the list of ledgers, the result also includes the key log (the
    // chain of API key changes), which has no leader of its own.
    private Dictionary<ShardKey, ulong> HeightsOfLed()
    {
        var heights = led().Where(shard => shard.IsRecovered).ToDictionary(shard => shard.Key, shard => shard.Read(state => state.Height));
        if (ports.Store is StoreAcceptors { KeyLogEnd: > 0 and var end } && heights.ContainsKey(ShardKey.Directory))
        {
            heights[ReplicatedValue.KeyLog] = end;
        }

        return heights;
    }

    /// <returns>The cost of the round, in bytes; 0 if there was nothing to do.</returns>
    private async Task<long> RoundAsync(CancellationToken stop)
    {
        var set = ports.Store?.Plan.Set ?? 0;
        Acceptors = ports.Acceptors();
        _set = set;
        if (!Own.Any())
        {
            // A node without a working acceptor may still lead the list of ledgers.
            return Acceptors.Count == 0 ? 0 : await CompleteErasuresAsync(stop);
        }

        Scrub.BeginChecks(isUrgent: await RepairReportedDamageAsync(stop));
        await RetryAsync(stop);
        var cost = _gaps is null ? 0 : await _gaps.RoundAsync(stop);
        cost += await CompleteErasuresAsync(stop);
        if (cost == 0)
        {
            cost = await Scrub.RoundAsync(searchesGaps: ports.Node is null && _gaps?.IsAnyAbsent != true, stop);
        }

        // Repair now the damage that this round's scrub (verification of stored votes) has found. The next round would take it for new
        // damage, and start another scrub.
        await RepairReportedDamageAsync(stop);
        if (cost == 0)
        {
            await DestroyReplacedValuesAsync(stop);
        }

        Report(isIdle: cost == 0);
        return cost;
    }

    /// <returns>A cost in bytes that is above 0 if more work can follow at once.</returns>
    private async Task<long> CompleteErasuresAsync(CancellationToken stop) =>
        _erasures is not null && await _erasures.RoundAsync(FindLedgerList(), stop) ? RecordCost : 0;

    /// <returns>True if a read has found damage that was not known before.</returns>
    private async Task<bool> RepairReportedDamageAsync(CancellationToken stop)
    {
        var isAnyNew = false;
        foreach (var own in Own)
        {
            var found = FindingsOf(own).AddDamaged(own.Votes!.TakeDamaged());
            isAnyNew |= found.Length > 0;
            await MendAsync(own, found, areDecided: false, stop);
        }

        return isAnyNew;
    }

    private async Task RetryAsync(CancellationToken stop)
    {
        if (ports.Time.GetElapsedTime(_retried) >= IdlePause)
        {
            _retried = ports.Time.GetTimestamp();
            foreach (var own in Own)
            {
                await MendAsync(own, FindingsOf(own).NextRetries(SlotsAtOnce), areDecided: false, stop);
            }
        }
    }

    private async Task MendSlotAsync(int acceptor, ShardKey shard, Slot slot, CancellationToken stop)
    {
        // If GapRepair's reads have found damage, start the weekly verification of all votes early, as for damage that any other read
        // finds.
        Scrub.BeginChecks(isUrgent: await RepairReportedDamageAsync(stop));
        if (Own.FirstOrDefault(own => own.Number == acceptor) is { } found)
        {
            await MendAsync(found, [(shard, slot)], areDecided: true, stop);
        }
    }

    /// <summary>Repairs some slots of one acceptor, and records the outcomes in its findings.</summary>
    /// <returns>True if all these slots are intact now.</returns>
    internal async Task<bool> MendAsync(
        RepairedAcceptor own, IEnumerable<(ShardKey Shard, Slot Slot)> places, bool areDecided, CancellationToken stop)
    {
        var repair = new SlotRepair(
            Acceptors, own, token => ports.Store?.HasDecidedAllAsync(_set, token) ?? new(true), ports.Entropy, ports.Time);
        var findings = FindingsOf(own);
        var areSound = true;
        foreach (var some in places.Chunk(SlotsAtOnce))
        {
            var tries = await Task.WhenAll(some.Select(place => TryMendAsync(repair, place.Shard, place.Slot, areDecided, stop)));

            // The repair's own reads report the damaged records too. Register them before the outcomes, so that a record that was just
            // repaired is not counted as damaged again.
            findings.AddDamaged(own.Votes!.TakeDamaged());
            foreach (var ((shard, slot), (outcome, loss)) in some.Zip(tries))
            {
                findings.Loss ??= loss;
                areSound &= outcome is not (RepairOutcome.Open or RepairOutcome.Postponed);
                if (findings.Add(shard, slot, outcome))
                {
                    led().FirstOrDefault(one => one.Key == shard)?.ForgetDamage(slot.Number);
                }
            }
        }

        return areSound;
    }

    private async Task<(RepairOutcome Outcome, string? Loss)> TryMendAsync(
        SlotRepair repair, ShardKey shard, Slot slot, bool isDecided, CancellationToken stop)
    {
        try
        {
            return (await repair.MendAsync(shard, slot, isDecided || slot.Number <= Decided.GetValueOrDefault(shard), stop), null);
        }
        catch (StoreException e)
        {
            return (RepairOutcome.Postponed, e is CorruptRecordException { Record: not null } ? e.Message : null);
        }
    }

    // Physically destroys the values that repair has overwritten. They may contain metadata that was erased elsewhere while the record was
    // damaged or the acceptor was down.
    private async Task DestroyReplacedValuesAsync(CancellationToken stop)
    {
        foreach (var own in Own.Where(own => FindingsOf(own).HasRemains))
        {
            if (FindingsOf(own).Undestroyed is var (_, since) && ports.Time.GetElapsedTime(since) < DestroyPause)
            {
                continue;
            }

            try
            {
                await own.Votes!.DestroyReplacedAsync(stop);
                FindingsOf(own).HasRemains = false;
                FindingsOf(own).Undestroyed = null;
            }
            catch (StoreException e)
            {
                FindingsOf(own).Undestroyed = (
                    $"Acceptor {own.Number} cannot delete replaced values. {e.Message}", ports.Time.GetTimestamp());
            }
        }
    }

    internal AcceptorFindings FindingsOf(RepairedAcceptor own) =>
        _findings.TryGetValue(own.Number, out var findings) ? findings : _findings[own.Number] = new AcceptorFindings(own.Number);

    private void ReportFailures()
    {
        if (ports.Node?.Defect is var (text, cause))
        {
            _defects.Report(this, new Trouble(BackgroundWork.Mending, text), cause);
        }

        var before = _failures;
        _failures =
        [
            .. Trouble.Of(BackgroundWork.Mending, Own.Select(own => FindingsOf(own).Undestroyed?.Why)),
            .. Trouble.Of(BackgroundWork.Mending, ports.Node?.Failures ?? [_gaps?.Warning]),
            .. Scrub.Troubles,
        ];

        // Log a background task's failure only when it begins. Comparing the texts would not work, since they may contain a count that
        // changes with each round.
        foreach (var trouble in _failures.Where(trouble => !before.Any(known => known.Work == trouble.Work)))
        {
            LogFailure(log, trouble.Text, trouble.Work);
        }
    }

    private long CountCopied(RepairedAcceptor own) => ports.Node?.Fetched ?? _gaps?.CountFilled(own.Number) ?? 0;

    private void Report(bool isIdle)
    {
        var isDone = _gaps is null || MissingVotes is not [_, ..];
        _summaries = [.. Own.Select(own => FindingsOf(own).Summary(CountCopied(own), isDone)).OfType<string>()];
        _warnings = [.. Own.Select(own => FindingsOf(own).Warning(isAlone: Acceptors.Count == 1)).OfType<string>()];
        _lost = Own.Where(own => Acceptors.Count > 1 && FindingsOf(own).IsLost)
            .ToDictionary(own => own.Number, own => FindingsOf(own).Warning(isAlone: false)!);
        if (isIdle)
        {
            // Update the logged counts only when repair has finished, so that intermediate counts do not fill the log.
            if (isDone)
            {
                _finalSummaries = _summaries;
            }

            string[] lines = [.. _finalSummaries, .. _warnings];
            foreach (var line in lines.Except(_logged))
            {
                LogFinding(log, line);
            }

            _logged = lines;
        }
    }

    /// <summary>An acceptor has missing or damaged votes. A line that ends with "mended" needs no action.</summary>
    /// <seealso href="docs/operate/repair.md#warnings-that-need-action"/>
    [LoggerMessage(EventId = 2320, Level = LogLevel.Warning, Message = "{Finding}")]
    private static partial void LogFinding(ILogger log, string finding);

    /// <summary>The repair of votes or the scrub fails.</summary>
    /// <seealso href="docs/operate/runbooks.md#the-repair-or-the-scrub-fails"/>
    [LoggerMessage(EventId = 2321, Level = LogLevel.Warning, Message = "{Trouble}")]
    private static partial void LogFailure(ILogger log, string trouble, BackgroundWork Work);

    /// <summary>An alarm is damaged in a store whose ledgers do not sleep now.</summary>
    /// <seealso href="docs/operate/tenants.md#troubleshooting"/>
    [LoggerMessage(EventId = 2322, Level = LogLevel.Warning, Message = "{Finding}")]
    private static partial void LogAlarmDamaged(ILogger log, string finding);
}
