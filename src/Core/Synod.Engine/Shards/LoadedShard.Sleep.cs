using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <content>Falling asleep (docs/internals/sleeping.md).</content>
internal sealed partial class LoadedShard
{
    /// <summary>Tracks the calls to this shard, to decide when it is idle enough to sleep; null if the shard never sleeps.</summary>
    public ShardSleep? Sleep { get; }

    /// <summary>
    /// True while the shard is waking or falling asleep, or while another process has taken it over and this process is about to drop it.
    /// None of these is a fault, so status and metrics leave the shard out.
    /// </summary>
    public bool IsInTransition => Sleep is { } sleep && (sleep.IsClosed || IsDeposed || IsWaking);

    /// <summary>True once the shard's loop has ended in any way.</summary>
    internal bool HasEnded =>
        Unavailable is { Reason: not (UnavailableReason.Starting or UnavailableReason.NoQuorum) } && _life.Damage is null;

    /// <summary>True if the shard has ended because another process leads it.</summary>
    internal bool IsDeposed => Unavailable is { Reason: UnavailableReason.Standby or UnavailableReason.Fenced };

    /// <summary>
    /// True if the shard may fall asleep: it is idle, no timed work is due soon, and it has no fault that the status must keep showing.
    /// </summary>
    internal bool IsAtRest
    {
        get
        {
            var isUnused = Sleep is { IsIdle: true } && Unavailable is null && Waiting == 0 && !Eraser.IsBusy;
            if (!isUnused || Damage.Count > 0 || Role.Witnesses?.IsBehind == true)
            {
                return false;
            }

            var clock = Role.ReadClock();
            if (clock.State != ClockState.Together)
            {
                return false;
            }

            var soon = Timestamp.From(clock.Time.ToDateTimeOffset() + ShardSleep.Lookahead);
            return _chain.Observe(state => !state.Stage.HasEnded && (state.NextExpiry is null || state.NextExpiry > soon));
        }
    }

    /// <summary>True during the first recovery, unless that has failed.</summary>
    private bool IsWaking => !IsRecovered && Unavailable is { Reason: UnavailableReason.Starting, InnerException: null };

    /// <inheritdoc cref="ShardSleep.Offer"/>
    internal Task OfferSleepAsync(ulong size)
    {
        var answer = Sleep!.Offer(size);
        _mailbox.Wake();

        // Decline the offer to fall asleep now: a shard that is out of memory may not run its loop again for a long time.
        if (_life.IsOutOfMemory)
        {
            Sleep.EndOffer();
        }

        // An earlier offer may already have put the shard to sleep. Its loop has then ended, and would never answer this offer.
        return Sleep.IsClosed && HasEnded ? Task.CompletedTask : answer;
    }

    /// <inheritdoc cref="ShardAlarm.DeleteTimersAsync"/>
    internal Task DeleteTimersAsync(Timestamp due, CancellationToken cancellationToken) =>
        _alarm!.DeleteTimersAsync(due, cancellationToken);

    /// <summary>
    /// Waits until the shard has done all timed work, such as expiries, that is due by <paramref name="time"/>. It gives up if the chain
    /// does not grow for <see cref="ShardOptions.SubmitTimeout"/>.
    /// </summary>
    internal async Task AwaitTimedWorkAsync(Timestamp time, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (due, size) = Read(state => (state.NextExpiry, state.TreeSize));
            if (due is null || due > time || !await _reads.GrowthAsync(size, _options.SubmitTimeout, cancellationToken))
            {
                return;
            }
        }
    }

    /// <inheritdoc cref="ShardAlarm.RestoreAsync"/>
    internal async Task<bool> RestoreAlarmAsync(CancellationToken cancellationToken)
    {
        if (Sleep is null || !Sleep.TryBeginCall())
        {
            return false;
        }

        try
        {
            // Confirm leadership first. The alarm (the row that gets the ledger opened again after a crash) may be missing because a newer
            // leader has rightly deleted it.
            await ConfirmAsync(cancellationToken);
            return await _alarm!.RestoreAsync(cancellationToken);
        }
        catch (UnavailableException)
        {
            // The alarm need not be restored now, since the shard's next recovery stores a new one.
            return false;
        }
        finally
        {
            Sleep.EndCall(isUse: false);
        }
    }

    private ShardAlarm? NewAlarm()
    {
        // Only a leader that can sleep needs an alarm, the stored row that gets its ledger opened again after a crash. The ledger list and
        // ledgers with several shards never sleep, and consortium members and read replicas are not leaders.
        var isLeader = _identity.Members is null && _ports.CopiedSignature is null;
        if (!_ports.Store.KeepsAlarms || Key == ShardKey.Directory || _identity.Shards != 1 || !isLeader)
        {
            return null;
        }

        var alarms = new StoreAlarms(_ports.Store, _options.AcceptorTimeout, _ports.Time) { Requests = _acceptors.Requests };
        return new ShardAlarm(Key.Ledger, _acceptors, alarms, _chain, _ports, _options);
    }
}
