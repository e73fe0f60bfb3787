using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>The queries that cross-shard transactions need (docs/internals/cross-shard.md).</content>
internal sealed partial class ShardIncarnation
{
    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Asset?>> AssetsAsync(IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        ReadStateAsync<IReadOnlyList<Asset?>>(s => accounts.Select(s.AssetOf).ToArray());

    /// <inheritdoc/>
    public ValueTask<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken) =>
        ReadStateAsync(s => s.TryGetHold(id, out var hold) ? hold : null);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken)
    {
        var ids = holds.Select(h => h.Id).ToHashSet();
        await ExpireDueAsync(reservation => ids.Contains(reservation.Id), cancellationToken);
        await ConfirmAsync(cancellationToken);

        // Read the state first, and the index second. A pending transaction that ends between the two reads is then found in at least one
        // of them. In the opposite order, its captures could be missed.
        var (size, captures) = _chain.Read(
            s => (s.TreeSize, ids.ToDictionary(id => id, id => s.TryGetPending(id, out var open) ? open.LastCapture : null)));
        try
        {
            return await ReadAsync(await _chain.Index.FindTransactionsAsync(Key, ids, cancellationToken), UnindexedBlocks.None);
        }
        catch (StoreException e) when (e is not CorruptRecordException && _chain.Index.FindUnindexed() is { } unindexed)
        {
            // The index cannot be written, as on a full disk. Reads of the participant's accounts still need these decisions.
            return await ReadAsync(unindexed.AddTo(await _chain.Index.FindIndexedAsync(ids, cancellationToken)), unindexed);
        }

        async ValueTask<IReadOnlyList<HoldDecision>> ReadAsync(
            IReadOnlyDictionary<TransactionId, TransactionPlace> places, UnindexedBlocks newest)
        {
            var reader = new DecisionReader(participant, _identity.Layout, _blocks, newest, _earlier);
            var decisions = new List<HoldDecision>(holds.Count);
            foreach (var hold in holds)
            {
                decisions.Add(places.TryGetValue(hold.Id, out var place)
                    ? await reader.DecisionAsync(hold, place, captures[hold.Id], size, cancellationToken)
                    : await reader.AbortOfAsync(hold, cancellationToken));
            }

            return decisions;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<int>> LastAbortsAsync(
        IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken)
    {
        _life.ThrowIfUnavailable();
        return await _reads.LastAbortsAsync(ids, cancellationToken);
    }

    /// <summary>
    /// Finds which shard has each of these transactions. Each shard is searched at least up to its block height in
    /// <paramref name="heights"/>. The shards share one index, so a single index query covers them all.
    /// </summary>
    internal static async ValueTask<Dictionary<TransactionId, int>> FindHoldersAsync(
        IReadOnlyList<ShardIncarnation> shards, IReadOnlyList<TransactionId> ids, IReadOnlyList<ulong> heights,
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
            ? shards[next]._chain.Index.WhileOpenAsync(() => FindWhileOpenAsync(next + 1))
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

    /// <inheritdoc/>
    public async ValueTask ExpireDueAsync(Func<Reservation, bool> isWanted, CancellationToken cancellationToken)
    {
        var now = Now();
        TransactionId[] tried = [];
        while (_chain.Read(DueIn) is [_, ..] due && !due.SequenceEqual(tried))
        {
            // Send an abort, only to trigger the expiry: any command that names an overdue pending transaction makes it expire. An abort
            // has no other effect on a transaction that is already decided.
            await SubmitAsync([.. due.Select(id => new AbortTransaction(id, Attempt: 1))], cancellationToken);
            tried = due;
        }

        TransactionId[] DueIn(ShardState state) => state.PendingByExpiry.TakeWhile(one => one.IsDue(now)).Where(isWanted)
            .Take(ListReservationChanges.PerPage).Select(one => one.Id).ToArray();
    }
}
