namespace Synod.Engine.Ports;

/// <summary>The newest blocks of a service's shards.</summary>
/// <param name="Now">The service's clock, before the shards were read.</param>
/// <param name="Led">The leaders' reports. A shard that is moving may have none, or two.</param>
public sealed record ShardHeads(Timestamp Now, IReadOnlyList<LedShard> Led)
{
    /// <summary>
    /// The time after which the report is complete. It may omit a sleeping (idle and closed) shard whose newest block is no later than
    /// this. Null if the report omits no shard.
    /// </summary>
    public Timestamp? CompleteAfter { get; init; }

    /// <inheritdoc cref="ShardHeights.Sleeps"/>
    public bool Sleeps { get; init; }

    /// <inheritdoc cref="ShardHeights.HasAllChanges"/>
    public bool HasAllChanges { get; init; }

    /// <summary>
    /// True if this report includes every shard with a block later than the given time, even the sleeping (idle and closed) ones.
    /// <see cref="Since"/> then gives a complete result for that time.
    /// </summary>
    public bool Covers(Timestamp? time) => CompleteAfter is null || time >= CompleteAfter;

    /// <summary>
    /// Returns the heights of the shards whose newest block is later than <paramref name="time"/>, or of all shards if it is null.
    /// </summary>
    public ShardHeights Since(Timestamp? time)
    {
        var heads = Led.Where(led => time is null || led.Timestamp > time).GroupBy(led => led.Key)
            .Select(shard => shard.MaxBy(led => (led.Height, led.Hash is not null))!).ToArray();
        return new ShardHeights(Now, heads.ToDictionary(head => head.Key, head => head.Height))
        {
            Hashes = heads.Where(head => head.Hash is not null).ToDictionary(head => head.Key, head => head.Hash!.Value),
            Sleeps = Sleeps,
        };
    }

    /// <summary>Returns the heights of all shards in this report, for a caller that asked which shards may have changed.</summary>
    public ShardHeights AsChanges() => Since(null) with { HasAllChanges = HasAllChanges };

    /// <summary>
    /// Returns one page of the report: the shards of up to <paramref name="ledgers"/> ledgers whose names follow <paramref name="after"/>
    /// (null for the first page). <c>Next</c> is the page's last ledger, or null if no more follow.
    /// </summary>
    public (ShardHeads Heads, LedgerName? Next) Page(LedgerName? after, int ledgers)
    {
        var found = Led.Where(led => string.CompareOrdinal(led.Key.Ledger.Value, after?.Value) > 0).GroupBy(led => led.Key.Ledger)
            .OrderBy(ledger => ledger.Key.Value, StringComparer.Ordinal).ToArray();
        var page = this with { Led = [.. found.Take(ledgers).SelectMany(shards => shards)] };
        return (page, found.Length > ledgers ? found[ledgers - 1].Key : null);
    }
}
