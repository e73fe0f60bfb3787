using Synod.Consensus;

namespace Synod.Runtime;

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

    // The alarm that this leader stored in its last completed recovery. Leaders whose alarms have a lower slot and ballot can no longer get
    // a block chosen.
    private volatile Alarm? _atTip;

    // The due time, in microseconds, whose old timers the last clean-up has deleted. The next DeleteTimersAsync skips that time, which
    // saves its requests to the acceptors.
    private long _cleanedDueMicroseconds;

    // The number of the newest acceptor set in which a majority has stored the alarm. Any thread may read it.
    private volatile int _set = NoSet;

    /// <summary>
    /// The alarm row that this leader stored in its last completed recovery; null before the first. Any thread may read it.
    /// </summary>
    public Alarm? AtTip => _atTip;

    /// <summary>True if a majority of this set of acceptors, or of a newer one, has the alarm.</summary>
    public bool IsIn(int set) => _set >= set;

    /// <summary>
    /// Stores a new alarm row, keyed by the slot and ballot of a Paxos prepare. The leader must not send an accept for that ballot before
    /// this has completed.
    /// </summary>
    public async Task ArmAsync(PrepareRequest prepare, AcceptorSet set, CancellationToken cancellationToken)
    {
        _own = new Alarm(ledger, prepare.Slot, prepare.Ballot, Due: default);
        _set = NoSet;
        await alarms.SetAsync(_own, set, cancellationToken);
        _set = set.Number;
    }

    /// <summary>
    /// Copies the alarm row to the newest acceptor set, if that set lacks it. Alarms are normally stored with a prepare, but after a change
    /// of acceptors the leader continues in the new set without one.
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

    /// <summary>Stores the alarm again if the acceptors have lost it. Any thread may call it, while the shard cannot close.</summary>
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
    /// Starts deleting, in the background, the alarms and timers that were stored for earlier ballots. Call it only once recovery has
    /// reached the end of the chain: the leaders that stored them can then no longer get a block chosen.
    /// </summary>
    public void CleanUp(AcceptorSet set, CancellationToken cancellationToken)
    {
        _atTip = _own;
        _cleanUpTask = CleanAsync(_cleanUpTask, _own!, SleepingHead.Of(ledger, chain.State), set, cancellationToken);
    }

    /// <summary>
    /// Deletes the timers that were stored for earlier ballots and are due at <paramref name="due"/>, after a poll has found such a timer.
    /// Any thread may call it.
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
    /// Stores the ledger's head on the acceptors, and replaces the alarm with a wake-up at the next timed work, if there is any. The leader
    /// must have no proposal with an unknown outcome, and must end after this call.
    /// </summary>
    public async Task FallAsleepAsync(ShardState state, CancellationToken cancellationToken)
    {
        var set = acceptors.After(state);
        var head = SleepingHead.Of(ledger, state);
        await AddChangeAsync(head, set, cancellationToken);
        await alarms.RaiseHeadAsync(head, set, cancellationToken);
        await new GapNotes(acceptors.Store, alarms).RecordBeforeSleepAsync(head, acceptors.Verified, cancellationToken);
        if (state.NextExpiry is not { } due)
        {
            await alarms.DeleteAsync(_own!, set, cancellationToken);
        }
        else if (ports.Format?.IsKnown(StoreFormats.WithTimers) == true)
        {
            await alarms.SetTimerAsync(_own! with { Due = due }, set, cancellationToken);
            await alarms.DeleteAsync(_own!, set, cancellationToken);
        }
        else
        {
            await alarms.SetAsync(_own! with { Due = due }, set, cancellationToken);
        }
    }

    /// <summary>Waits until the background deletion of old alarms and timers has ended.</summary>
    public Task EndAsync() => _cleanUpTask;

    private Task AddChangeAsync(SleepingHead head, AcceptorSet set, CancellationToken cancellationToken) =>
        alarms.AddChangeAsync(new ChangeRow(Timestamp.From(ports.Time.GetUtcNow()), head), set, cancellationToken);

    private async Task CleanAsync(Task before, Alarm own, SleepingHead head, AcceptorSet set, CancellationToken cancellationToken)
    {
        await before;

        // A backup or read replica that looks for changed ledgers could miss the new alarm on one acceptor and the old alarm on another. So
        // a change row is written before an old alarm is deleted. Without --sleep-after it is skipped, since there may be no process that
        // prunes such rows.
        var change = new Lazy<Task>(() => options.SleepAfter is null ? Task.CompletedTask : AddChangeAsync(head, set, cancellationToken));
        try
        {
            await Task.WhenAll(alarms.DeleteBelowAsync(own, set, () => change.Value, cancellationToken), CleanTimersAsync());
        }
        catch (Exception e) when (e is NoQuorumException or OperationCanceledException)
        {
            // The failure is harmless: a leftover alarm or timer only wakes the ledger once more, and is deleted then.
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
