namespace Synod.Runtime;

/// <content>Questions: the records say how the shards answer them together.</content>
public sealed partial class LedgerShards
{
    /// <summary>The readers of events that wait in this process.</summary>
    internal EventWatch Watch { get; } = new();

    /// <summary>Answers a client's question.</summary>
    public ValueTask<T> AskAsync<T>(ILedgerQuestion<T> question, CancellationToken cancellationToken)
    {
        return question.AnswerAsync(this, cancellationToken);
    }

    /// <summary>Asks every shard the same, and returns the answers in the order of the shards.</summary>
    internal Task<T[]> AskEachAsync<T>(ShardQuestion<T> question, CancellationToken cancellationToken) =>
        Task.WhenAll(shards.Select(shard => shard.AskAsync(question, cancellationToken).AsTask()));

    /// <summary>The newest block of each shard, as far as this process knows.</summary>
    internal Task<ShardHead[]> HeadsAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(shards.Select(shard => shard.HeadAsync(cancellationToken).AsTask()));

    /// <summary>The <see cref="ShardPositions"/> after those blocks.</summary>
    internal async Task<ulong[]> EndsAsync(CancellationToken cancellationToken) =>
        ShardPositions.Join([.. (await HeadsAsync(cancellationToken)).Select(head => new ShardPosition(head.Entries, head.Timeline))]);

    /// <summary>Asks each shard to <see cref="ReadShardEvents"/>.</summary>
    /// <exception cref="HistoryLostException">A position is not in its shard's history.</exception>
    internal async Task<ShardEvents[]> ReadEventsAsync(
        EventFilter filter, ShardPosition[] from, int limit, int mostLookedAt, CancellationToken cancellationToken)
    {
        var read = await Task.WhenAll(shards.Zip(from, (shard, at) =>
            shard.AskAsync(new ReadShardEvents(filter, at.Entries, limit, mostLookedAt, at.Timeline), cancellationToken).AsTask()));
        return !read.Any(page => page.IsLost) ? read : throw new HistoryLostException(
            $"The ledger '{info.Name}' was recovered with data loss, and has lost entries that this reader has already read.")
        {
            After = ShardPositions.Join([.. read.Zip(from, (page, at) => page.IsLost ? page.Position : at)]),
        };
    }

    /// <summary>Waits until any shard has more entries or fails, at most as long as one question to a shard may take.</summary>
    internal async Task GrowthAsync(IReadOnlyList<ulong> sizes, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(shards.Select(
            (shard, number) => shard.AskAsync(new AwaitGrowth(sizes[number], AwaitGrowth.Shorten(wait)), enough.Token).AsTask()));
        enough.Cancel();
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>The ledger with its newest blocks and its timelines.</summary>
    internal async Task<LedgerView> ViewAsync(CancellationToken cancellationToken)
    {
        var heads = await HeadsAsync(cancellationToken);
        if (heads.All(head => head.Timeline.IsFirst))
        {
            return new LedgerView(info, heads);
        }

        // A shard may have missed a timeline that was set back at once, or a read replica may not have copied its beginning yet.
        var ofShards = await AskEachAsync(new ListSetbacks(), cancellationToken);
        var setbacks = ofShards.SelectMany(own => own).OrderBy(one => one.Began).DistinctBy(one => one.Timeline).Select(first => first with
        {
            KeptEntries = new([.. ofShards.Zip(heads, (own, head) =>
                (Array.Find(own, one => one.Timeline == first.Timeline) ?? Array.Find(own, one => one.Began > first.Began))?.KeptEntries[0]
                    ?? head.Entries)]),
        });
        return new LedgerView(info, heads) { Setbacks = [.. setbacks] };
    }
}
