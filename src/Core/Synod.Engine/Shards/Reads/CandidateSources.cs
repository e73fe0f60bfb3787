using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>Builds a <see cref="CandidateSource"/> for each condition of a filter that needs no scan of the chain.</summary>
/// <param name="shard">The shard that is searched.</param>
/// <param name="size">The size of the tree that is read.</param>
/// <param name="cancellationToken">Stops the reading.</param>
internal sealed class CandidateSources(ShardReads shard, ulong size, CancellationToken cancellationToken)
{
    // Some conditions are found only as a whole set. Such a set is loaded once it has at most this many entries for each one of a probe,
    // so that the largest probe loads a set of ShardReads.MaxLookedAt.
    private const int LoadedPerProbed = 16;

    // A later page of a list of pending transactions must include those that have ended since the first page, and finds them in the
    // entries written since then. It scans at most this many of them for each transaction that it may load.
    private const ulong ScannedPerLoaded = 10;

    // The most transactions with one reference whose captures and refunds are collected.
    private const int MaxOriginals = 1_000;

    /// <summary>Returns the sources of a filter's conditions, the cheapest first, except for an account of this shard.</summary>
    /// <param name="filter">The filter.</param>
    /// <param name="from">Search terms are looked up only from this position on.</param>
    public IEnumerable<CandidateSource> Of(TransactionFilter filter, ulong from)
    {
        if (filter.Ids is { } ids)
        {
            yield return OfSet(async _ => await CreationsAsync([.. ids.Distinct()]));
        }

        foreach (var term in TermsOf(filter))
        {
            yield return OfTerm(term, from);
        }

        if (filter.PartOf is { } pending)
        {
            yield return OfCaptures(pending);
        }

        if (filter.Status == TransactionStatus.Pending)
        {
            yield return OfSet(max => PendingAsync(filter.Account, max));
        }

        if (filter.OriginalReference != default)
        {
            yield return OfSet(max => DescendantsAsync(filter.OriginalReference, max));
        }
    }

    /// <summary>Returns the source of the entries in the statement of an account of this shard.</summary>
    public CandidateSource OfStatement(AccountRef account) => async (before, count) =>
    {
        var lines = account.Place < 0 ? [] : await shard.Index.StatementAsync(shard.Key, account, before, count, cancellationToken);
        return Probe.Of([.. lines.Select(line => line.Index)], count);
    };

    /// <summary>Returns a filter's search terms. Its account is one only if it is on another shard, and so has no statement here.</summary>
    public IEnumerable<SearchTerm> TermsOf(TransactionFilter filter)
    {
        if (filter.Reference != default)
        {
            yield return SearchTerm.Of(filter.Reference);
        }

        foreach (var pair in filter.Metadata.Pairs)
        {
            yield return SearchTerm.Of(pair);
        }

        if (filter.Account is { } account && LocalAccountOf(filter) is null)
        {
            yield return SearchTerm.Of(account);
        }
    }

    /// <summary>Returns a filter's account if it belongs to this shard. Its place is negative if it does not exist.</summary>
    public AccountRef? LocalAccountOf(TransactionFilter filter) => filter.Account is { } id
        ? shard.Read(s => s.Layout.ShardOf(id) == shard.Key.Number ? new AccountRef(id, s.PlaceOf(id)) : (AccountRef?)null)
        : null;

    private static TransactionId? EndedBy(Entry entry) => (entry as ResolutionEntry ?? (entry as TransactionPosted)?.ToResolution())?.Id;

    // The function loads the set's positions, or returns null if there are more than it is allowed.
    private CandidateSource OfSet(Func<int, ValueTask<IEnumerable<ulong>?>> load)
    {
        ulong[]? set = null;
        var tried = 0;
        return async (before, count) =>
        {
            var max = Math.Min(count * LoadedPerProbed, ShardReads.MaxLookedAt);
            if (set is null && max > tried)
            {
                tried = max;
                set = (await load(max))?.Where(entry => entry < size).OrderDescending().ToArray();
            }

            return set is null ? new Probe([], before) : Probe.Of([.. set.SkipWhile(entry => entry >= before).Take(count)], count);
        };
    }

    private CandidateSource OfTerm(SearchTerm term, ulong from) => async (before, count) =>
    {
        // The part of the index that an older version wrote has no search terms, so the probe does not cover it.
        var found = await shard.Index.FindEntriesAsync(shard.Key, term, from, before, count, cancellationToken);
        return Probe.Of(found.Entries, count, Math.Max(from, found.From));
    };

    // Each capture links to the previous one. So the walk cannot jump to a position, and may lag behind the search.
    private CandidateSource OfCaptures(TransactionId pending)
    {
        ulong? reached = null;
        return async (before, count) =>
        {
            // Each link may need a read of a block, and a page checks its time only between probes.
            var links = Math.Min(count, ChosenBlocks.ReadAhead);
            var after = reached ?? (before < size ? before : null);
            var captures = await shard.CapturesAsync(pending, after, cancellationToken).Take(links).ToListAsync(cancellationToken);
            reached = Probe.Of(captures, links).Floor;
            return new Probe(captures.FindAll(capture => capture < before), reached.Value);
        };
    }

    private async ValueTask<IEnumerable<ulong>> CreationsAsync(IReadOnlyCollection<TransactionId> ids) =>
        (await shard.PlacesOfAsync(ids, cancellationToken)).Values.Select(place => place.Creation);

    // Finds the transactions that were pending in the tree that is read, possibly with extra ones.
    private async ValueTask<IEnumerable<ulong>?> PendingAsync(AccountId? account, int max)
    {
        var (pending, now) = shard.Read(s =>
            ((account is { } id ? s.PendingIdsOf(id) : s.PendingIds).Take(max + 1).ToHashSet(), s.TreeSize));
        if (pending.Count > max || now > size + (ScannedPerLoaded * (ulong)max))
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

        return await CreationsAsync(pending);
    }

    // Finds the captures and refunds of the transactions with a reference. Each links to the previous one, so they need no index.
    private async ValueTask<IEnumerable<ulong>?> DescendantsAsync(Reference reference, int max)
    {
        var maxOriginals = Math.Min(max, MaxOriginals);
        var originals = await shard.Index.FindEntriesAsync(shard.Key, SearchTerm.Of(reference), size, maxOriginals + 1, cancellationToken);
        if (originals.From > 0 || originals.Entries.Count > maxOriginals)
        {
            return null;
        }

        await shard.Blocks.PrefetchAsync([.. originals.Entries], cancellationToken);

        // A refund may carry the same reference as its original, and is then reached twice. The set removes such duplicates.
        var parents = new Queue<ulong>(originals.Entries);
        var descendants = new HashSet<ulong>();
        while (parents.TryDequeue(out var parent))
        {
            foreach (var newest in await shard.NewestChildrenAsync(parent, cancellationToken))
            {
                var child = newest;
                while (child is { } index && descendants.Add(index))
                {
                    if (descendants.Count > max)
                    {
                        return null;
                    }

                    parents.Enqueue(index);
                    var additions = (await shard.Blocks.OfEntryAsync(index, cancellationToken)).Entry(index).Additions;
                    child = additions?.Capture?.Previous ?? additions?.Refund?.Previous;
                }
            }
        }

        return descendants;
    }
}
