namespace Synod.Engine.Ledgers;

/// <content>Checks that the cursors which readers send back belong to this ledger, and do not come from another store.</content>
public sealed partial class LedgerShards
{
    /// <summary>Validates an event cursor, and returns the reader's position in each shard. An empty cursor means the start.</summary>
    /// <exception cref="HistoryLostException">The cursor comes from another store.</exception>
    internal ShardPosition[] PositionsIn(IReadOnlyList<ulong> list)
    {
        if (list.Count == 0)
        {
            return new ShardPosition[shards.Count];
        }

        var positions = ShardPositions.Split(list);
        if (positions.Length != shards.Count)
        {
            throw RefuseEvents(DescribeShardCounts(positions.Length));
        }

        if (LedgerStamp.Of(info).Refuses(list))
        {
            throw RefuseEvents($"It is not of this ledger '{info.Name}', which was created at {info.CreatedAt}.");
        }

        return positions;
    }

    /// <summary>
    /// Checks that a read of events did not end before the reader's position in any shard. That would mean that the reader has seen entries
    /// which this store lacks.
    /// </summary>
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

    /// <summary>
    /// Checks that a page's cursor, or the value of a request's <c>known</c> parameter, has exactly one item for each shard.
    /// </summary>
    /// <param name="count">The number of items; null if the request has no such value.</param>
    /// <exception cref="HistoryLostException">The number of items differs from the number of shards.</exception>
    internal void RequireOnePerShard(int? count)
    {
        if (count is { } items && items != shards.Count)
        {
            throw new HistoryLostException(
                $"The cursor or the value of 'known' is from another store. {DescribeShardCounts(items)} Start again without it.");
        }
    }

    private string DescribeShardCounts(int count) =>
        $"Its number of shards is {count}, and that of the ledger '{info.Name}' is {shards.Count}.";

    private HistoryLostException RefuseEvents(string why) =>
        new($"The cursor is from another store, or from history that this store has lost. {why}")
        {
            After = ShardPositions.Join(new ShardPosition[shards.Count]),
        };
}
