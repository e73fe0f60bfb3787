using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Lookups and expiries for cross-shard transactions (docs/internals/cross-shard.md).</content>
internal sealed partial class LoadedShard
{
    /// <summary>
    /// Finds which shard has each of these transactions. Each shard is searched at least up to its block height in
    /// <paramref name="heights"/>. The shards share one index, so a single index query covers them all.
    /// </summary>
    internal static async ValueTask<Dictionary<TransactionId, int>> FindHoldersAsync(
        IReadOnlyList<LoadedShard> shards, IReadOnlyList<TransactionId> ids, IReadOnlyList<ulong> heights,
        CancellationToken cancellationToken)
    {
        // For many ids, waiting until the blocks are in the index is cheaper than searching each block.
        const int Few = 100;
        foreach (var shard in shards)
        {
            await shard.CatchUpToAsync(heights[shard.Key.Number], cancellationToken);
            try
            {
                if (ids.Count < Few)
                {
                    await shard._chain.Index.DrainForAsync(ids);
                }
                else
                {
                    await shard._chain.Index.DrainAsync();
                }
            }
            catch (StoreException e) when (e is not CorruptRecordException)
            {
                shard._life.ThrowIfUnavailable();
                throw;
            }
        }

        var holders = new Dictionary<TransactionId, int>();
        var keys = shards.Select(shard => shard.Key).ToArray();
        foreach (var (id, shard) in await FindWhileOpenAsync(0))
        {
            holders.TryAdd(id, shard.Number);
        }

        return holders;

        ValueTask<IReadOnlyList<KeyValuePair<TransactionId, ShardKey>>> FindWhileOpenAsync(int next) => next < shards.Count
            ? shards[next]._chain.Index.Lease.WhileOpenAsync(() => FindWhileOpenAsync(next + 1))
            : FindInAllAsync();

        async ValueTask<IReadOnlyList<KeyValuePair<TransactionId, ShardKey>>> FindInAllAsync()
        {
            try
            {
                return await shards[0]._ports.Index.FindHoldersAsync(keys, ids, cancellationToken);
            }
            catch (InsufficientMemoryException)
            {
                // The index of one shard has run out of memory earlier, and that shard must open again. The exception names no shard,
                // so the last one would take it for its own. Repeating the lookup in each shard alone lets the right one notice.
                foreach (var shard in shards)
                {
                    await shard._chain.Index.FindTransactionsAsync(shard.Key, ids, cancellationToken);
                }

                throw;
            }
        }
    }

    /// <summary>
    /// Expires now those overdue pending transactions that a reader wants, so that other shards can release their legs without waiting for
    /// the regular expiry. A shard that cannot write leaves them open.
    /// </summary>
    internal async ValueTask ExpireDueAsync(Func<Reservation, bool> isWanted, CancellationToken cancellationToken)
    {
        var now = Now();
        TransactionId[] tried = [];
        while (_chain.Read(DueIn) is [_, ..] due && !due.SequenceEqual(tried))
        {
            // Send an abort, only to trigger the expiry: any command that names an overdue pending transaction makes it expire. An abort
            // has no other effect on a transaction that is already decided.
            await SubmitAsync([.. due.Select(id => new AbortTransaction(id, Attempt: 1))], default, cancellationToken);
            tried = due;
        }

        TransactionId[] DueIn(ShardState state) => state.PendingByExpiry.TakeWhile(one => one.IsDue(now)).Where(isWanted)
            .Take(ListReservationChanges.PerPage).Select(one => one.Id).ToArray();
    }
}
