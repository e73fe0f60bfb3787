using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>
/// Replaces, adds or removes a store's acceptors while the store keeps serving (docs/internals/acceptors.md, "Changing the set"). Paxos
/// assumes a fixed set of acceptors, so the new set must hold every decided block before it takes over. In the <em>copying</em> stage, this
/// class copies all chains while they keep growing. In the <em>binding</em> stage, each chain switches to the new set, and its remaining
/// slots are copied. The new set then becomes the store's current set.
/// </summary>
/// <remarks>
/// Every step is idempotent, and each move to the next stage is a compare-and-swap on the store's <see cref="AcceptorPlan"/>. So a change
/// may be interrupted anywhere, and several processes may work on it at once.
/// </remarks>
/// <param name="store">The store's acceptors.</param>
/// <param name="listShards">
/// Lists all shards. The first must be that of the ledger list. The enumeration must be lazy: it may read the list of ledgers only after
/// that first item was consumed.
/// </param>
/// <param name="timeout">How long one acceptor may take for one request.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for timeouts and pauses.</param>
public sealed partial class AcceptorChange(
    StoreAcceptors store, Func<CancellationToken, IAsyncEnumerable<IMovingChain>> listShards, TimeSpan timeout, IEntropy entropy,
    TimeProvider time)
{
    // The retired (removed) acceptors are probed once in this many poll intervals, and whenever the store's record of its acceptors has
    // changed.
    private const int PollsPerRetiredProbe = 20;

    // The most chains that are handled in parallel. This limits both how many ledgers are woken and how many short chains are copied at
    // once.
    private const int ChainsAtOnce = 16;
    private const int ChainsPerBatch = 256;

    private readonly ReplicatedValue _keyLog = new(ReplicatedValue.KeyLog, store, entropy, time);

    // The shards that the current pass skips because they are damaged and need an operator, each with the reason.
    private readonly ConcurrentDictionary<ShardKey, string> _damaged = new();

    // The progress of the change of the acceptors that _change identifies. _settled has the last slot of each chain that is safely copied.
    // _bound has, for each shard that has switched to the next set of acceptors, the last slot that the old set decided.
    private Dictionary<ShardKey, ulong> _settled = [];
    private Dictionary<ShardKey, (ulong Slot, Hash256? Hash)> _bound = [];
    private (int Set, string Next) _change;
    private CopyProgress? _progress;
    private ProgressLog? _progressLog;
    private ulong _total;
    private (int Revision, long Time)? _lastRetiredProbe;
    private bool _mayHaveSavedProgress = true;

    /// <summary>Saves the copying progress across restarts. If null, a restart copies each chain from its first slot again.</summary>
    internal ICopyNotes? Notes { get; init; }

    /// <summary>True if the store can have a key log (the chain of API key changes), which must then be copied too.</summary>
    internal bool CopiesKeyLog { get; init; }

    /// <summary>The names of the <see cref="StoreNote"/> records that must be copied to the next set of acceptors.</summary>
    internal IReadOnlyList<string> KeptNotes { get; init; } = [];

    /// <summary>
    /// Until it is stopped, polls the store's record of its acceptors, carries out any requested change of the acceptors, and probes the
    /// retired (removed) acceptors. It never throws.
    /// </summary>
    /// <param name="isInCharge">Returns true while this process is the one that should carry out changes.</param>
    /// <param name="log">Gets a warning when a change is stalled.</param>
    /// <param name="stop">Stops at any point.</param>
    public async Task RunAsync(Func<bool> isInCharge, ILogger log, CancellationToken stop)
    {
        var work = Task.CompletedTask;
        var look = Task.CompletedTask;
        var failures = new BackgroundFailures(log);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                // Keep reloading the record of the acceptors while a change runs in the background. That change may be waiting for a shard
                // whose acceptors another process has already replaced.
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
                // Catch every exception, because no caller could restart this loop. A stalled change does no harm, and is retried.
                if (work.IsCompleted || !BackgroundFailures.IsOutage(e))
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
        if (_lastRetiredProbe is var (revision, since) && revision == store.Plan.Revision
            && time.GetElapsedTime(since) < PollsPerRetiredProbe * store.PollInterval)
        {
            return;
        }

        _lastRetiredProbe = (store.Plan.Revision, time.GetTimestamp());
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
            var level = BackgroundFailures.IsOutage(e) ? LogLevel.Error : LogLevel.Critical;
            LogRetiredNotChecked(log, stop.IsCancellationRequested ? LogLevel.Debug : level, e);
        }
    }

    private async Task CarryOutAsync(Func<bool> isInCharge, BackgroundFailures failures, ILogger log, CancellationToken stop)
    {
        try
        {
            while (store.Plan is { Stage: not ChangeStage.None } plan && isInCharge() && await AdvanceAsync(plan, log, stop))
            {
                LogStageCompleted(log, plan.Stage);
            }

            if (_mayHaveSavedProgress && store.Plan.Stage == ChangeStage.None)
            {
                ForgetChains();
                _change = default;
                _progress = null;
                Notes?.Delete();
                _mayHaveSavedProgress = false;
            }

            store.ChangeWarning = null;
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

    private void NoteTrouble(Exception why, BackgroundFailures failures, CancellationToken stop)
    {
        var isChanging = store.Plan.Stage != ChangeStage.None;
        if (stop.IsCancellationRequested || (!isChanging && BackgroundFailures.IsOutage(why)))
        {
            store.ChangeWarning = null;
            return;
        }

        var text = $"The {(isChanging ? "change" : "check")} of the acceptors is stalled, and will be retried. {why.Message}";
        failures.Report(this, new Trouble(BackgroundWork.Change, text), why);
        store.ChangeWarning = text;
    }

    // Does the work of the current stage of the change of the acceptors, and stores the next stage in the plan (the store's record of its
    // acceptors). Returns false if the plan was changed meanwhile.
    private async Task<bool> AdvanceAsync(AcceptorPlan plan, ILogger log, CancellationToken cancellationToken)
    {
        _mayHaveSavedProgress = true;
        if ((plan.Set, AcceptorPlan.NumbersOf(plan.Next)) is var change && change != _change)
        {
            _progress = await CopyProgress.ReadAsync(Notes, store.Store, plan);
            _change = change;
            ForgetChains();
        }

        _progressLog = new ProgressLog("Copying to the new acceptors", _progress!.Settled, time, log) { MinItems = 1 };
        if (plan.Stage == ChangeStage.Binding)
        {
            await SettleAllAsync(plan, cancellationToken);
        }
        else if (plan.Stage == ChangeStage.Copying)
        {
            // The chains grow while they are copied. Repeat as long as each pass copies fewer slots than the last, so that little is left
            // to copy when the chains switch to the new acceptors.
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

    // Copies the small records outside the chains to the next set of acceptors: those in KeptNotes, and the reminders of unfinished
    // erasures. Later updates need no copying, because once chains begin to switch sets, each write needs a majority of the next set too.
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
                // Continue without the damaged record. The purpose of the change may be to replace that very disk.
            }
        }
    }

    /// <summary>Makes one pass over all chains, and copies their decided slots to the next set of acceptors.</summary>
    /// <returns>How many slots this pass has copied.</returns>
    private async Task<ulong> SettleAllAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        // Copy the replicated values, such as the API keys, before the blocks. If the old set of acceptors loses its majority, a chosen
        // block can still be identified by its hash, but these values cannot.
        var slots = 0UL;
        var valueSlots = 0UL;
        foreach (var text in CopiesKeyLog ? store.Texts.Append(_keyLog) : store.Texts)
        {
            slots += await SettleAsync(plan, [new Target(text, await text.MoveAsync(plan, cancellationToken))], cancellationToken);
            valueSlots += _progress!.Of(text.Key);
        }

        _damaged.Clear();
        var targets = await MoveAllAsync(plan, cancellationToken);
        _total = targets.Aggregate(0UL, (sum, target) => sum + target.Last.Slot) + valueSlots;
        store.NoteProgress(plan, _progress!.Settled, _total);

        // Long chains are copied one at a time, since each of their steps may keep many large blocks in memory.
        var byLength = targets.Where(target => SlotsLeft(target) > 0).ToLookup(target => SlotsLeft(target) > SlotSettler.SlotsAtOnce);
        foreach (var group in byLength[true].Chunk(1).Concat(byLength[false].Chunk(ChainsAtOnce)))
        {
            slots += await SettleAsync(plan, group, cancellationToken);
        }

        ThrowIfAnyIsDamaged();
        return slots;

        ulong SlotsLeft(Target target) => target.Last.Slot - Math.Min(target.Last.Slot, _settled.GetValueOrDefault(target.Chain.Key));
    }

    /// <summary>
    /// Runs some work on a chain. If the chain is damaged, it is recorded and skipped instead of failing the pass, so that the other chains
    /// are still copied. Damage in the list of ledgers does fail the pass.
    /// </summary>
    private async Task SkipIfDamagedAsync(ShardKey chain, Func<Task> work)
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
            // The first chain is the ledger list. It is handled alone, before the other ledgers are listed. Once the ledger list has
            // switched to the next set of acceptors, any new ledger begins on that set, so no ledger is missed.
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
            await SkipIfDamagedAsync(chain.Key, async () => target = await MoveAsync(plan, chain, cancellationToken));
            return target;
        }
    }

    private async Task<Target> MoveAsync(AcceptorPlan plan, IMovingChain chain, CancellationToken cancellationToken) => chain switch
    {
        // Use a sleeping ledger's stored height, to avoid waking it. If that height is too low, the rest is copied later, when every shard
        // is asked to switch to the new acceptors.
        MovingShard { StoredHeight: { } height } when plan.Stage == ChangeStage.Copying => new(chain, (height, null), IsHint: true),

        // This shard has already switched to the next set of acceptors, so the last slot that the old set decided is final. A pass that is
        // repeated after a failure need not wake the ledger again.
        MovingShard when _bound.TryGetValue(chain.Key, out var last) => new(chain, last),
        _ => new(chain, await chain.MoveAsync(plan, cancellationToken)),
    };

    /// <summary>Copies some chains to the next set of acceptors in parallel, and returns how many slots were copied.</summary>
    private async Task<ulong> SettleAsync(AcceptorPlan plan, Target[] targets, CancellationToken cancellationToken)
    {
        var copies = await Task.WhenAll(targets.Select(target => BeginAsync(plan, target, cancellationToken)));
        Array.ForEach(copies, copy => _settled[copy.Key] = copy.Settled);
        var before = Sum();
        while (Array.FindAll(copies, copy => !copy.IsDone && !_damaged.ContainsKey(copy.Key)) is [_, ..] open
            && store.Plan.Revision == plan.Revision)
        {
            await Task.WhenAll(open.Select(copy => SkipIfDamagedAsync(copy.Key, () => copy.StepAsync(plan, cancellationToken))));
            foreach (var copy in open)
            {
                _settled[copy.Key] = copy.Settled;
                await _progress!.NoteAsync(copy.Key, copy.Settled);
            }

            store.NoteProgress(plan, _progress!.Settled, _total);
            if (_progressLog!.IsDue(_progress.Settled))
            {
                _progressLog.Write(_progress.Settled, _total);
            }

            if (!Array.TrueForAll(open, copy => copy.IsDone))
            {
                // Reload the store's record of its acceptors between steps, so that the loop ends if the change was cancelled.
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

    /// <summary>A chain, and the last slot that the current pass is to copy.</summary>
    /// <param name="IsHint">
    /// True if the slot is the stored height of a sleeping ledger, which may be out of date and proves nothing. False if the chain's leader
    /// reported the slot.
    /// </param>
    private readonly record struct Target(IMovingChain Chain, (ulong Slot, Hash256? Hash) Last, bool IsHint = false);

    /// <summary>The copying of one chain during one pass.</summary>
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
