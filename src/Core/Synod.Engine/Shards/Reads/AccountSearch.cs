namespace Synod.Engine.Shards;

/// <summary>
/// Searches a shard's accounts by text or metadata, for one page. Metadata is stored in blocks and is slow to read, so the Bloom filters in
/// <see cref="MetadataFilters"/> first rule out accounts that cannot match. Every remaining account is checked against its block, so erased
/// metadata is never found.
/// </summary>
/// <param name="filter">Which accounts.</param>
/// <param name="pattern">Only accounts that fit it; null for all.</param>
/// <param name="size">Only accounts that were opened before this position of the tree.</param>
/// <param name="limits">Only accounts that pass this filter on the use of debit limits; null for all.</param>
internal sealed class AccountSearch(
    ShardReads shard, AccountsById accounts, AccountFilter filter, IdPattern? pattern, ulong size, LimitFilter? limits)
{
    /// <summary>The most accounts that one request checks in memory, which is much cheaper than reading them.</summary>
    public const int MaxSearched = 100 * ShardReads.MaxLookedAt;

    private readonly SearchText _search = new(filter.Text);
    private readonly TrigramFilter _text = TrigramFilter.Of([filter.Text]);
    private readonly TrigramFilter _pairs = TrigramFilter.Of(filter.Metadata);

    // How many more bytes of matches fit on the page.
    private long _room = shard.PageRoom;

    /// <summary>
    /// Returns the matching accounts whose ids follow <paramref name="after"/>. It reads the metadata of at most
    /// <see cref="ShardReads.MaxLookedAt"/> accounts.
    /// </summary>
    public async ValueTask<AccountList> ReadAsync(AccountId? after, int limit, CancellationToken cancellationToken)
    {
        var found = new List<ListedAccount>();
        var unread = new List<Candidate>();
        var searched = 0;
        var candidates = 0;
        var likely = 0;
        var enough = limit;
        var last = 0;
        AccountId? next = null;
        foreach (var place in accounts.Places(filter.Prefix, after))
        {
            if (found.Count >= limit || _room <= 0 || candidates == ShardReads.MaxLookedAt || searched == MaxSearched)
            {
                next = searched == 0 ? after : accounts.IdAt(last);
                break;
            }

            last = place;
            searched++;
            if (!accounts.Fits(place, pattern) || CandidateAt(place) is not { } candidate)
            {
                continue;
            }

            unread.Add(candidate);
            candidates++;
            if (!candidate.IsLikely)
            {
                continue;
            }

            // Read the metadata of the collected candidates as soon as the likely matches among them could fill the page. The number of
            // likely matches to wait for doubles after each such read, because each one may load the same blocks again.
            likely++;
            if (likely == enough)
            {
                found.AddRange(await MatchesAsync(unread, cancellationToken));
                unread = [];
                enough *= 2;
            }
        }

        found.AddRange(await MatchesAsync(unread, cancellationToken));
        if (found.Count > limit)
        {
            return new AccountList(found[..limit], found[limit - 1].Account.Id);
        }

        return new AccountList(found, _room <= 0 ? found[^1].Account.Id : next);
    }

    // Returns null if the account can be ruled out without reading its metadata from a block.
    private Candidate? CandidateAt(int place)
    {
        var account = shard.Read(state => state.AccountAt(place));
        if (account.OpenedAt >= size || (filter.Asset is { } asset && account.Asset != asset) || !accounts.IdContains(place, filter.Search))
        {
            return null;
        }

        var usages = limits?.Select(account.Id);
        if (limits is not null && usages is null)
        {
            return null;
        }

        var position = account.Change?.MetadataIndex ?? account.OpenedAt;
        var isTextInId = accounts.IdContains(place, _search.Folded);
        if (shard.MetadataFilters.Find(place, position) is not { } known)
        {
            return new Candidate(place, position, isTextInId, IsLikely: isTextInId && filter.Metadata.IsEmpty, usages);
        }

        return known.MayContain(_pairs) && (isTextInId || known.MayContain(_text))
            ? new Candidate(place, position, isTextInId, IsLikely: true, usages)
            : null;
    }

    // Reads the candidates' metadata in chain order, so that each block is read once, and returns the matches in the candidates' order.
    private async ValueTask<IEnumerable<ListedAccount>> MatchesAsync(List<Candidate> candidates, CancellationToken cancellationToken)
    {
        var matches = new SortedList<int, ListedAccount>();
        var order = Enumerable.Range(0, candidates.Count).OrderBy(i => candidates[i].Position);
        await foreach (var i in shard.Blocks.ReadAheadAsync(order, i => candidates[i].Position, cancellationToken))
        {
            var (place, position, isTextInId, _, usages) = candidates[i];
            var metadata = (await shard.Blocks.OfEntryAsync(position, cancellationToken)).MetadataOf(position);
            shard.MetadataFilters.Set(place, position, metadata ?? Metadata.None);
            var pairs = metadata?.Pairs ?? [];
            if (filter.Metadata.Pairs.All(pairs.Contains) && (isTextInId || pairs.Any(HasText)))
            {
                matches[i] = shard.AccountsOf([accounts.IdAt(place)])[0] with { Metadata = metadata, DebitLimits = usages };
                _room -= PageSize.Of(matches[i]);
                DropBeyondPage(matches);
            }
        }

        return matches.Values;
    }

    // Removes matches from the end for as long as the remaining ones still fill the page.
    private void DropBeyondPage(SortedList<int, ListedAccount> matches)
    {
        while (_room + PageSize.Of(matches.Values[^1]) <= 0)
        {
            _room += PageSize.Of(matches.Values[^1]);
            matches.RemoveAt(matches.Count - 1);
        }
    }

    private bool HasText(KeyValuePair<string, string> pair) => _search.IsIn(pair.Value);

    /// <summary>An account whose metadata has to be read.</summary>
    /// <param name="Place">The account's number, counted in the order in which the shard's accounts were opened.</param>
    /// <param name="Position">The position of the entry that has the account's newest metadata.</param>
    /// <param name="IsTextInId">True if the account's id contains the searched text, or if no text is searched for.</param>
    /// <param name="IsLikely">True if the account's id or its Bloom filter suggests a match.</param>
    /// <param name="Limits">Its debit limits, if the list is filtered by them; otherwise null.</param>
    private readonly record struct Candidate(
        int Place, ulong Position, bool IsTextInId, bool IsLikely, IReadOnlyList<DebitLimitUsage>? Limits);
}
