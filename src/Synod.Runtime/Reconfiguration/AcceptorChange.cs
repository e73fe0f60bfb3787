using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>Carries out the changes of a store's acceptors (docs/internals/acceptors.md, "Changing the set").</summary>
/// <remarks>
/// Every step may be repeated, and each stage is written on condition of the one before. So a change may be interrupted anywhere, and
/// several processes may work on it at once.
/// </remarks>
/// <param name="store">The store's acceptors.</param>
/// <param name="listShards">Lists the shards, the directory first. It must list the others no earlier than it is asked for them.</param>
/// <param name="timeout">How long one acceptor may take for one request.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts and pauses.</param>
public sealed partial class AcceptorChange(
    StoreAcceptors store, Func<CancellationToken, IAsyncEnumerable<IMovingChain>> listShards, TimeSpan timeout, IEntropy entropy,
    TimeProvider time)
{
    // The retired acceptors are looked for with every twentieth read of the plan, and whenever it has changed.
    private const int ReadsPerLook = 20;

    // This bounds the ledgers that are woken at once, and the short chains that are copied at once.
    private const int ChainsAtOnce = 16;
    private const int ChainsPerBatch = 256;

    private readonly ReplicatedValue _keyLog = new(ReplicatedValue.KeyLog, store, entropy, time);

    // The shards that the running pass has left out because they need an operator, each with the reason.
    private readonly ConcurrentDictionary<ShardKey, string> _damaged = new();

    // In the change that _change identifies: the last settled slot of each chain, and the last old slot of each shard that is bound.
    private Dictionary<ShardKey, ulong> _settled = [];
    private Dictionary<ShardKey, (ulong Slot, Hash256? Hash)> _bound = [];
    private (int Set, string Next) _change;
    private CopyProgress? _progress;
    private ProgressLog? _lines;
    private ulong _total;
    private (int Revision, long Time)? _looked;
    private bool _mayHaveNote = true;

    /// <summary>Keeps the progress across restarts; null to begin each time at the first slots.</summary>
    internal ICopyNotes? Notes { get; init; }

    /// <summary>Says whether the store may have a key log; null if it cannot.</summary>
    internal IStoreFormat? Format { get; init; }

    /// <summary>The names of the notes beside the alarms that the next set must have.</summary>
    internal IReadOnlyList<string> KeptNotes { get; init; } = [];

    /// <summary>Reads the plan until it is stopped, carries out changes, and looks for retired acceptors. It never throws.</summary>
    /// <param name="isInCharge">True if this process is to carry out changes now.</param>
    /// <param name="log">Gets a warning when a change does not go on.</param>
    /// <param name="stop">Stops at any point.</param>
    public async Task RunAsync(Func<bool> isInCharge, ILogger log, CancellationToken stop)
    {
        var work = Task.CompletedTask;
        var look = Task.CompletedTask;
        var failures = new RoundFailures(log);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                // The plan is read during the work too, which may wait for a shard whose acceptors another process has replaced.
                await SharedTimer.NextAsync(store.NextPollInterval, time, stop);
                await store.RefreshAsync(stop);
                if (work.IsCompleted)
                {
                    work = CarryOutAsync(isInCharge, failures, log, stop);
                }

                if (look.IsCompleted)
                {
                    look = LookForRetiredAsync(log, stop);
                }

                await store.ShareProgressAsync(isInCharge(), stop);
            }
            catch (Exception e)
            {
                // No caller could restart this loop, and a change that stands still does no harm. So it survives every exception.
                if (work.IsCompleted || !RoundFailures.IsOutage(e))
                {
                    NoteTrouble(e, failures, stop);
                }
            }
        }

        await work;
        await look;
    }

    private async Task LookForRetiredAsync(ILogger log, CancellationToken stop)
    {
        if (_looked is var (revision, since) && revision == store.Plan.Revision
            && time.GetElapsedTime(since) < ReadsPerLook * store.PollInterval)
        {
            return;
        }

        _looked = (store.Plan.Revision, time.GetTimestamp());
        try
        {
            var known = store.Unreached;
            await store.LookForRetiredAsync(stop);
            foreach (var line in store.Unreached.Except(known))
            {
                LogRetiredUnreached(log, line);
            }
        }
        catch (Exception e)
        {
            var level = RoundFailures.IsOutage(e) ? LogLevel.Error : LogLevel.Critical;
            LogRetiredNotChecked(log, stop.IsCancellationRequested ? LogLevel.Debug : level, e);
        }
    }

    private async Task CarryOutAsync(Func<bool> isInCharge, RoundFailures failures, ILogger log, CancellationToken stop)
    {
        try
        {
            while (store.Plan is { Stage: not ChangeStage.None } plan && isInCharge() && await AdvanceAsync(plan, log, stop))
            {
                LogStageCompleted(log, plan.Stage);
            }

            if (_mayHaveNote && store.Plan.Stage == ChangeStage.None)
            {
                ForgetChains();
                _change = default;
                _progress = null;
                Notes?.Delete();
                _mayHaveNote = false;
            }

            store.Trouble = null;
            failures.Clear(this);
        }
        catch (Exception e)
        {
            NoteTrouble(e, failures, stop);
        }
    }

    private void ForgetChains()
    {
        _settled = [];
        _bound = [];
        _total = 0;
    }

    private void NoteTrouble(Exception why, RoundFailures failures, CancellationToken stop)
    {
        var isChanging = store.Plan.Stage != ChangeStage.None;
        if (stop.IsCancellationRequested || (!isChanging && RoundFailures.IsOutage(why)))
        {
            store.Trouble = null;
            return;
        }

        var text = $"The {(isChanging ? "change" : "check")} of the acceptors is stalled, and will be retried. {why.Message}";
        failures.Report(this, new Trouble(BackgroundWork.Change, text), why);
        store.Trouble = text;
    }

    // False if another plan was written meanwhile.
    private async Task<bool> AdvanceAsync(AcceptorPlan plan, ILogger log, CancellationToken cancellationToken)
    {
        _mayHaveNote = true;
        if ((plan.Set, AcceptorPlan.NumbersOf(plan.Next)) is var change && change != _change)
        {
            _progress = await CopyProgress.ReadAsync(Notes, store.Store, plan);
            _change = change;
            ForgetChains();
        }

        _lines = new ProgressLog("Copying to the new acceptors", _progress!.Settled, time, log) { MinItems = 1 };
        if (plan.Stage == ChangeStage.Binding)
        {
            await SettleAllAsync(plan, cancellationToken);
        }
        else if (plan.Stage == ChangeStage.Copying)
        {
            // The chains grow meanwhile. Passes go on while they get shorter, so that little is left when the change is binding.
            var before = ulong.MaxValue;
            while (await SettleAllAsync(plan, cancellationToken) is var slots && slots > 0 && slots < before)
            {
                before = slots;
            }

            await RequireNextAsync(plan, cancellationToken);
            await CopyNotesAsync(plan, cancellationToken);
        }

        return store.Plan.Revision == plan.Revision && await store.TryReplaceAsync(plan.Advance(), cancellationToken);
    }

    // Throws unless all new acceptors and a majority of the next set answer. Otherwise the change would leave the store without a quorum.
    private async Task RequireNextAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var problems = await new QuorumCheck(store, plan.Next, timeout, time).FindProblemsAsync(cancellationToken);
        var silent = plan.Next.Zip(problems, (place, why) => (Place: place, Why: why ?? store.LossProblem(place.Number)))
            .Where(one => one.Why is not null).ToArray();
        if (silent.Any(one => plan.Incoming.Contains(one.Place)) || plan.Next.Count - silent.Length < Quorum.Majority(plan.Next.Count))
        {
            throw new StoreException(string.Join(' ', silent.Select(one => one.Why)));
        }
    }

    // Once the change is binding, each write of a note needs a majority of the next set.
    private async Task CopyNotesAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var rows = new StoreAlarms(store, timeout, time);
        foreach (var name in store.KeepsAlarms ? KeptNotes : [])
        {
            await UnlessDamagedAsync(() => rows.CopyNoteAsync(name, plan.Next, cancellationToken));
        }

        await UnlessDamagedAsync(async () =>
        {
            foreach (var (name, _) in await new ErasureNotes(store, time).ReadAsync(cancellationToken))
            {
                await rows.CopyNoteAsync(name, plan.Next, cancellationToken);
            }
        });

        static async Task UnlessDamagedAsync(Func<Task> copy)
        {
            try
            {
                await copy();
            }
            catch (NoQuorumException e) when (e.HasDamage)
            {
                // The change may be the way off a damaged disk, so it goes on without the note.
            }
        }
    }

    /// <returns>How many slots were settled.</returns>
    private async Task<ulong> SettleAllAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        // Read after the plan. The key log's first writer raises the format and then reads the plan, so one sees the other.
        var hasKeyLog = Format is not null && await Format.ReadAsync(cancellationToken) >= StoreFormats.WithKeyLog;

        // The texts come first, since their values cannot be found by a hash if the old set loses its majority.
        var slots = 0UL;
        var ofTexts = 0UL;
        foreach (var text in hasKeyLog ? store.Texts.Append(_keyLog) : store.Texts)
        {
            slots += await SettleAsync(plan, [new Target(text, await text.MoveAsync(plan, cancellationToken))], cancellationToken);
            ofTexts += _progress!.Of(text.Key);
        }

        _damaged.Clear();
        var targets = await MoveAllAsync(plan, cancellationToken);
        _total = targets.Aggregate(0UL, (sum, target) => sum + target.Last.Slot) + ofTexts;
        store.NoteProgress(plan, _progress!.Settled, _total);

        // Long chains are copied singly, since each step may hold many large blocks.
        var byLength = targets.Where(target => SlotsLeft(target) > 0).ToLookup(target => SlotsLeft(target) > SlotSettler.SlotsAtOnce);
        foreach (var group in byLength[true].Chunk(1).Concat(byLength[false].Chunk(ChainsAtOnce)))
        {
            slots += await SettleAsync(plan, group, cancellationToken);
        }

        ThrowIfAnyIsDamaged();
        return slots;

        ulong SlotsLeft(Target target) => target.Last.Slot - Math.Min(target.Last.Slot, _settled.GetValueOrDefault(target.Chain.Key));
    }

    /// <summary>Does some work on a chain. Damage only leaves its shard out of the pass, so that the others get their copies.</summary>
    private async Task ContainAsync(ShardKey chain, Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception e) when (
            chain.Ledger != LedgerName.Directory && e is UnavailableException or NoQuorumException or CorruptRecordException)
        {
            var reason = $"It waits for the ledger '{chain.Ledger}'. {e.Message}";
            if (e is not (CorruptRecordException or NoQuorumException { Damage: not null }
                or UnavailableException { Reason: UnavailableReason.Stopped }))
            {
                throw new StoreException(reason, e);
            }

            _damaged[chain] = reason;
        }
    }

    private void ThrowIfAnyIsDamaged()
    {
        if (_damaged.Values.Min(StringComparer.Ordinal) is { } first)
        {
            throw new StoreException(_damaged.Count == 1 ? first : $"{first} ({_damaged.Count - 1} more of this kind.)");
        }
    }

    private async Task<List<Target>> MoveAllAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var targets = new List<Target>();
        var batch = new List<IMovingChain>();
        await foreach (var chain in listShards(cancellationToken))
        {
            // The ledgers are listed after the directory has moved: those that it creates later begin with the next set.
            batch.Add(chain);
            if (targets.Count == 0 || batch.Count == ChainsPerBatch)
            {
                await MoveBatchAsync();
            }
        }

        await MoveBatchAsync();
        return targets;

        async Task MoveBatchAsync()
        {
            Target[] moved = [.. (await Workers.RunAsync(batch, ChainsAtOnce, TryMoveAsync, cancellationToken)).OfType<Target>()];
            foreach (var target in moved.Where(target => plan.Stage == ChangeStage.Binding && target.Chain is MovingShard))
            {
                _bound[target.Chain.Key] = target.Last;
            }

            targets.AddRange(moved);
            batch.Clear();
        }

        async Task<Target?> TryMoveAsync(IMovingChain chain)
        {
            Target? target = null;
            await ContainAsync(chain.Key, async () => target = await MoveAsync(plan, chain, cancellationToken));
            return target;
        }
    }

    private async Task<Target> MoveAsync(AcceptorPlan plan, IMovingChain chain, CancellationToken cancellationToken) => chain switch
    {
        // The binding stage asks every shard, so a head that is too low only leaves more to that stage.
        MovingShard { StoredHeight: { } height } when plan.Stage == ChangeStage.Copying => new(chain, (height, null), IsHint: true),

        // The old set decides no further slot there. So a pass that is repeated after a failure need not wake the ledger again.
        MovingShard when _bound.TryGetValue(chain.Key, out var last) => new(chain, last),
        _ => new(chain, await chain.MoveAsync(plan, cancellationToken)),
    };

    /// <summary>Settles some chains side by side.</summary>
    private async Task<ulong> SettleAsync(AcceptorPlan plan, Target[] targets, CancellationToken cancellationToken)
    {
        var copies = await Task.WhenAll(targets.Select(target => BeginAsync(plan, target, cancellationToken)));
        Array.ForEach(copies, copy => _settled[copy.Key] = copy.Settled);
        var before = Sum();
        while (Array.FindAll(copies, copy => !copy.IsDone && !_damaged.ContainsKey(copy.Key)) is [_, ..] open
            && store.Plan.Revision == plan.Revision)
        {
            await Task.WhenAll(open.Select(copy => ContainAsync(copy.Key, () => copy.StepAsync(plan, cancellationToken))));
            foreach (var copy in open)
            {
                _settled[copy.Key] = copy.Settled;
                await _progress!.NoteAsync(copy.Key, copy.Settled);
            }

            store.NoteProgress(plan, _progress!.Settled, _total);
            if (_lines!.IsDue(_progress.Settled))
            {
                _lines.Write(_progress.Settled, _total);
            }

            if (!Array.TrueForAll(open, copy => copy.IsDone))
            {
                // The change may have been cancelled.
                await store.RefreshAsync(cancellationToken);
            }
        }

        return Sum() - before;

        ulong Sum() => copies.Aggregate(0UL, (sum, copy) => sum + copy.Settled);
    }

    private async Task<Copy> BeginAsync(AcceptorPlan plan, Target target, CancellationToken cancellationToken)
    {
        var key = target.Chain.Key;
        var settler = new SlotSettler(key, store, plan, timeout, entropy, time) { Settled = _settled.GetValueOrDefault(key) };
        if (_progress!.Of(key) is var noted && noted > settler.Settled && noted <= target.Last.Slot)
        {
            await settler.ResumeAsync(noted, cancellationToken);
        }

        return new Copy(settler, target);
    }

    [LoggerMessage(EventId = 2312, Level = LogLevel.Information, Message = "The change of the acceptors has completed the stage {Stage}.")]
    private static partial void LogStageCompleted(ILogger log, ChangeStage stage);

    /// <summary>Erasures cannot reach a retired acceptor.</summary>
    /// <seealso href="docs/operate/acceptors.md#retired-acceptors"/>
    [LoggerMessage(EventId = 2313, Level = LogLevel.Warning, Message = "{Trouble}")]
    private static partial void LogRetiredUnreached(ILogger log, string trouble);

    /// <summary>It is an error in an outage, debug during a shutdown, and otherwise critical.</summary>
    /// <seealso href="docs/operate/runbooks.md#an-acceptor-is-absent"/>
    [LoggerMessage(EventId = 2314, Message = "The retired acceptors were not looked for.")]
    private static partial void LogRetiredNotChecked(ILogger log, LogLevel level, Exception cause);

    /// <summary>A chain, and the last slot that one pass is to settle.</summary>
    /// <param name="IsHint">True if the slot is from a stored head, and not from the chain's leader.</param>
    private readonly record struct Target(IMovingChain Chain, (ulong Slot, Hash256? Hash) Last, bool IsHint = false);

    /// <summary>The work of one pass on one chain.</summary>
    private sealed class Copy(SlotSettler settler, Target first)
    {
        private Target _target = first;

        public ShardKey Key => _target.Chain.Key;

        public ulong Settled => settler.Settled;

        public bool IsDone => settler.Settled >= _target.Last.Slot;

        public async Task StepAsync(AcceptorPlan plan, CancellationToken cancellationToken)
        {
            if (!_target.IsHint)
            {
                await settler.SettleSomeAsync(_target.Last, cancellationToken);
            }
            else if (!await settler.TryCopySomeAsync(_target.Last.Slot, cancellationToken))
            {
                _target = new Target(_target.Chain, await _target.Chain.MoveAsync(plan, cancellationToken));
            }
        }
    }
}
