using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>The queries that cross-shard transactions need (docs/internals/cross-shard.md).</content>
internal sealed partial class ShardIncarnation
{
    // The most parts of one pending transaction in one answer. Each answer walks back through all parts that the participant lacks.
    private const int MaxPartsAtOnce = 10_000;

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
        var places = await _chain.Index.FindTransactionsAsync(Key, ids, cancellationToken);
        var decisions = new List<HoldDecision>(holds.Count);
        foreach (var hold in holds)
        {
            if (places.TryGetValue(hold.Id, out var place))
            {
                decisions.Add(await DecisionAsync(participant, hold, place, captures[hold.Id], size, cancellationToken));
            }
            else
            {
                decisions.Add(await AbortOfAsync(hold, cancellationToken));
            }
        }

        return decisions;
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

    private async ValueTask<HoldDecision> DecisionAsync(
        int participant, Hold hold, TransactionPlace place, ulong? lastCapture, ulong size, CancellationToken cancellationToken)
    {
        var known = await _earlier.LoadAsync(place, cancellationToken);
        if (known.Creation.Agreement?.Names(participant, hold.Position) != true)
        {
            // The asking shard must release its prepared leg (the part that it has set aside), because the transaction was decided without
            // that leg: either on a single shard, or with a leg from another attempt.
            return await ReleasedAsync(place.Creation, cancellationToken);
        }

        if (known.Creation is TransactionReserved
            && await CapturesAfterAsync(hold, place.Resolution ?? lastCapture, cancellationToken) is [_, ..] positions)
        {
            var parts = new List<HoldDecision>();
            foreach (var position in positions.Take(MaxPartsAtOnce))
            {
                parts.Add(await PartAsync(position, participant, cancellationToken));
            }

            return parts[0] with { LaterParts = parts.Skip(1).ToArray() };
        }

        return (known.Creation, known.Resolution) switch
        {
            (TransactionPosted posted, _) =>
                await CommittedAsync(place.Creation, posted, posted.Transfers, participant, cancellationToken),
            (_, null) => new HoldDecision(HoldOutcome.Reserved, default, null) { AsOf = size },
            (_, PendingPosted posted) =>
                await CommittedAsync(place.Resolution!.Value, posted, posted.Transfers, participant, cancellationToken),
            _ => await ReleasedAsync(place.Resolution!.Value, cancellationToken),
        };
    }

    /// <summary>
    /// Returns the positions of the captures (partial postings) of a pending transaction that the participant shard has not recorded yet,
    /// the oldest first.
    /// </summary>
    private async ValueTask<List<ulong>> CapturesAfterAsync(Hold hold, ulong? newest, CancellationToken cancellationToken)
    {
        var at = newest;
        var positions = new List<ulong>();
        while (at is { } position && (hold.LastCapture is not { } last || position > last))
        {
            var entry = (await _blocks.OfEntryAsync(position, cancellationToken)).Entry(position);
            if (entry is TransactionPosted)
            {
                positions.Add(position);
            }

            at = entry.Additions?.Capture?.Previous;
        }

        positions.Reverse();
        return positions;
    }

    private async ValueTask<HoldDecision> PartAsync(ulong position, int participant, CancellationToken cancellationToken)
    {
        var part = (TransactionPosted)(await _blocks.OfEntryAsync(position, cancellationToken)).Entry(position);
        var capture = part.Additions!.Capture!;
        return await CommittedAsync(position, part, part.Transfers, participant, cancellationToken) with
        {
            Part = new CapturedPart(part.Id, capture.IsLast) { Previous = capture.Previous },
        };
    }

    private async ValueTask<HoldDecision> AbortOfAsync(Hold hold, CancellationToken cancellationToken)
    {
        var aborted = (await _earlier.LastAbortsAsync([hold.Id], cancellationToken)).GetValueOrDefault(hold.Id);
        return aborted.Attempt >= hold.Attempt
            ? await ReleasedAsync(aborted.Index, cancellationToken)
            : new HoldDecision(HoldOutcome.Undecided, default, null);
    }

    private async ValueTask<HoldDecision> CommittedAsync(
        ulong position, Entry decision, TransferList posted, int participant, CancellationToken cancellationToken) => new(
            HoldOutcome.Committed, await ReferenceAsync(position, cancellationToken), Legs.Of(posted, _identity.Layout, participant))
        {
            EffectiveAt = decision.EffectiveAt,
        };

    private async ValueTask<HoldDecision> ReleasedAsync(ulong entry, CancellationToken cancellationToken) =>
        new(HoldOutcome.Released, await ReferenceAsync(entry, cancellationToken), null);

    private async ValueTask<EntryReference> ReferenceAsync(ulong entry, CancellationToken cancellationToken) =>
        new(entry, (await _blocks.OfEntryAsync(entry, cancellationToken)).Leaf(entry));
}
