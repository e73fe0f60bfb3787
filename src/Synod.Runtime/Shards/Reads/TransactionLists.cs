using System.Runtime.CompilerServices;

namespace Synod.Runtime;

/// <summary>A shard's lists of transactions, newest first, in the order of recording or of effective dates.</summary>
internal sealed partial class TransactionLists(ShardReads shard)
{
    // How many places the index is asked for at a time.
    private const int PlacesAtOnce = 256;

    // Up to this many transactions of a search term are read and sorted for each page. If there are more, the range of dates is scanned
    // instead.
    private const int MaxSorted = 1_000;

    // Reservations that ended after a list began are searched for in at most this many newer entries. Beyond that they are left out.
    private const ulong MaxSince = 100_000;

    /// <summary>
    /// Transactions that this shard has decided, newest first. A long search is cut short: the page then has fewer than
    /// <paramref name="limit"/>, or none, and the next page continues.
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

        // The shards of a ledger share one request's budget of entries.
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

    // Looks up several transactions at once, while their blocks are still cached. Status and metadata are known only after that.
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

    // Callers that name their transactions expect all of them on one page, however slow the store is.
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

        // The last candidate of a search that is cut is the entry at which it ends, whether that has the term or not.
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

    /// <summary>The transaction that an entry created; null if it created none, or if that does not match the filter.</summary>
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
    /// A superset of the entries that fit, newest first: from search terms, from the account's statement, or from the open reservations.
    /// Only a filter that has none of these reads all entries.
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

            // The index of an older program has no terms: its entries are read one by one.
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

    /// <summary>The entries of the transactions that the filter names by id or by their original, newest first; else null.</summary>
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

    /// <summary>The entries of an account of this shard, or all, newest first.</summary>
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
    /// The search term for the filter; null if it has none, or if it names an account of this shard, whose statement is used instead.
    /// </summary>
    private SearchTerm? TermOf(TransactionFilter filter) =>
        filter.Term ?? (filter.Account is { } account && !IsHere(account) ? SearchTerm.Of(account) : null);

    private bool IsHere(AccountId account) => shard.Read(s => s.Layout).ShardOf(account) == shard.Key.Number;

    /// <summary>The reservations that were open when the tree had this many entries, maybe among others; null if they are many.</summary>
    private async ValueTask<IReadOnlyCollection<TransactionId>?> FewPendingAsync(ulong size, CancellationToken cancellationToken)
    {
        var (pending, now) = shard.Read(s => (s.PendingIds.Count <= ShardReads.MaxLookedAt ? s.PendingIds.ToHashSet() : null, s.TreeSize));
        if (pending is null || now > size + MaxSince)
        {
            return pending;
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
    /// Converts a place in a list to a position in this shard's tree. Entries before that position come after the place in the list.
    /// </summary>
    private async ValueTask<ulong> EndBeforeAsync(ChainPlace place, CancellationToken cancellationToken)
    {
        if (place.Shard == shard.Key.Number)
        {
            return place.Index;
        }

        // Entries of the same time come after those of shards with smaller numbers.
        var time = shard.Key.Number > place.Shard ? place.Time : new Timestamp(place.Time.Microseconds - 1);
        return await shard.Index.BlockAtAsync(shard.Key, time, cancellationToken) is { } block ? ShardReads.EndOf(block) : 0;
    }
}
