namespace Synod.Runtime;

/// <content>Checks that the positions which a reader sends back are of this ledger, and not from another store.</content>
public sealed partial class LedgerShards
{
    /// <inheritdoc cref="EventPage.LedgerCreatedAt"/>
    /// <remarks>Also null for the list of ledgers, and for a router that was made without reading that list.</remarks>
    internal Timestamp? CreatedAt => info.Members is null && info.CreatedAt != default ? info.CreatedAt : null;

    /// <summary>A reader's position in each shard. An empty list stands for the start.</summary>
    /// <exception cref="HistoryLostException">The list is of another store.</exception>
    internal ShardPosition[] PositionsIn(IReadOnlyList<ulong> list)
    {
        if (list.Count == 0)
        {
            return new ShardPosition[shards.Count];
        }

        var positions = ShardPositions.Split(list);
        if (positions.Length != shards.Count)
        {
            throw RefuseEvents(DescribeShapes(positions.Length));
        }

        if (CreatedAt is { } createdAt && ShardPositions.IsOfAnotherLedger(list, createdAt))
        {
            throw RefuseEvents($"It is not of this ledger '{info.Name}', which was created at {createdAt}.");
        }

        return positions;
    }

    /// <summary>Checks that no shard has answered a read of events with a position before the reader's.</summary>
    /// <exception cref="HistoryLostException">A shard ends before the reader's position.</exception>
    internal void RequireReached(ShardPosition[] from, IReadOnlyList<ShardPosition> next)
    {
        for (var shard = 0; shard < from.Length; shard++)
        {
            if (next[shard].Entries < from[shard].Entries)
            {
                throw RefuseEvents(
                    $"It is after {from[shard].Entries} entries of {shards[shard].Key}, which has only {next[shard].Entries}.");
            }
        }
    }

    /// <summary>Checks that a page's cursor, or a value of <c>known</c>, has an item for each shard.</summary>
    /// <param name="count">The number of its items; null if it has none.</param>
    /// <exception cref="HistoryLostException">It has another number.</exception>
    internal void RequireOnePerShard(int? count)
    {
        if (count is { } items && items != shards.Count)
        {
            throw new HistoryLostException(
                $"The cursor or the value of 'known' is from another store. {DescribeShapes(items)} Start again without it.");
        }
    }

    private string DescribeShapes(int count) =>
        $"Its number of shards is {count}, and that of the ledger '{info.Name}' is {shards.Count}.";

    private HistoryLostException RefuseEvents(string why) =>
        new($"The cursor is from another store, or from history that this store has lost. {why}")
        {
            After = ShardPositions.Join(new ShardPosition[shards.Count]),
        };
}
