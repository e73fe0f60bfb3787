using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Returns this shard's decision on each prepared leg that the shard <paramref name="Participant"/> holds for a transaction which this
/// shard coordinates. The result includes every decision made before this operation.
/// </summary>
[WireName("find-decisions")]
public sealed record FindDecisions([Field(1)] int Participant, [Field(2)] IReadOnlyList<Hold> Holds)
    : ShardOperation<IReadOnlyList<HoldDecision>>
{
    internal override bool ReportsStoreFailure => true;

    internal override async ValueTask<IReadOnlyList<HoldDecision>> ExecuteAsync(
        LoadedShard shard, CancellationToken cancellationToken)
    {
        var ids = Holds.Select(hold => hold.Id).ToHashSet();
        await shard.ExpireDueAsync(reservation => ids.Contains(reservation.Id), cancellationToken);
        await shard.ConfirmAsync(cancellationToken);

        // Read the state first, and the index second. A pending transaction that ends between the two reads is then found in at least one
        // of them. In the opposite order, its captures could be missed.
        var (size, captures) = shard.Read(
            state => (state.TreeSize, ids.ToDictionary(id => id, id => state.TryGetPending(id, out var open) ? open.LastCapture : null)));
        var index = shard.Chain.Index;
        try
        {
            return await ReadAsync(await index.FindTransactionsAsync(shard.Key, ids, cancellationToken), UnindexedBlocks.None);
        }
        catch (StoreException e) when (e is not CorruptRecordException && index.Appends.FindUnindexed() is { } unindexed)
        {
            // The index cannot be written, as on a full disk. Reads of the participant's accounts still need these decisions.
            return await ReadAsync(unindexed.AddTo(await index.FindIndexedAsync(ids, cancellationToken)), unindexed);
        }

        async ValueTask<IReadOnlyList<HoldDecision>> ReadAsync(
            IReadOnlyDictionary<TransactionId, TransactionPlace> places, UnindexedBlocks newest)
        {
            var reader = new DecisionReader(Participant, shard.Identity.Layout, shard.Reads.Blocks, newest, shard.Reads.Earlier);
            var decisions = new List<HoldDecision>(Holds.Count);
            foreach (var hold in Holds)
            {
                decisions.Add(places.TryGetValue(hold.Id, out var place)
                    ? await reader.DecisionAsync(hold, place, captures[hold.Id], size, cancellationToken)
                    : await reader.AbortOfAsync(hold, cancellationToken));
            }

            return decisions;
        }
    }
}
