namespace Synod.Engine.Shards;

/// <summary>
/// Reads transactions that are to be refunded, from a shard's local state. The views lack accounts, assets and original references.
/// </summary>
/// <param name="Ids">The transactions, at most <see cref="MaxIds"/>. Unknown ones are left out.</param>
[WireName("find-originals")]
internal sealed record FindOriginals([Field(1)] IReadOnlyList<TransactionId> Ids) : ShardOperation<TransactionList>
{
    /// <summary>The maximum number of ids. It bounds the size of the response.</summary>
    public const int MaxIds = 64;

    internal override async ValueTask<TransactionList> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var (seen, size) = shard.Read(state => (shard.Reads.SeenIn(state), state.TreeSize));
        var places = await shard.Reads.PlacesOfAsync(Ids, cancellationToken);
        await shard.Reads.Blocks.PrefetchAsync(places.Values, cancellationToken);
        var views = new List<TransactionView>();
        foreach (var place in places.Values.OrderBy(place => place.Creation))
        {
            views.Add(await shard.Reads.ViewAsync(place, seen, size, cancellationToken));
        }

        return new TransactionList(views, Next: null);
    }
}
