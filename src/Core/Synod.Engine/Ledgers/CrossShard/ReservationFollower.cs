using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Updates the participants' legs in the background, after pending transactions were posted, captured, voided or replaced. At most one
/// task runs for a coordinator shard and a participant, and it takes all transactions that wait for this pair together. A participant that
/// misses an update later asks the coordinator shard.
/// </summary>
/// <param name="ledger">The ledger's shards.</param>
internal sealed class ReservationFollower(CrossShardLedger ledger)
{
    private readonly Lock _lock = new();

    // Guarded by _lock. A pair has an entry while its task runs.
    private readonly Dictionary<(int Home, int Participant), List<TransactionId>> _waiting = [];

    /// <summary>Starts updating the legs of the pending transactions that commands have changed.</summary>
    /// <param name="home">The shard that executed the commands.</param>
    /// <param name="executed">The commands, with their results.</param>
    public void Follow(IShard home, IEnumerable<(Command Command, CommandResult Result)> executed)
    {
        TransactionId[] ids =
            [.. executed.Where(one => one.Result is CommandResult.Done).Select(one => ChangedBy(one.Command)).OfType<TransactionId>()];
        if (ids.Length > 0)
        {
            ledger.InBackground(() => FollowAsync(home, [.. ids.Distinct()]));
        }
    }

    private static TransactionId? ChangedBy(Command command) => command switch
    {
        SubmitTransaction submit => submit.Replaces,
        PostPending post => post.Id,
        CapturePending capture => capture.Reservation,
        VoidPending cancel => cancel.Id,
        _ => null,
    };

    private async Task FollowAsync(IShard home, TransactionId[] ids)
    {
        // For many transactions, asking every shard for its legs takes fewer messages than looking up each one's participants.
        if (ids.Length >= ledger.Shards.Count)
        {
            foreach (var participant in ledger.Shards.Where(shard => shard.Key != home.Key))
            {
                Enqueue((home.Key.Number, participant.Key.Number), ids);
            }

            return;
        }

        var found = await Task.WhenAll(
            ids.Select(id => home.RunAsync(new FindShardTransaction(id, ReadConsistency.Local), CancellationToken.None).AsTask()));
        var legs = found.Select(view => view?.Creation).OfType<TransactionEntry>().Where(entry => entry.Agreement is not null)
            .SelectMany(entry => entry.Agreement!.Votes, (entry, vote) => (vote.Shard, entry.Id));
        foreach (var participant in legs.GroupBy(leg => leg.Shard, leg => leg.Id))
        {
            Enqueue((home.Key.Number, participant.Key), participant);
        }
    }

    private void Enqueue((int Home, int Participant) pair, IEnumerable<TransactionId> ids)
    {
        lock (_lock)
        {
            if (_waiting.TryGetValue(pair, out var waiting))
            {
                waiting.AddRange(ids);
                return;
            }

            _waiting.Add(pair, [.. ids]);
        }

        StartNext(pair);
    }

    private void StartNext((int Home, int Participant) pair)
    {
        List<TransactionId> ids;
        lock (_lock)
        {
            ids = _waiting[pair];
            if (ids.Count == 0)
            {
                _waiting.Remove(pair);
                return;
            }

            _waiting[pair] = [];
        }

        ledger.InBackground(async () =>
        {
            try
            {
                await UpdateAsync(pair.Home, ledger.Shards[pair.Participant], ids);
            }
            finally
            {
                StartNext(pair);
            }
        });
    }

    private async Task UpdateAsync(int home, IShard participant, List<TransactionId> ids)
    {
        HomeCursor? cursor = null;
        foreach (var chunk in ids.Distinct().Chunk(LegResolver.HoldsAtOnce))
        {
            var legs = await participant.RunAsync(new FindLegs(home, chunk), CancellationToken.None);
            await ledger.Resolver.ResolveAsync(participant, legs.Holds, isOverdue: _ => false, CancellationToken.None);
            if (legs is { Holds.Count: > 0, Cursors: [var only] })
            {
                cursor = only;
            }
        }

        // Otherwise the next strong read would learn of these changes again, and be repeated.
        if (cursor is { } behind)
        {
            await ledger.Reconciler.AdvanceAsync(participant, behind, Array.Empty<AccountId>(), CancellationToken.None);
        }
    }
}
