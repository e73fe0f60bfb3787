namespace Synod.Runtime;

/// <content>The queries of transactions across shards (docs/internals/cross-shard.md).</content>
internal sealed partial class ShardIncarnation
{
    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Asset?>> AssetsAsync(IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        ReadStateAsync<IReadOnlyList<Asset?>>(s => accounts.Select(s.AssetOf).ToArray());

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Hold>> HoldsOfAsync(IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        ReadStateAsync(s => s.HoldsOf(accounts));

    /// <inheritdoc/>
    public ValueTask<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken) =>
        ReadStateAsync(s => s.TryGetHold(id, out var hold) ? hold : null);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Hold>> HoldsAsync(CancellationToken cancellationToken) =>
        ReadStateAsync<IReadOnlyList<Hold>>(s => s.Holds.ToArray());

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken)
    {
        await ExpireAsync(holds, cancellationToken);
        await ConfirmAsync(cancellationToken);
        var ids = holds.Select(h => h.Id).ToHashSet();

        // The state before the index: a reservation that ends between the two reads must be in one of them, or its parts would be missed.
        var captures = _chain.Read(s => ids.ToDictionary(id => id, id => s.TryGetPending(id, out var open) ? open.LastCapture : null));
        var places = await _chain.Index.FindTransactionsAsync(Key, ids, cancellationToken);
        var decisions = new List<HoldDecision>(holds.Count);
        foreach (var hold in holds)
        {
            if (places.TryGetValue(hold.Id, out var place))
            {
                decisions.Add(await DecisionAsync(participant, hold, place, captures[hold.Id], cancellationToken));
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
    /// Finds the shard of each of these transactions. Each shard answers as of the block at its height or a later one. The shards share
    /// one index, which is asked once.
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
            : shards[0]._ports.Index.FindHoldersAsync(keys, ids, cancellationToken);
    }

    /// <summary>Expires due reservations ahead of their turn, so that their holds on other shards can be released.</summary>
    private async ValueTask ExpireAsync(IReadOnlyList<Hold> holds, CancellationToken cancellationToken)
    {
        var now = Now();
        var due = _chain.Read(s => holds.Where(h => s.TryGetPending(h.Id, out var reservation) && reservation.IsDue(now)).ToArray());
        if (due.Length > 0)
        {
            // A command that names a due reservation makes it expire. Aborting a decided attempt has no other effect.
            await SubmitAsync([.. due.Select(h => new AbortTransaction(h.Id, h.Attempt))], cancellationToken);
        }
    }

    private async ValueTask<HoldDecision> DecisionAsync(
        int participant, Hold hold, TransactionPlace place, ulong? lastCapture, CancellationToken cancellationToken)
    {
        var known = await _earlier.LoadAsync(place, cancellationToken);
        if (known.Creation.Agreement?.Names(participant, hold.Position) != true)
        {
            // Decided without this leg: on one shard, or with a leg that was prepared at another time.
            return await ReleasedAsync(place.Creation, cancellationToken);
        }

        if (known.Creation is TransactionReserved
            && await NextPartAsync(hold, place.Resolution ?? lastCapture, cancellationToken) is { } position)
        {
            var part = (TransactionPosted)(await _blocks.OfEntryAsync(position, cancellationToken)).Entry(position);
            return await CommittedAsync(position, part, part.Transfers, participant, cancellationToken) with
            {
                Part = new CapturedPart(part.Id, part.Additions!.Capture!.IsLast),
            };
        }

        return (known.Creation, known.Resolution) switch
        {
            (TransactionPosted posted, _) =>
                await CommittedAsync(place.Creation, posted, posted.Transfers, participant, cancellationToken),
            (_, null) => new HoldDecision(HoldOutcome.Reserved, default, null),
            (_, PendingPosted posted) =>
                await CommittedAsync(place.Resolution!.Value, posted, posted.Transfers, participant, cancellationToken),
            _ => await ReleasedAsync(place.Resolution!.Value, cancellationToken),
        };
    }

    /// <summary>The first part of a reservation that a participant has not recorded yet; null for none.</summary>
    private async ValueTask<ulong?> NextPartAsync(Hold hold, ulong? newest, CancellationToken cancellationToken)
    {
        var at = newest;
        ulong? next = null;
        while (at is { } position && (hold.LastCapture is not { } last || position > last))
        {
            var entry = (await _blocks.OfEntryAsync(position, cancellationToken)).Entry(position);
            if (entry is TransactionPosted)
            {
                next = position;
            }

            at = entry.Additions?.Capture?.Previous;
        }

        return next;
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
