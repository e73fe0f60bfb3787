using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Loads the facts about earlier transactions that are needed to execute commands, such as whether an id is already used. A shard keeps
/// only accounts and open pending transactions in memory, and finds all other facts through its index.
/// </summary>
internal sealed class EarlierTransactions(ShardKey shard, IShardIndex index, ChosenBlocks blocks)
{
    /// <summary>
    /// The memory budget (<see cref="Footprint"/>) for the earlier transactions that one block's commands refer to. If they need more, the
    /// leader puts fewer commands into the block.
    /// </summary>
    public const int MaxBytes = 8 << 20;

    /// <summary>Returns the commands that copy or compare earlier metadata. An atomic batch with one is returned whole.</summary>
    public static TakenCommands[] MetadataUpdatesIn(TakenCommands commands)
    {
        var (source, first, count) = commands;
        if (source.AreColumns)
        {
            return [];
        }

        TakenCommands[] updates =
        [
            .. Enumerable.Range(first, count)
                .Where(i => source[i] is ChangeMetadata or ChangeAccount { Metadata: not null })
                .Select(i => new TakenCommands(source, i, 1)),
        ];
        return updates.Length > 0 && source.SubmitOptions.IsIndivisible ? [commands] : updates;
    }

    /// <summary>Reads the facts of earlier blocks that a batch of commands needs.</summary>
    /// <param name="state">
    /// The state on which the commands will be executed. The index may be ahead of this state if a newer leader shares the index. Entries
    /// beyond the state are ignored. That is safe, because the acceptors refuse a block from a leader that is behind.
    /// </param>
    /// <param name="ahead">The lookup that was already made for the first commands; null if there was none.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    /// <param name="maxBytes">The limit of the transactions' <see cref="Footprint"/>.</param>
    /// <returns>The facts, and the raw result of looking up the transaction ids in the index.</returns>
    /// <exception cref="HistoryTooLargeException">The transactions exceed the limit.</exception>
    public async ValueTask<(History History, IReadOnlyDictionary<TransactionId, TransactionPlace> LookUp)> ForAsync(
        IReadOnlyList<TakenCommands> commands, ShardState state, LookAhead? ahead, CancellationToken cancellationToken,
        long maxBytes = long.MaxValue)
    {
        var places = await PlacesAsync(commands, ahead, cancellationToken);
        var needed = NeededMetadata(commands, state);
        var aborts = await AbortsAsync(commands, state, cancellationToken);
        if (places.Count == 0 && needed is null && aborts is null)
        {
            return (History.Empty, places);
        }

        var transactions = new Dictionary<TransactionId, KnownTransaction>(places.Count);
        if (places.Count > 1)
        {
            await blocks.PrefetchAsync(places.Values, cancellationToken);
        }

        // In the order of the chain, so that each block is read once however the batch is ordered.
        foreach (var (id, place) in places.Where(p => p.Value.Creation < state.TreeSize).OrderBy(p => p.Value.Creation))
        {
            transactions[id] = await LoadAsync(Before(place, state.TreeSize), cancellationToken);
            maxBytes -= FootprintOf(transactions[id]);
            if (maxBytes < 0)
            {
                throw new HistoryTooLargeException(transactions.Count - 1);
            }
        }

        TransactionId[] related = [.. transactions.Values.SelectMany(RelatedTo).Distinct()];
        foreach (var known in await LoadAsync(related, state.TreeSize, cancellationToken))
        {
            transactions.TryAdd(known.Creation.Id, known);
        }

        var metadata = new Dictionary<AccountId, Metadata?>();
        var newest = new Dictionary<AccountId, Metadata?>();
        if (needed is not null)
        {
            await foreach (var (id, entry, isNewest) in blocks.ReadAheadAsync(needed, one => one.Entry, cancellationToken))
            {
                var block = await blocks.OfEntryAsync(entry, cancellationToken);
                var target = isNewest ? newest : metadata;
                target[id] = block.MetadataOf(entry);
            }
        }

        var changes = needed is null ? null : await ChangesAfterOpeningsAsync(commands, state, cancellationToken);
        return (new History(transactions, metadata, aborts) { NewestMetadata = newest, ChangesAfterOpenings = changes }, places);
    }

    /// <summary>
    /// Looks up the earlier transactions that the next block's commands refer to, while the current block is still being decided.
    /// </summary>
    /// <param name="waiting">The commands.</param>
    /// <param name="before">The current block, which is executed but not in the index.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    /// <returns>
    /// The lookup for the waiting commands, up to the first one that refers to a transaction which the current block changes. Null if all
    /// commands must be looked up after the current block.
    /// </returns>
    public async ValueTask<LookAhead?> AheadAsync(
        IReadOnlyList<TakenCommands> waiting, BlockDraft before, CancellationToken cancellationToken)
    {
        var ids = new List<TransactionId>();
        var count = 0;
        foreach (var commands in waiting)
        {
            var known = ids.Count;
            AddNeeded(commands, ids);
            if (ids.FindIndex(known, before.Concerns) >= 0)
            {
                ids.RemoveRange(known, ids.Count - known);
                break;
            }

            count++;
        }

        if (count == 0)
        {
            return null;
        }

        try
        {
            return new LookAhead([.. waiting.Take(count)], await index.FindTransactionsAsync(shard, ids, cancellationToken));
        }
        catch (StoreException)
        {
            // The caller falls back to the normal lookup, which reports the failure to the clients if it happens again.
            return null;
        }
    }

    /// <summary>
    /// Checks in the background that the index has none of the transactions that these commands refer to. Returns the empty lookup result
    /// if so, and null if the index has one of them or fails. The caller must itself check the blocks that are not in the index yet.
    /// </summary>
    public async Task<IReadOnlyDictionary<TransactionId, TransactionPlace>?> FindNoneAsync(
        IReadOnlyList<TakenCommands> commands, CancellationToken cancellationToken)
    {
        await Task.Yield();
        try
        {
            var places = await PlacesAsync(commands, ahead: null, cancellationToken);
            return places.Count == 0 ? places : null;
        }
        catch (StoreException)
        {
            // The caller falls back to the normal lookup, which reports the failure to the clients if it happens again.
            return null;
        }
    }

    /// <summary>
    /// Returns the last aborted attempt of each of these cross-shard transactions. Ids without an aborted attempt are omitted.
    /// </summary>
    public async ValueTask<Dictionary<TransactionId, AbortedAttempt>> LastAbortsAsync(
        IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        var aborts = new Dictionary<TransactionId, AbortedAttempt>();
        foreach (var (id, entry) in await index.FindAbortsAsync(shard, ids, cancellationToken))
        {
            aborts[id] = await LoadAbortAsync(entry, cancellationToken);
        }

        return aborts;
    }

    private static long FootprintOf(KnownTransaction known) =>
        Footprint.Of(known.Creation) + Footprint.Of(known.Resolution) + Footprint.Of(known.NewestMetadata);

    // Returns the further transactions that must be loaded with this one. For an original transaction, these are its pending refunds. For a
    // pending refund, it is the original. A pending refund may get its effective date now, and that date is compared with the original's.
    private static IEnumerable<TransactionId> RelatedTo(KnownTransaction known) =>
        known is { Creation: TransactionReserved { Original: { } original }, Resolution: null } ? [original] : known.PendingRefunds;

    // Lists the entries that hold the account metadata which the commands need: an account's original metadata, or its newest for a
    // ChangeAccount. Returns null if none is needed. Columnar batches never need account metadata.
    private static List<(AccountId Id, ulong Entry, bool IsNewest)>? NeededMetadata(IReadOnlyList<TakenCommands> commands, ShardState state)
    {
        List<(AccountId, ulong, bool)>? needed = null;
        foreach (var (source, first, count) in commands.Where(taken => !taken.Source.AreColumns))
        {
            for (var i = first; i < first + count; i++)
            {
                if (History.NeededAccount(source[i]) is { } id && state.TryGetAccount(id, out var account))
                {
                    needed ??= [];
                    needed.Add((id, account.OpenedAt, false));
                }
                else if (source[i] is ChangeAccount change && state.TryGetAccount(change.Id, out account))
                {
                    needed ??= [];
                    needed.Add((change.Id, account.Change?.MetadataIndex ?? account.OpenedAt, true));
                }
            }
        }

        return needed;
    }

    // A repeated opening is compared with the debit limits that its account began with. They are in the block of the opening.
    private async ValueTask<Dictionary<ulong, AccountChanged>> ChangesAfterOpeningsAsync(
        IReadOnlyList<TakenCommands> commands, ShardState state, CancellationToken cancellationToken)
    {
        var changes = new Dictionary<ulong, AccountChanged>();
        await foreach (var opening in blocks.ReadAheadAsync(OpeningsAskedWithLimits(commands, state), entry => entry, cancellationToken))
        {
            var row = (await blocks.OfEntryAsync(opening, cancellationToken)).Row;
            var last = Math.Min(opening + History.MaxChangesAfterOpening, row.FirstIndex + (ulong)row.EntryCount - 1);
            for (var entry = opening + 1; entry <= last; entry++)
            {
                // A large block is read in parts, and the entry may be in the next part.
                var block = await blocks.OfEntryAsync(entry, cancellationToken);
                if (block.Entry(entry) is AccountChanged change)
                {
                    changes[entry] = change;
                }
            }
        }

        return changes;
    }

    // Lists the opening entries of the existing accounts that the commands open with debit limits.
    private static List<ulong> OpeningsAskedWithLimits(IReadOnlyList<TakenCommands> commands, ShardState state)
    {
        var openings = new List<ulong>();
        foreach (var (source, first, count) in commands.Where(taken => !taken.Source.AreColumns))
        {
            for (var i = first; i < first + count; i++)
            {
                if (source[i] is OpenAccount { DebitLimits: not null } open && state.TryGetAccount(open.Id, out var account))
                {
                    openings.Add(account.OpenedAt);
                }
            }
        }

        return openings;
    }

    private static void AddNeeded(TakenCommands commands, List<TransactionId> ids)
    {
        var (source, first, count) = commands;
        ids.EnsureCapacity(ids.Count + count);
        for (var i = first; i < first + count; i++)
        {
            if (source.Transactions is { } transactions)
            {
                ids.Add(transactions.IdOf(i));
                if (transactions.PredecessorOf(i) is { } replaced)
                {
                    ids.Add(replaced);
                }
            }
            else if (source.Steps is not { } steps)
            {
                History.AddNeededTransactions(source[i], ids);
            }
            else if (steps.Kind != StepKind.Commit)
            {
                ids.Add(steps.Transactions.IdOf(i));
            }
        }
    }

    private async ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> PlacesAsync(
        IReadOnlyList<TakenCommands> commands, LookAhead? ahead, CancellationToken cancellationToken)
    {
        var ids = new List<TransactionId>();
        foreach (var taken in commands.Skip(ahead?.Count ?? 0))
        {
            AddNeeded(taken, ids);
        }

        if (ids.Count == 0 && ahead is not null)
        {
            return ahead.Places;
        }

        var places = await index.FindTransactionsAsync(shard, ids, cancellationToken);
        if (ahead is null)
        {
            return places;
        }

        // When a block is appended, it can hand only one lookup result back to the index. Here two results are merged, so neither is handed
        // back, and both are disposed of.
        (ahead.Places as IDisposable)?.Dispose();
        (places as IDisposable)?.Dispose();
        return ahead.With(places);
    }

    // Only cross-shard transactions can have aborted attempts, so usually there is nothing to look up.
    private async ValueTask<Dictionary<TransactionId, AbortedAttempt>?> AbortsAsync(
        IReadOnlyList<TakenCommands> commands, ShardState state, CancellationToken cancellationToken)
    {
        var ids = new List<TransactionId>();
        foreach (var taken in commands)
        {
            if (taken.Source.Steps is { Kind: StepKind.Decide })
            {
                AddNeeded(taken, ids);
            }

            if (taken.Source.AreColumns)
            {
                continue;
            }

            for (var i = taken.First; i < taken.First + taken.Count; i++)
            {
                if (History.NeededAbort(taken.Source[i]) is { } id)
                {
                    ids.Add(id);
                }
            }
        }

        if (ids.Count == 0)
        {
            return null;
        }

        var aborts = new Dictionary<TransactionId, AbortedAttempt>();
        foreach (var (id, entry) in await index.FindAbortsAsync(shard, ids, cancellationToken))
        {
            if (entry >= state.TreeSize)
            {
                // The index has an entry beyond this state, so another process has become the leader and has written it.
                throw new DeposedException(blockCannotBeChosen: false);
            }

            aborts[id] = await LoadAbortAsync(entry, cancellationToken);
        }

        return aborts;
    }

    private async ValueTask<AbortedAttempt> LoadAbortAsync(ulong entry, CancellationToken cancellationToken)
    {
        var block = await blocks.OfEntryAsync(entry, cancellationToken);
        return new AbortedAttempt(((TransactionAborted)block.Entry(entry)).Attempt, entry);
    }

    private async ValueTask<KnownChange> LoadChangeAsync(ulong entry, CancellationToken cancellationToken)
    {
        var block = await blocks.OfEntryAsync(entry, cancellationToken);
        var change = (MetadataChanged)block.Entry(entry);
        var metadata = block.MetadataOf(entry);
        var isLeftByErasure = YearEndMark.Alone.Equals(metadata)
            && (await blocks.OfEntryAsync(change.Before, cancellationToken)).MetadataOf(change.Before) is null;
        return new KnownChange(change.Revision, entry, metadata) { IsLeftByErasure = isLeftByErasure };
    }

    /// <summary>Loads a transaction from the entries that created, resolved, changed and reversed it.</summary>
    public async ValueTask<KnownTransaction> LoadAsync(TransactionPlace place, CancellationToken cancellationToken)
    {
        var block = await blocks.OfEntryAsync(place.Creation, cancellationToken);
        var creation = (TransactionEntry)block.Entry(place.Creation);
        Entry? end = null;
        if (place.Resolution is { } resolved)
        {
            var endBlock = await blocks.OfEntryAsync(resolved, cancellationToken);
            end = endBlock.Entry(resolved);
        }

        var resolution = end as ResolutionEntry ?? (end as TransactionPosted)?.ToResolution();
        var known = new KnownTransaction(
            creation, place.Creation, block.MetadataOf(place.Creation), resolution, place.Resolution, ReversedBy: null);
        if (place.Changed is { } changed)
        {
            known = known with { Change = await LoadChangeAsync(changed, cancellationToken) };
        }

        if (place.ReversedBy is { } reversal)
        {
            block = await blocks.OfEntryAsync(reversal, cancellationToken);
            known = known.With((TransactionEntry)block.Entry(reversal), reversal);
        }

        return known;
    }

    /// <summary>
    /// Loads the transactions with these ids, and skips unknown ids. A resolution, reversal or metadata update is included only if it is
    /// among the shard's first <paramref name="size"/> entries.
    /// </summary>
    public async ValueTask<IReadOnlyList<KnownTransaction>> LoadAsync(
        IReadOnlyList<TransactionId> ids, ulong size, CancellationToken cancellationToken)
    {
        if (ids.Count == 0)
        {
            return [];
        }

        var transactions = new List<KnownTransaction>(ids.Count);
        var found = (await index.FindTransactionsAsync(shard, ids, cancellationToken)).Values;
        await blocks.PrefetchAsync(found, cancellationToken);
        foreach (var place in found.OrderBy(place => place.Creation))
        {
            transactions.Add(await LoadAsync(Before(place, size), cancellationToken));
        }

        return transactions;
    }

    private static TransactionPlace Before(TransactionPlace place, ulong size) => place with
    {
        Resolution = place.Resolution < size ? place.Resolution : null,
        ReversedBy = place.ReversedBy < size ? place.ReversedBy : null,
        Changed = place.Changed < size ? place.Changed : null,
    };
}

/// <summary>Thrown if the earlier transactions that a block's commands refer to exceed their memory budget.</summary>
internal sealed class HistoryTooLargeException(int fitting) : Exception($"Only {fitting} of the earlier transactions fit into memory.")
{
    /// <summary>How many of the earlier transactions fitted into the budget.</summary>
    public int Fitting { get; } = fitting;
}
