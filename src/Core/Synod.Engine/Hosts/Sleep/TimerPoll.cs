using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// Reads stored timers (rows that wake a ledger for timed work) a page at a time, and adds those of the ledgers that this process must wake
/// to a <see cref="DueQueue"/>.
/// </summary>
/// <param name="watch">Has the rows and the clock.</param>
/// <param name="queue">Gets the timers.</param>
/// <param name="wakes">True if this process is to wake a shard.</param>
internal sealed class TimerPoll(AlarmWatch watch, DueQueue queue, Func<ShardKey, bool> wakes)
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(1);

    // Late timers (the ledgers' stored wake-up times) count as overdue only after they have been seen for this long. A process that starts
    // after an outage finds late timers, and needs a moment to serve them.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    private DateTimeOffset? _lateSince;

    /// <summary>
    /// How many ledgers of the service had a timer (a stored wake-up time) that was over a minute late at the last poll. It counts at most
    /// one page of timers.
    /// </summary>
    public int Overdue { get; private set; }

    private Timestamp Now => Timestamp.From(watch.Time.GetUtcNow());

    /// <summary>Reads more timers (stored wake-up times) into the queue, if the queue needs any.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task FillAsync(CancellationToken stop)
    {
        while (queue.BeginOldest(Now) is { } after)
        {
            var page = await watch.Rows.ReadDueTimersAsync(after, Timestamp.From(watch.Time.GetUtcNow() + ShardSleep.Lookahead), stop);
            queue.AddOldest(OwnIn(page), page.Next);
        }

        var now = Now;
        while (queue.BeginNewest(now) is { } after)
        {
            // After a full page, the next read starts after that page's last time, and skips any further timers with the same time. This
            // passes quickly over a mass of timers for one moment, such as midnight. The scan of the oldest timers serves them.
            var page = await watch.Rows.ReadDueTimersAsync(TimeKey.After(after), now, stop);
            queue.AddNewest(OwnIn(page), page.Next?.Time ?? now);
        }
    }

    /// <summary>Renews <see cref="Overdue"/>.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task CountOverdueAsync(CancellationToken stop)
    {
        var now = watch.Time.GetUtcNow();
        var late = await watch.Rows.ReadDueTimersAsync(default, Timestamp.From(now - MaxDelay), stop);
        _lateSince = late.Rows.Count == 0 ? null : _lateSince ?? now;
        Overdue = now - _lateSince >= Grace ? late.Rows.DistinctBy(timer => timer.Ledger).Count() : 0;
    }

    private TimeKey[] OwnIn(RowPage<Alarm> page) =>
        [.. page.Rows.Where(timer => wakes(new ShardKey(timer.Ledger, 0))).Select(timer => timer.Key)];
}
