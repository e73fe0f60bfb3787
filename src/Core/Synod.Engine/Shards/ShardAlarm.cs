using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>
/// Ensures that a sleeping ledger is woken for its timed work, such as expiries, even after a crash (docs/internals/sleeping.md). Before a
/// leader proposes any block, it stores an <i>alarm</i> on the acceptors: a row that means "open this ledger now". Only when it falls
/// asleep does it replace that row, with a <i>timer</i> for its next timed work. If the leader ends in any other way, the alarm remains,
/// and a poll opens the ledger again. Only the shard's loop changes the alarm.
/// </summary>
internal sealed class ShardAlarm(
    LedgerName ledger, ShardAcceptors acceptors, StoreAlarms alarms, ShardChain chain, ShardPorts ports, ShardOptions options)
{
    private const int NoSet = -1;

    private volatile Alarm? _own;
    private Task _cleanUpTask = Task.CompletedTask;

    // The alarm (the stored row that says "open this ledger now") that this leader wrote in its last completed recovery. An alarm is keyed
    // by its leader's slot and ballot. Leaders whose alarms have a lower key can no longer get a block chosen.
    private volatile Alarm? _atTip;

    // A due time, in microseconds, for which the last clean-up has already deleted the old timers (the stored rows that wake the ledger at
    // that time). The next DeleteTimersAsync does nothing for that time, which saves its requests to the acceptors.
    private long _cleanedDueMicroseconds;

    // The number of the newest acceptor set in which a majority has stored this leader's alarm, the row that gets the ledger opened again
    // after a crash. Any thread may read it.
    private volatile int _set = NoSet;

    /// <summary>
    /// The alarm that this leader stored in its last completed recovery; null before the first. An alarm is a row on the acceptors that
    /// gets the ledger opened again after a crash. Any thread may read it.
    /// </summary>
    public Alarm? AtTip => _atTip;

    /// <summary>
    /// True if a majority of this set of acceptors, or of a newer one, has this leader's alarm: the row that gets the ledger opened again
    /// after a crash.
    /// </summary>
    public bool IsIn(int set) => _set >= set;

    /// <summary>
    /// Stores a new alarm, the row on the acceptors that gets the ledger opened again after a crash. It is keyed by the slot and ballot of
    /// a Paxos prepare. The leader must not send an accept for that ballot before this has completed.
    /// </summary>
    public async Task ArmAsync(PrepareRequest prepare, AcceptorSet set, CancellationToken cancellationToken)
    {
        _own = new Alarm(ledger, prepare.Slot, prepare.Ballot, Due: default);
        _set = NoSet;
        await alarms.SetAsync(_own, set, cancellationToken);
        _set = set.Number;
    }

    /// <summary>
    /// Copies the alarm (the row that gets the ledger opened again after a crash) to the newest acceptor set, if that set lacks it. An
    /// alarm is normally stored along with a Paxos prepare, but after a change of acceptors the leader continues in the new set without a
    /// prepare.
    /// </summary>
    public async ValueTask FollowChangeAsync(CancellationToken cancellationToken)
    {
        var newest = acceptors.Newest;
        if (!IsIn(newest.Number))
        {
            await alarms.SetAsync(_own!, newest, cancellationToken);
            _set = newest.Number;
        }
    }

    /// <summary>
    /// Stores the alarm again if the acceptors have lost it. The alarm is the row that gets the ledger opened again after a crash. Any
    /// thread may call this, provided that the shard cannot close meanwhile.
    /// </summary>
    /// <returns>True if it was lost.</returns>
    public async Task<bool> RestoreAsync(CancellationToken cancellationToken)
    {
        if (_own is not { } own || await alarms.FindDueAsync(ledger, cancellationToken) == own.Due)
        {
            return false;
        }

        await alarms.SetAsync(own, acceptors.Newest, cancellationToken);
        return true;
    }

    /// <summary>
    /// Starts deleting, in the background, the rows that were stored under earlier ballots to wake this ledger: alarms (wake now) and
    /// timers (wake at a due time). Call it only once recovery has reached the end of the chain, since only then can the leaders that
    /// stored them no longer get a block chosen.
    /// </summary>
    public void CleanUp(AcceptorSet set, CancellationToken cancellationToken)
    {
        _atTip = _own;
        _cleanUpTask = CleanAsync(_cleanUpTask, _own!, SleepingHead.Of(ledger, chain.State), set, cancellationToken);
    }

    /// <summary>
    /// Deletes the outdated timers (stored rows that wake the ledger at a given time) that are due at <paramref name="due"/>. A timer is
    /// outdated if it was stored under an earlier ballot. Call it when the periodic scan of timers has found such a timer. Any thread may
    /// call it.
    /// </summary>
    public async Task DeleteTimersAsync(Timestamp due, CancellationToken cancellationToken)
    {
        await _cleanUpTask;
        if (_atTip is { } own && Interlocked.Exchange(ref _cleanedDueMicroseconds, 0) != due.Microseconds)
        {
            await alarms.DeleteTimersBelowAsync(own, due, acceptors.Newest, cancellationToken);
        }
    }

    /// <summary>
    /// Prepares the ledger for sleep. It stores the height and hash of the newest block on the acceptors. It then replaces the alarm, the
    /// row that says "open this ledger now", with a wake-up at the next timed work, if there is any. The leader must have no proposal with
    /// an unknown outcome, and must end after this call.
    /// </summary>
    public async Task FallAsleepAsync(ShardState state, CancellationToken cancellationToken)
    {
        var set = acceptors.After(state);
        var head = SleepingHead.Of(ledger, state);
        await AddChangeAsync(head, set, cancellationToken);
        await alarms.RaiseHeadAsync(head, set, cancellationToken);
        await new GapNotes(acceptors.Store, alarms).RecordBeforeSleepAsync(head, acceptors.Verified, cancellationToken);
        if (state.NextExpiry is { } due)
        {
            await alarms.SetTimerAsync(_own! with { Due = due }, set, cancellationToken);
        }

        await alarms.DeleteAsync(_own!, set, cancellationToken);
    }

    /// <summary>Waits until the background deletion of the ledger's outdated wake-up rows (alarms and timers) has ended.</summary>
    public Task EndAsync() => _cleanUpTask;

    private Task AddChangeAsync(SleepingHead head, AcceptorSet set, CancellationToken cancellationToken) =>
        alarms.AddChangeAsync(new ChangeRow(Timestamp.From(ports.Time.GetUtcNow()), head), set, cancellationToken);

    private async Task CleanAsync(Task before, Alarm own, SleepingHead head, AcceptorSet set, CancellationToken cancellationToken)
    {
        await before;

        // Before an old alarm (a row that says "open this ledger now") is deleted, write a change row, which says that the ledger got
        // blocks. Backups and read replicas find changed ledgers by either kind of row. Without the change row, they could miss the new
        // alarm on one acceptor and the old alarm on another. It is not written without --sleep-after, since there may then be no process
        // that prunes such rows.
        var change = new Lazy<Task>(() => options.SleepAfter is null ? Task.CompletedTask : AddChangeAsync(head, set, cancellationToken));
        try
        {
            await Task.WhenAll(alarms.DeleteBelowAsync(own, set, () => change.Value, cancellationToken), CleanTimersAsync());
        }
        catch (Exception e) when (e is NoQuorumException or OperationCanceledException)
        {
            // The failure is harmless: a wake-up row that was not deleted only wakes the ledger once more, and is deleted then.
        }

        async Task CleanTimersAsync()
        {
            if (head.Due != Timestamp.Max)
            {
                await alarms.DeleteTimersBelowAsync(own, head.Due, set, cancellationToken);
                Volatile.Write(ref _cleanedDueMicroseconds, head.Due.Microseconds);
            }
        }
    }
}
