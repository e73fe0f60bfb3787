using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// The weekly check for lost rows of sleeping ledgers: alarms and timers, which say when to wake a ledger, and heads, which record its
/// newest block. A sleeping ledger whose row is lost would miss its timed work. So this check compares the rows with the list of ledgers
/// and with the votes, and wakes each ledger that lacks a row. Waking writes the rows again.
/// </summary>
/// <param name="watch">Provides the stored rows, and collects the findings.</param>
/// <param name="visitAsync">Wakes a ledger. It returns the reason for a failure, or null on success.</param>
internal sealed class AlarmCheck(AlarmWatch watch, Func<LedgerName, VisitShard, CancellationToken, Task<string?>> visitAsync)
{
    /// <summary>
    /// Checks one page of ledgers: at most <see cref="StoreAlarms.HeadsPerPage"/>, whose names follow <paramref name="after"/>.
    /// </summary>
    public async Task RunAsync(LedgerName? after, IReadOnlyList<LedgerInfo> ledgers, CancellationToken stop)
    {
        var heads = await watch.Rows.ReadHeadsAsync(after, stop);
        LedgerName[] names = [.. ledgers.Where(ledger => ledger is { Shards: 1, Members: null }).Select(ledger => ledger.Name)];
        var known = heads.ToDictionary(head => head.Ledger);
        var findings = await Workers.RunAsync(
            names, SleepLoop.WakingsAtOnce, ledger => CheckAsync(ledger, known.GetValueOrDefault(ledger), stop), stop);
        foreach (var finding in findings.OfType<string>())
        {
            watch.Findings.AddLoss(finding);
        }
    }

    private static bool IsCovered(SleepingHead? head, Timestamp? alarm)
    {
        // A ledger stores its head (newest block) when it falls asleep. A ledger without one has never slept, so it must have an alarm that
        // is due at once, which marks it as awake.
        if (head is null)
        {
            return alarm == default(Timestamp);
        }

        return head.Due == default ? alarm is not null : (alarm ?? Timestamp.Max) <= head.Due;
    }

    private async Task<bool> HasTimerAsync(SleepingHead? head, CancellationToken stop) =>
        head is not null && head.Due != default && await watch.Rows.HasTimerAsync(new TimeKey(head.Due, head.Ledger), stop);

    /// <summary>
    /// True if a ledger may have newer blocks than it recorded when it last fell asleep, although no alarm row marks it as awake. Backups
    /// would miss those blocks.
    /// </summary>
    private async Task<bool> HasHiddenBlocksAsync(SleepingHead head, CancellationToken stop)
    {
        var acceptors = new ShardAcceptors(new ShardKey(head.Ledger, 0), watch.Store, StoreAlarms.ListTimeout, watch.Time);
        foreach (var set in acceptors.InUse)
        {
            if (!await set.IsUndecidedAsync(new Slot(head.Height + 1), stop))
            {
                // Read the alarm (the row that marks the ledger as awake) first, and the stored head (its newest block) second. A leader
                // stores its alarm before it writes a block, and stores its new head before it deletes the alarm. So a new block shows in
                // at least one of the two reads.
                return await watch.Rows.FindDueAsync(head.Ledger, stop) != default(Timestamp)
                    && (await watch.Rows.FindHeadAsync(head.Ledger, stop))?.Height == head.Height;
            }
        }

        return false;
    }

    /// <returns>A warning for the operator; null if nothing was lost.</returns>
    private async Task<string?> CheckAsync(LedgerName ledger, SleepingHead? listed, CancellationToken stop)
    {
        // The page of stored heads (newest blocks) may end before the page of ledgers does, so look up a missing head individually.
        listed ??= await watch.Rows.FindHeadAsync(ledger, stop);
        if (listed is not null && await HasHiddenBlocksAsync(listed, stop))
        {
            return await WakeAsync(ledger, listed, stop);
        }

        // Check the timer (the row that wakes a sleeping ledger) before the alarm (the row that marks it as awake). A waking ledger stores
        // its alarm before it deletes its timer, so this order cannot miss both.
        if (listed?.Due == Timestamp.Max || await HasTimerAsync(listed, stop))
        {
            return null;
        }

        var alarm = await watch.Rows.FindDueAsync(ledger, stop);
        if (IsCovered(listed, alarm))
        {
            return null;
        }

        // Read the ledger's stored head again, which says when its next timed work is due. The ledger may have done that work since the
        // first read. It stores the new head before it changes the row that wakes it.
        var head = await watch.Rows.FindHeadAsync(ledger, stop);
        if (IsCovered(head, alarm) || await HasTimerAsync(head, stop))
        {
            return null;
        }

        return await WakeAsync(ledger, head, stop);
    }

    /// <returns>A warning for the operator; null if nothing was lost.</returns>
    private async Task<string?> WakeAsync(LedgerName ledger, SleepingHead? head, CancellationToken stop)
    {
        if (await visitAsync(ledger, new VisitShard(), stop) is { } failure)
        {
            return $"The ledger '{ledger}' may have lost its alarm, so its timed work may be late. {failure}";
        }

        // No row was lost. Version 1.5 stored a ledger's head (newest block) without saying whether the ledger has timed work, and so needs
        // a row that wakes it. The waking has replaced that head.
        if (head?.Due == default(Timestamp))
        {
            return null;
        }

        return $"The ledger '{ledger}' had lost its {(head is null ? "head" : "alarm")}. The weekly check has woken it, which restores it.";
    }
}
