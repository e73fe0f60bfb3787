using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>Queries. Each <see cref="ILedgerQuery{T}"/> combines the shards' results itself, with the helpers in this file.</content>
public sealed partial class LedgerShards
{
    /// <summary>The shared scan for the readers in this process that wait for new events.</summary>
    internal EventWatch Watch { get; } = new();

    /// <summary>Runs a client's query against the ledger.</summary>
    public ValueTask<T> RunAsync<T>(ILedgerQuery<T> query, CancellationToken cancellationToken) =>
        query.ExecuteAsync(this, cancellationToken);

    /// <summary>Runs the same operation on every shard, and returns the results in shard order.</summary>
    internal Task<T[]> RunOnEachAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken) =>
        Task.WhenAll(shards.Select(shard => shard.RunAsync(operation, cancellationToken).AsTask()));

    /// <summary>The newest block of each shard, as far as this process knows.</summary>
    internal Task<ShardHead[]> HeadsAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(shards.Select(shard => shard.RunAsync(ReadHead.Instance, cancellationToken).AsTask()));

    /// <summary>Returns a cursor (<see cref="ShardPositions"/>) that points after the newest known block of each shard.</summary>
    internal async Task<ulong[]> EndsAsync(CancellationToken cancellationToken) =>
        ShardPositions.Join([.. (await HeadsAsync(cancellationToken)).Select(head => new ShardPosition(head.Entries, head.Timeline))]);

    /// <summary>Reads a page of events from each shard, beginning at that shard's position in <paramref name="from"/>.</summary>
    /// <exception cref="HistoryLostException">A position is not in its shard's history.</exception>
    internal async Task<ShardEvents[]> ReadEventsAsync(
        EventFilter filter, ShardPosition[] from, int limit, int mostLookedAt, CancellationToken cancellationToken)
    {
        var read = await Task.WhenAll(shards.Zip(from, (shard, at) =>
            shard.RunAsync(new ReadShardEvents(filter, at.Entries, limit, mostLookedAt, at.Timeline), cancellationToken).AsTask()));
        return !read.Any(page => page.IsLost) ? read : throw new HistoryLostException(
            $"The ledger '{info.Name}' was recovered with data loss, and has lost entries that this reader has already read.")
        {
            After = LedgerStamp.Of(info).Bind(
                ShardPositions.Join([.. read.Zip(from, (page, at) => page.IsLost ? page.Position : at)])),
        };
    }

    /// <summary>
    /// Waits until any shard fails, or has more entries than <paramref name="sizes"/> gives for that shard. The wait is shortened to the
    /// time that one query to a shard may take.
    /// </summary>
    internal async Task GrowthAsync(IReadOnlyList<ulong> sizes, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(shards.Select(
            (shard, number) => shard.RunAsync(new AwaitGrowth(sizes[number], AwaitGrowth.Shorten(wait)), enough.Token).AsTask()));
        enough.Cancel();
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Returns a description of the ledger, with each shard's head and the ledger's recoveries with data loss.</summary>
    internal async Task<LedgerView> ViewAsync(CancellationToken cancellationToken)
    {
        var heads = await HeadsAsync(cancellationToken);
        if (heads.All(head => head.Timeline.IsFirst))
        {
            return new LedgerView(info, heads);
        }

        // Merge all shards' lists of recoveries with data loss, since one shard's list may be incomplete. A shard may have skipped a
        // recovery that the next one replaced at once. And a read replica may not yet have copied the shard's first block after a recovery.
        var ofShards = await RunOnEachAsync(new ListDataLosses(), cancellationToken);
        var setbacks = ofShards.SelectMany(own => own).OrderBy(one => one.Began).DistinctBy(one => one.Timeline).Select(first => first with
        {
            KeptEntries = new([.. ofShards.Zip(heads, (own, head) =>
                (Array.Find(own, one => one.Timeline == first.Timeline) ?? Array.Find(own, one => one.Began > first.Began))?.KeptEntries[0]
                    ?? head.Entries)]),
        });
        return new LedgerView(info, heads) { Setbacks = [.. setbacks] };
    }
}
