using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Waits until a reader may have new events. It does not return the events, so that a waiting caller holds no memory. The answer is the
/// cursor (<see cref="ShardPositions"/>) at which to read next.
/// </summary>
/// <param name="Filter">Which events.</param>
/// <param name="Empty">The reader's last page, which had no events.</param>
/// <param name="Wait">How long to wait at most. It may end earlier.</param>
public sealed record AwaitEvents(EventFilter Filter, EventPage Empty, TimeSpan Wait) : ILedgerQuery<IReadOnlyList<ulong>>
{
    /// <summary>The same kind as <see cref="ReadEvents"/>, so that latency alerts, which exclude that kind, ignore this wait too.</summary>
    public string Kind => "read-events";

    ValueTask<IReadOnlyList<ulong>> ILedgerQuery<IReadOnlyList<ulong>>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger.Watch.WaitAsync(ledger, Filter, Empty, Wait, cancellationToken);
}

/// <summary>
/// Waits for a shard's next block without reading it, or returns at once if the shard already has the block at <paramref name="Height"/>.
/// The result is false if no block came in time.
/// </summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Height">The block that the caller lacks.</param>
/// <param name="Wait">How long to wait at most. It may end earlier.</param>
public sealed record AwaitBlock(int Shard, ulong Height, TimeSpan Wait) : ILedgerQuery<bool>
{
    /// <inheritdoc/>
    public string Kind => "read-blocks";

    async ValueTask<bool> ILedgerQuery<bool>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.FindShard(Shard) is not { } shard)
        {
            return false;
        }

        var head = await shard.RunAsync(ReadHead.Instance, cancellationToken);
        return head.Seen.Height >= Height
            || await shard.RunAsync(new AwaitGrowth(head.Entries, AwaitGrowth.Shorten(Wait)), cancellationToken);
    }
}
