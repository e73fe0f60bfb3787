using System.Runtime.CompilerServices;

namespace Synod.Runtime;

/// <summary>
/// Lists a shard's transactions, newest first, by time of recording or by effective date. It takes candidates from the narrowest source
/// that the filter allows, such as the index of search terms or an account's statement, and then checks each candidate against the whole
/// filter.
/// </summary>
internal sealed partial class TransactionLists(ShardReads shard)
{
    // How many positions of entries are fetched from the index at a time.
    private const int PlacesAtOnce = 256;

    // The most transactions that are sorted in memory for a list by effective date. If a search term has at most this many, each page reads
    // and sorts them all. If it has more, the list scans the range of dates instead.
    private const int MaxSorted = 1_000;

    // The most entries that a later page of a list of pending transactions scans. Such a page must include the transactions that have ended
    // since the first page, and finds them in the entries written since then. If there are more of those entries than this, the page
    // scans the older entries instead, as for any other status.
    private const ulong MaxNewerEntries = 100_000;

    /// <summary>
    /// Lists the transactions that this shard has decided, newest first. A long search is cut short. The page then has fewer than
    /// <paramref name="limit"/> transactions, or none, and the next page continues the search.
    /// </summary>
    /// <param name="filter">Which transactions.</param>
    /// <param name="after">Only transactions after this place in the list; null to begin with the newest.</param>
    /// <param name="limit">The maximum number of results.</param>
    public async ValueTask<TransactionList> ListAsync(
        TransactionFilter filter, ChainPlace? after, int limit, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var (seen, size) = await shard.ListedAsync(filter.Heights?[shard.Key.Number], cancellationToken);
        if (filter.Authors is { Count: 0 })
        {
            return new TransactionList([], null) { Heights = new([seen.Height]) };
        }

        // One request may look at a limited number of entries, so each shard of the ledger gets an equal part of that limit.
        var mostLookedAt = shard.Read(s => Math.Max(1, ShardReads.MaxLookedAt / s.Shards));
        var originals = new OriginalReferences(shard);
        var found = new List<TransactionView>();
        var fitting = new List<TransactionEntry>();
        var fittingSize = 0L;
        var lookedAt = 0;
        ChainPlace last = default;
        var budget = BudgetFor(filter);
        long room = filter.Ids is null ? shard.PageRoom : PageSize.Max;
        var (candidates, isCut) = await OrderedCandidatesAsync(filter, after, size, limit + 1, cancellationToken);
        await foreach (var (place, creation) in candidates)
        {
            var isSpent = lookedAt == mostLookedAt || budget is { IsSpent: true } || room <= 0;
            if (isSpent || found.Count + fitting.Count == limit)
            {
                await AddFittingAsync();
                if (isSpent || found.Count == limit)
                {
                    return PageOf(last);
                }
            }

            last = place;
            lookedAt++;
            budget?.Count(await shard.Blocks.OfEntryAsync(place.Index, cancellationToken));
            if (creation is { } entry && await FitsAsync(filter, entry, originals, cancellationToken) is { } made)
            {
                fitting.Add(made);
                fittingSize += Footprint.Of(made);
            }

            if (fitting.Count == ChosenBlocks.ReadAhead || fittingSize >= room)
            {
                await AddFittingAsync();
            }
        }

        await AddFittingAsync();
        return PageOf(isCut ? last : null);

        TransactionList PageOf(ChainPlace? next) => new(found, next) { Heights = new([seen.Height]) };

        async ValueTask AddFittingAsync()
        {
            var views = await ViewsAsync(fitting, filter, (seen, size), originals, cancellationToken);
            found.AddRange(views);
            room -= views.Sum(PageSize.Of);
            fitting.Clear();
            fittingSize = 0;
        }
    }

    // Builds the views of several candidates at once, while their blocks are still cached. It then applies the conditions on status and
    // metadata, which need the view.
    private async ValueTask<List<TransactionView>> ViewsAsync(
        List<TransactionEntry> fitting, TransactionFilter filter, (Seen Seen, ulong Size) listed, OriginalReferences originals,
        CancellationToken cancellationToken)
    {
        var views = new List<TransactionView>();
        var places = fitting.Count == 0 ? null : await shard.PlacesOfAsync(fitting.ConvertAll(made => made.Id), cancellationToken);
        await shard.Blocks.PrefetchAsync(places?.Values ?? [], cancellationToken);
        await originals.PrefetchAsync(fitting, cancellationToken);
        foreach (var id in fitting.Select(made => made.Id))
        {
            var then = await shard.AsItWasAsync(places![id], listed.Size, cancellationToken);
            var view = await shard.ViewAsync(then, listed.Seen, listed.Size, cancellationToken);
            view = view with { Assets = await shard.AssetsOfAsync(view.Creation, cancellationToken) };
            if (filter.Fits(view))
            {
                views.Add(view with { OriginalReference = await originals.OfAsync(view.Creation, cancellationToken) });
            }
        }

        return views;
    }

    // True if a page may stop at its time or search limit. Callers that ask by id or reference expect all results on one page, however slow
    // the store is.
    private static bool MayEndEarly(TransactionFilter filter) =>
        filter.Ids is null && filter.Reference == default && filter.OriginalReference == default;

    private PageBudget? BudgetFor(TransactionFilter filter) => MayEndEarly(filter) ? shard.BeginPage() : null;

    /// <summary>The candidates in the order of dates if the filter has a range of dates; otherwise in the order of recording.</summary>
    /// <returns>The candidates, and whether the list goes on after the last of them.</returns>
    private async ValueTask<(IAsyncEnumerable<(ChainPlace Place, ulong? Creation)> Candidates, bool IsCut)> OrderedCandidatesAsync(
        TransactionFilter filter, ChainPlace? after, ulong size, int expected, CancellationToken cancellationToken)
    {
        if (filter.Dates is { } dates)
        {
            return (DatedCandidatesAsync(filter, dates, after, size, expected, cancellationToken), false);
        }

        var end = after is { } place ? Math.Min(size, await EndBeforeAsync(place, cancellationToken)) : size;
        if (filter.PartOf is { } pending)
        {
            return (WithPlacesAsync(shard.CapturesAsync(pending, end, size, cancellationToken), expected, cancellationToken), false);
        }

        // One page searches only a limited range of entries for a search term. The entry at the end of that range is added as a last
        // candidate, even if it lacks the term, so that it becomes the cursor of the next page.
        var from = MayEndEarly(filter) && TermOf(filter) is not null ? end - Math.Min(end, shard.EntriesPerSearch) : 0;
        var entries = CandidatesAsync(filter, from, end, size, cancellationToken);
        if (from > 0)
        {
            entries = EndAtAsync(entries, from);
        }

        return (WithPlacesAsync(entries, expected, cancellationToken), from > 0);
    }

    private static async IAsyncEnumerable<ulong> EndAtAsync(IAsyncEnumerable<ulong> entries, ulong last)
    {
        await foreach (var entry in entries)
        {
            if (entry <= last)
            {
                break;
            }

            yield return entry;
        }

        yield return last;
    }

    /// <summary>
    /// Returns the transaction that the entry at a position created; null if it created none, or if the transaction does not match the
    /// filter.
    /// </summary>
    private async ValueTask<TransactionEntry?> FitsAsync(
        TransactionFilter filter, ulong entry, OriginalReferences originals, CancellationToken cancellationToken)
    {
        var block = await shard.Blocks.OfEntryAsync(entry, cancellationToken);
        if (block.Entry(entry) is not TransactionEntry made)
        {
            return null;
        }

        if (!filter.Fits(made, filter.Asset is null ? null : await shard.AssetsOfAsync(made, cancellationToken)))
        {
            return null;
        }

        if (filter.OriginalReference != default && filter.OriginalReference != await originals.OfAsync(made, cancellationToken))
        {
            return null;
        }

        if (filter.Authors is { } authors && !authors.Contains(await shard.AuthorOfAsync(block.Row, entry, cancellationToken)))
        {
            return null;
        }

        return made;
    }

    private async IAsyncEnumerable<(ChainPlace Place, ulong? Creation)> WithPlacesAsync(
        IAsyncEnumerable<ulong> candidates, int expected, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var entry in shard.Blocks.ReadAheadAsync(candidates, entry => entry, expected, cancellationToken))
        {
            var block = await shard.Blocks.OfEntryAsync(entry, cancellationToken);
            yield return (ChainPlace.Of(block.Place(shard.Key.Number, entry)), entry);
        }
    }

    /// <summary>
    /// Returns the positions of the entries that may match the filter, newest first. They come from the transactions that the filter names,
    /// from a search term, from the account's statement, or from the pending transactions. Only a filter that allows none of these scans
    /// all entries.
    /// </summary>
    private async IAsyncEnumerable<ulong> CandidatesAsync(
        TransactionFilter filter, ulong from, ulong before, ulong size, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await FewNamedAsync(filter, size, cancellationToken) is { } named)
        {
            foreach (var entry in named.Where(entry => entry < before))
            {
                yield return entry;
            }

            yield break;
        }

        if (TermOf(filter) is { } term)
        {
            FoundEntries entries;
            do
            {
                entries = await shard.Index.FindEntriesAsync(shard.Key, term, from, before, PlacesAtOnce, cancellationToken);
                foreach (var entry in entries.Entries)
                {
                    before = entry;
                    yield return entry;
                }
            }
            while (entries.Entries.Count == PlacesAtOnce);

            // The part of the index that an older version wrote has no search terms, so those entries are scanned one by one below.
            before = Math.Min(before, entries.From);
        }
        else if (filter.Account is null && filter.Status == TransactionStatus.Pending
            && await FewPendingAsync(size, cancellationToken) is { } pending)
        {
            var places = await shard.Index.FindTransactionsAsync(shard.Key, pending, cancellationToken);
            foreach (var entry in places.Values.Select(p => p.Creation).Where(entry => entry < before).OrderDescending())
            {
                yield return entry;
            }

            yield break;
        }

        await foreach (var entry in EntriesAsync(TermOf(filter) is null ? filter.Account : null, before, cancellationToken))
        {
            yield return entry;
        }
    }

    /// <summary>
    /// Returns the positions of the transactions that the filter selects by id, or as the captures (partial postings) and refunds of an
    /// original transaction, newest first. Returns null if the filter has no such condition, or if an original has too many captures and
    /// refunds.
    /// </summary>
    private async ValueTask<IReadOnlyList<ulong>?> FewNamedAsync(TransactionFilter filter, ulong size, CancellationToken cancellationToken)
    {
        if (filter is { Ids: null, PartOf: { } pending })
        {
            return await FewCapturesAsync(pending, size, cancellationToken);
        }

        if (filter.Ids is not { } ids)
        {
            return await FewDescendantsAsync(filter, size, cancellationToken);
        }

        var places = await shard.PlacesOfAsync([.. ids.Distinct()], cancellationToken);
        return [.. places.Values.Select(place => place.Creation).Where(entry => entry < size).OrderDescending()];
    }

    /// <summary>
    /// Returns the positions of the entries in an account's statement, newest first. Without an account, returns the positions of all
    /// entries.
    /// </summary>
    private async IAsyncEnumerable<ulong> EntriesAsync(
        AccountId? account, ulong before, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (account is not { } id)
        {
            while (before > 0)
            {
                before--;
                yield return before;
            }

            yield break;
        }

        var place = shard.Read(s => s.PlaceOf(id));
        var hasMore = place >= 0;
        while (hasMore)
        {
            var lines = await shard.Index.StatementAsync(shard.Key, new AccountRef(id, place), before, PlacesAtOnce, cancellationToken);
            foreach (var line in lines)
            {
                before = line.Index;
                yield return line.Index;
            }

            hasMore = lines.Count == PlacesAtOnce;
        }
    }

    /// <summary>
    /// Returns the search term by which the index finds the filter's transactions; null if there is none. The filter's account is used as a
    /// term only if it belongs to another shard. For an account of this shard, its statement already lists the entries.
    /// </summary>
    private SearchTerm? TermOf(TransactionFilter filter) =>
        filter.Term ?? (filter.Account is { } account && !IsHere(account) ? SearchTerm.Of(account) : null);

    private bool IsHere(AccountId account) => shard.Read(s => s.Layout).ShardOf(account) == shard.Key.Number;

    /// <summary>
    /// Returns the ids of the transactions that were pending when the tree had <paramref name="size"/> entries, possibly with extra ones.
    /// Returns null if too many transactions are pending, or too many entries are newer.
    /// </summary>
    private async ValueTask<IReadOnlyCollection<TransactionId>?> FewPendingAsync(ulong size, CancellationToken cancellationToken)
    {
        var (pending, now) = shard.Read(s => (s.PendingIds.Count <= ShardReads.MaxLookedAt ? s.PendingIds.ToHashSet() : null, s.TreeSize));
        if (pending is null || now > size + MaxNewerEntries)
        {
            return null;
        }

        for (var entry = size; entry < now; entry++)
        {
            var block = await shard.Blocks.OfEntryAsync(entry, cancellationToken);
            if (!block.IsPosting(entry) && EndedBy(block.Entry(entry)) is { } ended)
            {
                pending.Add(ended);
            }
        }

        return pending;
    }

    private static TransactionId? EndedBy(Entry entry) => (entry as ResolutionEntry ?? (entry as TransactionPosted)?.ToResolution())?.Id;

    /// <summary>
    /// Converts a list's cursor, which may come from another shard, to a position in this shard's tree. The list is newest first, so it
    /// continues with the entries before the returned position.
    /// </summary>
    private async ValueTask<ulong> EndBeforeAsync(ChainPlace place, CancellationToken cancellationToken)
    {
        if (place.Shard == shard.Key.Number)
        {
            return place.Index;
        }

        // Entries with the same time are listed by shard number. So a shard with a higher number than the cursor's has yet to list its
        // entries of that time.
        var time = shard.Key.Number > place.Shard ? place.Time : new Timestamp(place.Time.Microseconds - 1);
        return await shard.Index.BlockAtAsync(shard.Key, time, cancellationToken) is { } block ? ShardReads.EndOf(block) : 0;
    }
}
