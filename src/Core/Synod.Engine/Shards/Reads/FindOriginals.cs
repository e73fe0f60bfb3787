namespace Synod.Engine.Shards;

/// <summary>
/// Reads transactions that are to be refunded, from a shard's local state. The views lack accounts, assets and original references.
/// </summary>
/// <param name="Ids">The transactions, at most <see cref="MaxIds"/>. Unknown ones are left out.</param>
internal sealed record FindOriginals(IReadOnlyList<TransactionId> Ids) : ShardQuery<TransactionList>
{
    /// <summary>The maximum number of ids. It bounds the size of the response.</summary>
    public const int MaxIds = 64;

    internal override async ValueTask<TransactionList> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var (seen, size) = shard.Read(state => (shard.SeenIn(state), state.TreeSize));
        var places = await shard.PlacesOfAsync(Ids, cancellationToken);
        await shard.Blocks.PrefetchAsync(places.Values, cancellationToken);
        var views = new List<TransactionView>();
        foreach (var place in places.Values.OrderBy(place => place.Creation))
        {
            views.Add(await shard.ViewAsync(place, seen, size, cancellationToken));
        }

        return new TransactionList(views, Next: null);
    }
}
