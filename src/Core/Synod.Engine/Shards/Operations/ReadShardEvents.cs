using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Reads a shard's events in chain order, from the shard's local state. Events are read from the stored chain and not queued, so a slow or
/// absent reader costs the shard nothing. If the chain ends before <paramref name="From"/>, the result has no events and points to the
/// chain's end.
/// </summary>
/// <param name="Filter">Which events.</param>
/// <param name="From">Only entries from this position of the tree on.</param>
/// <param name="Limit">The maximum number of results.</param>
/// <param name="MostLookedAt">The maximum number of entries to read.</param>
/// <param name="Timeline">
/// The timeline in which the reader read the entry before <paramref name="From"/>. Each recovery with data loss begins a new timeline, so
/// this reveals whether the reader has seen entries that are now lost.
/// </param>
[WireName("read-shard-events")]
internal sealed record ReadShardEvents(
    [Field(1)] EventFilter Filter, [Field(2)] ulong From, [Field(3)] int Limit, [Field(4)] int MostLookedAt,
    [Field(5)] Timeline Timeline = default)
    : ShardOperation<ShardEvents>
{
    public override bool ReadsHistory => true;

    internal override async ValueTask<ShardEvents> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var isBeyond = await shard.Reads.IsBeyondAsync(state => From > state.TreeSize, cancellationToken);
        var (size, signers) = shard.Read(state => (state.TreeSize, state.Signers));
        if (shard.Reads.FindFork(new ShardPosition(From, Timeline)) is { } fork)
        {
            return new ShardEvents([], fork.Entries, null) { Timeline = fork.Timeline, IsLost = true };
        }

        if (isBeyond)
        {
            // The chain may have grown since the check. Keep the returned position below From, so that the caller still sees that its
            // cursor was beyond the end.
            var kept = shard.Reads.PositionAfter(Math.Min(size, From - 1));
            return new ShardEvents([], kept.Entries, null) { Timeline = kept.Timeline };
        }

        var end = Math.Min(size, From + (ulong)MostLookedAt);
        var next = From;
        ChainPlace? last = null;
        var events = new List<LedgerEvent>();
        var originals = new OriginalReferences(shard.Reads);
        var budget = shard.Reads.BeginPage();
        long room = shard.Reads.PageRoom;
        while (next < end && events.Count < Limit && !budget.IsSpent && room > 0)
        {
            var candidates = new List<EntryInBlock>();
            for (var held = 0L; next < end && candidates.Count < Limit - events.Count && !budget.IsSpent && held < room; next++)
            {
                var found = new EntryInBlock(next, await shard.Reads.Blocks.OfEntryAsync(next, cancellationToken));
                budget.Count(found.Block);
                if (Filter.Takes(LedgerEvent.KindOf(found.Entry)))
                {
                    candidates.Add(found);

                    // An entry about an earlier transaction also loads that transaction, whose size is not known yet. So count an estimate
                    // against the page's room. The estimate is large enough that one round of this loop loads no more such transactions
                    // than are prefetched at once.
                    held += Footprint.Of(found.Entry) + (found.Transaction is null ? 0 : (room / ChosenBlocks.ReadAhead) + 1);
                }

                last = ChainPlace.Of(found.Block.Place(shard.Key.Number, next));
            }

            var fitting = (await EventsOfAsync(candidates, shard.Reads, cancellationToken)).Where(Filter.Fits).ToArray();
            if (Filter.HasBalances)
            {
                var lapses = await ReadLapsesAsync(candidates, shard.Reads, cancellationToken);
                fitting = await BalanceChanges.AddAsync(fitting, lapses, Filter, shard.Reads, cancellationToken);
            }

            await originals.PrefetchAsync(fitting.Select(happened => happened.Creation), cancellationToken);
            foreach (var happened in fitting)
            {
                events.Add(await DescribeAsync(happened, shard.Reads, originals, cancellationToken));
                room -= PageSize.Of(events[^1]);
                if (room <= 0)
                {
                    next = happened.Place.Index + 1;
                    last = ChainPlace.Of(happened.Place);
                    break;
                }
            }
        }

        var marked = events.ConvertAll(happened => happened with { Timeline = signers.TimelineOf(happened.Place.Index + 1) });
        return new ShardEvents(marked, next, next < size ? last : null) { Timeline = next > From ? signers.TimelineOf(next) : Timeline };
    }

    private static async ValueTask<ImmediateLapses> ReadLapsesAsync(
        List<EntryInBlock> entries, ShardReads shard, CancellationToken cancellationToken)
    {
        var lapses = new ImmediateLapses(shard);
        foreach (var (index, block) in entries)
        {
            await lapses.NoteAsync(index, block, cancellationToken);
        }

        return lapses;
    }

    private static async ValueTask<LedgerEvent> DescribeAsync(
        LedgerEvent happened, ShardReads shard, OriginalReferences originals, CancellationToken cancellationToken) => happened switch
        {
            { Creation: { } creation } => happened with
            {
                Rest = happened.Entry is (PendingVoided or PendingExpired) and { Additions.Capture.Previous: { } last }
                    ? await RestAsync(creation.Transfers, last, shard, cancellationToken)
                    : null,
                DroppedAccounts = await shard.DroppedAccountsAsync(creation, happened.Entry, happened.Place.Index, cancellationToken),
                Assets = happened.Transfers.Count == 0 ? null : await shard.AssetsOfAsync(creation, cancellationToken),
                OriginalReference = creation.Parent is null ? null : await originals.OfAsync(creation, cancellationToken),
            },

            // This entry is this shard's part of a cross-shard transaction. Each of its transfers has an account on this shard, which gives
            // the transfer's asset. Only the shard that decided the transaction has the metadata.
            { Entry: HoldCommitted leg } => happened with
            {
                Assets = new([.. leg.Transfers.Select(one => (shard.AssetOf(one.Debit) ?? shard.AssetOf(one.Credit))!.Value)]),
                Metadata = null,
            },
            _ => happened,
        };

    // Computes the amounts of a pending transaction that were never captured (posted in part), since the entry that voids or expires it
    // does not store them. That entry links to the last capture, and each capture links to the previous one.
    private static async ValueTask<TransferList> RestAsync(
        TransferList reserved, ulong? capture, ShardReads shard, CancellationToken cancellationToken)
    {
        while (capture is { } index)
        {
            var part = (TransactionPosted)(await shard.Blocks.OfEntryAsync(index, cancellationToken)).Entry(index);
            reserved = reserved.Less(part.Transfers);
            capture = part.Additions!.Capture!.Previous;
        }

        return reserved;
    }

    private static async ValueTask<IEnumerable<LedgerEvent>> EventsOfAsync(
        List<EntryInBlock> entries, ShardReads shard, CancellationToken cancellationToken)
    {
        // An entry that ends a pending transaction or changes metadata does not repeat the transaction's details, so look those up.
        TransactionId[] ids = [.. entries.Select(found => found.Transaction).OfType<TransactionId>()];
        var places = ids.Length == 0 ? null : await shard.PlacesOfAsync(ids, cancellationToken);
        await shard.Blocks.PrefetchAsync(places?.Values ?? [], cancellationToken);
        var events = new List<LedgerEvent>(entries.Count);

        // Process the entries in the order in which their transactions were created, so that each creating block is read once.
        foreach (var found in entries.OrderBy(found => found.Transaction is { } id ? places![id].Creation : found.Index))
        {
            var at = found.Block.Place(shard.Key.Number, found.Index);
            var trace = BlockTraces.OfProcess.Find(found.Block.Row.Hash, found.Index);
            if (found.Transaction is not { } id)
            {
                var own = found.Block.MetadataOf(found.Index);
                events.Add(new LedgerEvent(at, found.Entry, found.Entry as TransactionEntry, own) { TraceParent = trace });
                continue;
            }

            var place = places![id];
            var creation = (TransactionEntry)(await shard.Blocks.OfEntryAsync(place.Creation, cancellationToken)).Entry(place.Creation);
            var metadata = found.Entry is MetadataChanged
                ? found.Block.MetadataOf(found.Index)
                : await shard.MetadataOfAsync(await shard.AsItWasAsync(place, found.Index, cancellationToken), cancellationToken);
            events.Add(new LedgerEvent(at, found.Entry, creation, metadata) { TraceParent = trace });
        }

        return events.OrderBy(happened => happened.Place.Index);
    }

    private readonly record struct EntryInBlock(ulong Index, ReadBlock Block)
    {
        public Entry Entry { get; } = Block.Entry(Index);

        /// <summary>The earlier transaction that the entry is about; null for none.</summary>
        public TransactionId? Transaction => (Entry as ResolutionEntry)?.Id ?? (Entry as MetadataChanged)?.Id;
    }
}
