namespace Synod.Engine.Ledgers;

/// <summary>
/// Reads a page of a ledger's events. Within a shard no event is lost, repeated or out of order. Events of different shards are merged by
/// block time, as far as each shard has advanced. The query throws a <see cref="HistoryLostException"/> if the cursor is from another
/// store, or from history that was lost in a recovery.
/// </summary>
/// <param name="Filter">Which events.</param>
/// <param name="From">
/// The <see cref="EventPage.Next"/> of the page before; empty to begin with the first event, null for events from now on.
/// </param>
/// <param name="Limit">At most this many events, 1 to 1,000.</param>
/// <param name="Wait">How long to wait for the first event if there is none yet.</param>
public sealed record ReadEvents(EventFilter Filter, IReadOnlyList<ulong>? From, int Limit, TimeSpan Wait = default)
    : ILedgerQuery<EventPage>
{
    // Timers count whole milliseconds, so a shorter wait would end at once and become a busy loop.
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(1);

    /// <inheritdoc/>
    public string Kind => "read-events";

    /// <summary>
    /// True to continue from the end of a shard's chain if <see cref="From"/> is beyond that end, instead of throwing. This is for cursors
    /// that the ledger itself stores: a restore may recover more of the shard that stores the cursor than of the other shards.
    /// </summary>
    public bool MayMoveBack { get; init; }

    async ValueTask<EventPage> ILedgerQuery<EventPage>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var start = ledger.Time.GetTimestamp();
        var positions = From ?? await ledger.EndsAsync(cancellationToken);
        while (true)
        {
            var from = ledger.PositionsIn(positions);
            var page = await EventMerge.ReadAsync(ledger, Filter, from, Limit, cancellationToken);
            if (!MayMoveBack)
            {
                ledger.RequireReached(from, ShardPositions.Split(page.Next));
            }

            var left = Wait - ledger.Time.GetElapsedTime(start);
            if (!page.IsAtEnd || page.Events.Count > 0 || left <= TimeSpan.Zero)
            {
                return page;
            }

            positions = await ledger.Watch.WaitAsync(ledger, Filter, page, left < MinWait ? MinWait : left, cancellationToken);
        }
    }
}
