using System.Runtime.CompilerServices;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Lists a shard's transactions, newest first, by time of recording or by effective date. It takes candidates from a
/// <see cref="CandidateSearch"/> or from the range of dates, and then checks each candidate against the whole filter.
/// </summary>
internal sealed partial class TransactionLists(ShardReads shard)
{
    // A page may pass this many entries for each candidate that it may examine. Most entries of a participant are legs, which cost little.
    private const int EntriesPerCandidate = 4;

    /// <summary>The maximum number of entries that a page passes, whether or not they may be transactions.</summary>
    public int MaxEntries { get; init; } = ShardReads.MaxLookedAt;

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

        // One request may look at a limited number of candidates, so each shard of the ledger gets an equal part of that limit.
        var mostLookedAt = shard.Read(s => Math.Max(1, ShardReads.MaxLookedAt / s.Shards));
        var entriesLeft = Math.Min(MaxEntries, EntriesPerCandidate * mostLookedAt);
        var originals = new OriginalReferences(shard);
        var found = new List<TransactionView>();
        var fitting = new List<TransactionEntry>();
        var fittingSize = 0L;
        var lookedAt = 0;
        ChainPlace last = default;
        long room = filter.Ids is null ? shard.PageRoom : PageSize.Max;
        var (candidates, search) = await OrderedCandidatesAsync(filter, after, size, limit + 1, cancellationToken);
        var budget = BudgetFor(filter);
        await foreach (var (place, creation) in candidates)
        {
            var isSpent = lookedAt == mostLookedAt || entriesLeft == 0 || budget is { IsSpent: true } || room <= 0;
            if (isSpent || found.Count + fitting.Count == limit)
            {
                await AddFittingAsync();
                if (isSpent || found.Count == limit)
                {
                    return PageOf(last);
                }
            }

            last = place;
            entriesLeft--;
            lookedAt += creation is null ? 0 : 1;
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
        return PageOf(search is { IsCut: true } ? last : null);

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
        foreach (var made in fitting)
        {
            var then = await shard.AsItWasAsync(places![made.Id], listed.Size, cancellationToken);
            if (filter.Search.Length > 0 && !await HasTextAsync(filter, made, then, cancellationToken))
            {
                continue;
            }

            var view = await shard.ViewAsync(then, listed.Seen, listed.Size, cancellationToken);
            view = view with { Assets = await shard.AssetsOfAsync(view.Creation, cancellationToken) };
            if (filter.Fits(view))
            {
                views.Add(view with { OriginalReference = await originals.OfAsync(view.Creation, cancellationToken) });
            }
        }

        return views;
    }

    // No index knows texts, so nearly all candidates fail here. The check needs only the newest metadata, which costs less than a view.
    private async ValueTask<bool> HasTextAsync(
        TransactionFilter filter, TransactionEntry made, TransactionPlace place, CancellationToken cancellationToken)
    {
        var version = place.Changed ?? place.Creation;
        var block = await shard.Blocks.OfEntryAsync(version, cancellationToken);
        return filter.HasText(made, block.AttachmentOf(version)?.Metadata);
    }

    // True if a page may stop at its time or search limit. Callers that ask by id or reference expect all results on one page, however slow
    // the store is.
    private static bool MayEndEarly(TransactionFilter filter) =>
        filter.Ids is null && filter.Reference == default && filter.OriginalReference == default;

    private PageBudget? BudgetFor(TransactionFilter filter) => MayEndEarly(filter) ? shard.BeginPage() : null;

    /// <summary>The candidates in the order of dates if the filter has a range of dates; otherwise in the order of recording.</summary>
    /// <returns>The candidates, and in the order of recording the search that finds them.</returns>
    private async ValueTask<(IAsyncEnumerable<(ChainPlace Place, ulong? Creation)>, CandidateSearch?)> OrderedCandidatesAsync(
        TransactionFilter filter, ChainPlace? after, ulong size, int expected, CancellationToken cancellationToken)
    {
        if (filter.Dates is { } dates)
        {
            return (await DatedCandidatesAsync(filter, dates, after, size, expected, cancellationToken), null);
        }

        var end = after is { } place ? Math.Min(size, await EndBeforeAsync(place, cancellationToken)) : size;
        var sources = new CandidateSources(shard, size, cancellationToken);

        // The lookup of a search term costs more the longer its range is, so one page covers a limited range.
        var from = MayEndEarly(filter) && sources.TermsOf(filter).Any() ? end - Math.Min(end, shard.EntriesPerSearch) : 0;
        List<CandidateSource> conditions = [.. sources.Of(filter, from)];
        if (sources.LocalAccountOf(filter) is { } account)
        {
            conditions.Add(sources.OfStatement(account));
        }

        var search = new CandidateSearch(conditions, from);
        return (WithPlacesAsync(search.EntriesAsync(end, expected), expected, cancellationToken), search);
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
            yield return (ChainPlace.Of(block.Place(shard.Key.Number, entry)), block.IsLeg(entry) ? null : entry);
        }
    }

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
