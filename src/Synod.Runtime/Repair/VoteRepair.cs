using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// Finds the damaged, missing and outdated votes of a process's own acceptors, and writes them anew from the others
/// (docs/operate/repair.md).
/// </summary>
/// <remarks>
/// One loop works in short rounds. Each repairs the damage that reads have met, and takes some steps of <see cref="GapRepair"/> or
/// of <see cref="Scrub"/>. The pause after a round keeps the reading below <see cref="BytesPerSecond"/>.
/// </remarks>
/// <param name="led">Returns the shards that the process leads.</param>
/// <param name="log">Logs the findings.</param>
public sealed partial class VoteRepair(MendingPorts ports, Func<IEnumerable<Shard>> led, ILogger log)
{
    /// <summary>The most bytes that are read in a second, of all acceptors together.</summary>
    public const int BytesPerSecond = 20_000_000;

    /// <summary>Each record counts as this many bytes beside its own, so that small blocks do not fill the processor.</summary>
    public const int RecordCost = 4096;

    /// <summary>A byte that is compared with other acceptors counts this many times, since it is hashed too.</summary>
    public const int ComparedCost = 2;

    // Their writes share one flush, and their blocks are in memory together.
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
    private readonly RoundFailures _defects = new(log);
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

    /// <summary>Why an acceptor may lack votes, in sentences; empty if none does, and null if there is nothing to compare.</summary>
    public IReadOnlyList<string>? MissingVotes => ports switch
    {
        _ when _erasures?.Unfinished is { } erasures => [.. ports.Store!.Plan.Acceptors.Count == 1 ? [] : _gaps!.Missing, erasures],
        { Store.Plan.Acceptors.Count: 1 } => null,
        { Machine.Defect: { } defect } => [defect.Text],
        { Machine: not null } => WhyNotWhole is { } why ? [why.Message] : [],
        _ => _gaps?.Missing,
    };

    /// <summary>The damage that needs an operator, with advice.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary><see cref="Warnings"/>, and the failures of the repair and of the weekly check themselves.</summary>
    public IReadOnlyList<Trouble> Troubles => [.. Trouble.Of(BackgroundWork.Mending, _warnings), .. _failures, .. _defects.Troubles];

    /// <summary>The acceptors that still answer and that damage has made useless, each with its warning.</summary>
    public IReadOnlyDictionary<int, string> Lost => _lost;

    /// <inheritdoc cref="ClusterNode.WhyNotWhole"/>
    public UnavailableException? WhyNotWhole => ports.Machine?.WhyNotWhole;

    /// <summary>The acceptors of the current round.</summary>
    internal IReadOnlyList<RepairedAcceptor> Acceptors { get; private set; } = [];

    /// <summary>The heights of the current round.</summary>
    internal IReadOnlyDictionary<ShardKey, ulong> Decided { get; private set; } = new Dictionary<ShardKey, ulong>();

    internal IEnumerable<RepairedAcceptor> Own => Acceptors.Where(acceptor => acceptor is { IsOwn: true, Votes: not null });

    private Scrub Scrub => field ??= new Scrub(this, ports, led);

    /// <summary>Makes rounds until it is stopped, and then writes the notes. The stores must stay open until it has ended.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        if (ports is { Machine: null, Store: StoreAcceptors { KeepsAlarms: true } store })
        {
            _gaps ??= new GapRepair(store, led, MendSlotAsync, ports.Entropy, ports.Time);
            _erasures ??= new ErasureRepair(store, ports.Entropy, ports.Time);
        }

        using var meter = new Meter(ShardTracing.Name);
        meter.CreateObservableGauge(
            "synod.repair.pending", () => MissingVotes is [_, ..] ? 1.0 : 0, "1", "1 while an acceptor may lack votes, else 0.");
        await Scrub.StartAsync();
        try
        {
            for (var (pause, written) = (IdlePause, ports.Time.GetTimestamp()); ;)
            {
                // Read before the pause: after it, the votes that were on their way to the slowest acceptor have arrived.
                Decided = ports.Machine?.Decided ?? await ReadHeightsAsync(stop);
                await Task.Delay(pause, ports.Time, stop);
                var cost = await RoundAsync(stop);

                // Rounded up, since a delay drops the parts of a millisecond.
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

    private Shard? FindDirectory() => led().FirstOrDefault(shard => shard.Key == ShardKey.Directory && shard.IsRecovered);

    private async Task<IReadOnlyDictionary<ShardKey, ulong>> ReadHeightsAsync(CancellationToken stop)
    {
        var heights = HeightsOfLed();
        if (!LedgersSleep)
        {
            // Leaders write alarms all the same, and no poll reports the damage that they meet.
            foreach (var damage in Own.SelectMany(own => own.Votes!.Alarms?.TakeDamage() ?? []))
            {
                LogAlarmDamaged(log, damage);
            }

            return heights;
        }

        await Scrub.AddSleepingAsync(heights, stop);
        return heights;
    }

    // The directory's leader also repairs the key log, which has no leader.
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
        (_set, Acceptors) = (ports.Store?.Plan.Set ?? 0, ports.Acceptors());
        if (!Own.Any())
        {
            return 0;
        }

        Scrub.BeginChecks(isUrgent: await MendMetDamageAsync(stop));
        await RetryAsync(stop);
        var cost = _gaps is null ? 0 : await _gaps.RoundAsync(stop);
        if (_erasures is not null && await _erasures.RoundAsync(FindDirectory(), stop))
        {
            cost += RecordCost;
        }

        if (cost == 0)
        {
            cost = await Scrub.RoundAsync(searchesGaps: ports.Machine is null && _gaps?.IsAnyAbsent != true, stop);
        }

        // Handles the damage that this round's check found, so that it does not trigger another check.
        await MendMetDamageAsync(stop);
        if (cost == 0)
        {
            await DestroyRemainsAsync(stop);
        }

        Report(isIdle: cost == 0);
        return cost;
    }

    /// <returns>True if a read has met damage that was not known.</returns>
    private async Task<bool> MendMetDamageAsync(CancellationToken stop)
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
        // Damage that the search for gaps has met starts a check, as that of any other read does.
        Scrub.BeginChecks(isUrgent: await MendMetDamageAsync(stop));
        if (Own.FirstOrDefault(own => own.Number == acceptor) is { } found)
        {
            await MendAsync(found, [(shard, slot)], areDecided: true, stop);
        }
    }

    /// <returns>True if all these slots are sound now.</returns>
    internal async Task<bool> MendAsync(
        RepairedAcceptor own, IEnumerable<(ShardKey Shard, Slot Slot)> places, bool areDecided, CancellationToken stop)
    {
        var mender = new SlotRepair(
            Acceptors, own, token => ports.Store?.HasDecidedAllAsync(_set, token) ?? new(true), ports.Entropy, ports.Time);
        var findings = FindingsOf(own);
        var areSound = true;
        foreach (var some in places.Chunk(SlotsAtOnce))
        {
            var tries = await Task.WhenAll(some.Select(place => TryMendAsync(mender, place.Shard, place.Slot, areDecided, stop)));

            // The repair's own reads have found damage too. It is noted before the outcomes, so that a repaired record is not counted
            // again.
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
        SlotRepair mender, ShardKey shard, Slot slot, bool isDecided, CancellationToken stop)
    {
        try
        {
            return (await mender.MendAsync(shard, slot, isDecided || slot.Number <= Decided.GetValueOrDefault(shard), stop), null);
        }
        catch (StoreException e)
        {
            return (RepairOutcome.Postponed, e is CorruptRecordException { Record: not null } ? e.Message : null);
        }
    }

    // A replaced value may have metadata that was erased while its record was damaged, or its acceptor away.
    private async Task DestroyRemainsAsync(CancellationToken stop)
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
                (FindingsOf(own).HasRemains, FindingsOf(own).Undestroyed) = (false, null);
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
        if (ports.Machine?.Defect is var (text, cause))
        {
            _defects.Report(this, new Trouble(BackgroundWork.Mending, text), cause);
        }

        var before = _failures;
        _failures =
        [
            .. Trouble.Of(BackgroundWork.Mending, Own.Select(own => FindingsOf(own).Undestroyed?.Why)),
            .. Trouble.Of(BackgroundWork.Mending, ports.Machine?.Failures ?? [_gaps?.Trouble]),
            .. Scrub.Troubles,
        ];

        // A text may have a count that changes with each round, so a work is logged only when its failure begins.
        foreach (var trouble in _failures.Where(trouble => !before.Any(known => known.Work == trouble.Work)))
        {
            LogFailure(log, trouble.Text, trouble.Work);
        }
    }

    private long CountCopied(RepairedAcceptor own) => ports.Machine?.Fetched ?? _gaps?.CountFilled(own.Number) ?? 0;

    private void Report(bool isIdle)
    {
        var isDone = _gaps is null || MissingVotes is not [_, ..];
        _summaries = [.. Own.Select(own => FindingsOf(own).Summary(CountCopied(own), isDone)).OfType<string>()];
        _warnings = [.. Own.Select(own => FindingsOf(own).Warning(isAlone: Acceptors.Count == 1)).OfType<string>()];
        _lost = Own.Where(own => Acceptors.Count > 1 && FindingsOf(own).IsLost)
            .ToDictionary(own => own.Number, own => FindingsOf(own).Warning(isAlone: false)!);
        if (isIdle)
        {
            // The counts are logged when they are final.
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
