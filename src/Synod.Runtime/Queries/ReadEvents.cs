namespace Synod.Runtime;

/// <summary>
/// Events from the chains. Within a shard none is lost, repeated or out of order. Across shards they are ordered by block time, as far as
/// each shard has advanced. A position that a setback has lost, or that is from another store, is a <see cref="HistoryLostException"/>.
/// </summary>
/// <param name="Filter">Which events.</param>
/// <param name="From">
/// The <see cref="EventPage.Next"/> of the page before; empty to begin with the first event, null for events from now on.
/// </param>
/// <param name="Limit">At most this many events, 1 to 1,000.</param>
/// <param name="Wait">How long to wait for the first event if there is none yet.</param>
public sealed record ReadEvents(EventFilter Filter, IReadOnlyList<ulong>? From, int Limit, TimeSpan Wait = default)
    : ILedgerQuestion<EventPage>
{
    // Timers count whole milliseconds: a shorter wait would end at once, again and again.
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(1);

    /// <inheritdoc/>
    public string Kind => "read-events";

    /// <summary>
    /// True to go on at the end of a shard that ends before <see cref="From"/>, instead of refusing. It is for positions that the ledger
    /// keeps itself: a restore may keep more of the shard that stores them than of the others.
    /// </summary>
    public bool MayMoveBack { get; init; }

    async ValueTask<EventPage> ILedgerQuestion<EventPage>.AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken)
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
