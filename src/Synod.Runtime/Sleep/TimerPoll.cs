namespace Synod.Runtime;

/// <summary>Reads the timers of the ledgers that a process is to wake into its queue, a page at a time.</summary>
/// <param name="watch">Has the rows and the clock.</param>
/// <param name="queue">Gets the timers.</param>
/// <param name="wakes">True if this process is to wake a shard.</param>
internal sealed class TimerPoll(AlarmWatch watch, DueQueue queue, Func<ShardKey, bool> wakes)
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(1);

    // A process that starts after an outage finds late timers, and needs a moment for them.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    private DateTimeOffset? _lateSince;

    /// <summary>How many ledgers of the service had a timer at the last poll that was due over a minute ago, up to a page.</summary>
    public int Overdue { get; private set; }

    private Timestamp Now => Timestamp.From(watch.Time.GetUtcNow());

    /// <summary>Reads the timers that the queue lacks, if any.</summary>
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
            // After a full page, the other timers of its last time are skipped. At midnight, that is nearly all of them.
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
