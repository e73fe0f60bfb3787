namespace Synod.Runtime;

/// <content>Falling asleep (docs/internals/sleeping.md).</content>
public sealed partial class Shard
{
    /// <summary>Counts the shard's calls; null if it never sleeps.</summary>
    public ShardSleep? Sleep { get; }

    /// <summary>
    /// True while the shard wakes or falls asleep, or has been taken by another process and is about to be dropped here. That is no fault,
    /// so status and metrics leave the shard out.
    /// </summary>
    public bool IsInTransition => Sleep is { } sleep && (sleep.IsClosed || IsDeposed
        || (!IsRecovered && Unavailable is { Reason: UnavailableReason.Starting, InnerException: null }));

    /// <summary>True once the shard's loop has ended in any way.</summary>
    internal bool HasEnded => Unavailable is { Reason: not (UnavailableReason.Starting or UnavailableReason.NoQuorum) };

    /// <summary>True if the shard has ended because another process leads it.</summary>
    internal bool IsDeposed => Unavailable is { Reason: UnavailableReason.Standby or UnavailableReason.Fenced };

    /// <summary>True if the shard is unused, has no work in the near future, and has no fault that the status must go on showing.</summary>
    internal bool IsAtRest =>
        Sleep is { IsIdle: true } && Unavailable is null && Waiting == 0 && _erasing.CurrentCount > 0 && Damage.Count == 0
        && Role.Witnesses?.IsBehind != true
        && Role.ReadClock() is { State: ClockState.Together, Time: var now }
        && Timestamp.From(now.ToDateTimeOffset() + ShardSleep.Lookahead) is var soon
        && Read(state => !state.Stage.HasEnded && !(state.NextExpiry <= soon));

    /// <inheritdoc cref="ShardSleep.Offer"/>
    internal Task OfferSleepAsync(ulong size)
    {
        var answer = Sleep!.Offer(size);
        _mailbox.Wake();
        return answer;
    }

    // The directory and ledgers of several shards are always awake, and other roles are no leaders.
    private ShardAlarm? NewAlarm() =>
        _ports.Store.KeepsAlarms && Key != ShardKey.Directory && _identity is { Shards: 1, Members: null } && _ports.CopiedSignature is null
            ? new ShardAlarm(
                Key.Ledger, _acceptors,
                new StoreAlarms(_ports.Store, _options.AcceptorTimeout, _ports.Time) { Requests = _acceptors.Requests })
            : null;
}
