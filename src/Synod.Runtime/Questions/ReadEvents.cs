namespace Synod.Runtime;

/// <summary>
/// Events from the chains. Within a shard none is lost, repeated or out of order. Across shards they are ordered by block time, as far as
/// each shard has advanced. A position that a setback has lost is a <see cref="HistoryLostException"/>.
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
    private static readonly Comparer<ChainPlace> OldestFirst = Comparer<ChainPlace>.Create((one, other) => other.CompareTo(one));

    /// <inheritdoc/>
    public string Kind => "read-events";

    async ValueTask<EventPage> ILedgerQuestion<EventPage>.AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var start = ledger.Time.GetTimestamp();
        var positions = From ?? await ledger.EndsAsync(cancellationToken);
        while (true)
        {
            var (page, isEnd) = await ReadAsync(ledger, ledger.PositionsIn(positions), cancellationToken);
            var left = Wait - ledger.Time.GetElapsedTime(start);
            if (!isEnd || page.Events.Count > 0 || left <= TimeSpan.Zero)
            {
                return page;
            }

            positions = page.Next;
            await GrowthAsync(ledger, positions, AwaitGrowth.Shorten(left), cancellationToken);
        }
    }

    private async ValueTask<(EventPage Page, bool IsEnd)> ReadAsync(
        LedgerShards ledger, ShardPosition[] from, CancellationToken cancellationToken)
    {
        var most = Math.Max(1, ShardReads.MostLookedAt / ledger.Shards.Count);
        var read = await ledger.ReadEventsAsync(Filter, from, Limit, most, cancellationToken);
        var merged = SortedPage<LedgerEvent, ChainPlace>.Merge(
            [.. read.Select(page => new SortedPage<LedgerEvent, ChainPlace>(page.Events, page.Last))],
            happened => ChainPlace.Of(happened.Place), OldestFirst, Limit);

        // Events after the page's end are read again for the next page.
        var next = read.Select(page =>
            page.Events.FirstOrDefault(e => merged.Next is { } end && OldestFirst.Compare(ChainPlace.Of(e.Place), end) > 0) is { } later
                ? new ShardPosition(later.Place.Index, later.Timeline)
                : page.Position);
        return (new EventPage(ShardPositions.Join(from), merged.Items, ShardPositions.Join([.. next])), merged.Next is null);
    }

    /// <summary>Waits until any shard has more entries; false if none has in time, or if one does not answer.</summary>
    internal static async ValueTask<bool> GrowthAsync(
        LedgerShards ledger, IReadOnlyList<ulong> sizes, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var first = await Task.WhenAny(ledger.Shards.Select(
            (shard, number) => shard.AskAsync(new AwaitGrowth(sizes[number], wait), enough.Token).AsTask()));
        cancellationToken.ThrowIfCancellationRequested();
        enough.Cancel();
        return first.IsCompletedSuccessfully && await first;
    }
}

/// <summary>Waits until a shard's tree has more entries; false if it has not in time.</summary>
/// <param name="Size">How many entries it has.</param>
/// <param name="Wait">How long to wait.</param>
internal sealed record AwaitGrowth(ulong Size, TimeSpan Wait) : ShardQuestion<bool>
{
    // A call to another silo times out if it takes much longer.
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(10);

    /// <summary>As much of a wait as one question to a shard may take.</summary>
    public static TimeSpan Shorten(TimeSpan wait) => wait < LongestWait ? wait : LongestWait;

    internal override ValueTask<bool> AnswerAsync(ShardReads shard, CancellationToken cancellationToken) =>
        shard.GrowthAsync(Size, Wait, cancellationToken);
}
