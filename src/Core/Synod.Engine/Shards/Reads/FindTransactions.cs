namespace Synod.Engine.Shards;

/// <summary>Reads those of some transactions that a shard has decided, from its local state.</summary>
/// <param name="Ids">The transactions, at most <see cref="MaxIds"/>.</param>
internal sealed record FindTransactions(IReadOnlyList<TransactionId> Ids) : ShardQuery<TransactionList>
{
    /// <summary>The maximum number of ids. It bounds the size of the response.</summary>
    public const int MaxIds = 64;

    internal override async ValueTask<TransactionList> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var places = await shard.PlacesOfAsync(Ids, cancellationToken);
        await shard.Blocks.PrefetchAsync(places.Values, cancellationToken);
        var views = new List<TransactionView>();
        foreach (var id in Ids)
        {
            if (await shard.FindTransactionAsync(id, ReadConsistency.Local, cancellationToken) is { } view)
            {
                views.Add(view);
            }
        }

        return new TransactionList(views, Next: null);
    }
}
