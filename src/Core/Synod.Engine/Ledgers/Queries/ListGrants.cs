using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Lists the grants (credits that expire) that have an amount left, by expiry and then by account. Each grant is read at some moment after
/// the query arrived. A page may have fewer than <paramref name="Limit"/> grants, or none, even if more pages follow.
/// </summary>
/// <param name="Filter">Which grants.</param>
/// <param name="After">The <see cref="GrantList.Next"/> of the page before; null for the first.</param>
/// <param name="Limit">At most this many grants, 1 to 1,000.</param>
[WireName("list-grants")]
public sealed record ListGrants([Field(1)] GrantFilter Filter, [Field(2)] GrantPlace? After, [Field(3)] int Limit)
    : ShardOperation<GrantList>, ILedgerQuery<GrantList>
{
    /// <summary>The maximum number of accounts with grants (credits that expire) that one page examines on each shard.</summary>
    internal const int MaxHolders = 10_000;

    /// <inheritdoc/>
    public string Kind => "list-grants";

    async ValueTask<GrantList> ILedgerQuery<GrantList>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Limit);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Limit, ReadStatement.MaxLimit);
        if (Filter.Prefix.Length > 0 && !AccountId.TryParse(Filter.Prefix, out _))
        {
            throw new ArgumentException("A prefix must be the beginning of an account id.");
        }

        var pages = await ledger.RunOnEachAsync(this, cancellationToken);
        var merged = SortedPage<ListedGrant, GrantPlace>.Merge(
            [.. pages.Select(page => new SortedPage<ListedGrant, GrantPlace>(page.Grants, page.Next))], GrantPlace.Of, GrantPlace.Order,
            Limit, _ => PageSize.OfRow);
        return new GrantList(merged.Items, merged.Next);
    }

    // The state is read one account at a time, so that a long list does not block the shard's writes.
    internal override async ValueTask<GrantList> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var first = Filter.Prefix.Length == 0 ? default : AccountId.Parse(Filter.Prefix);
        var start = new GrantPlace(JustBefore(Filter.ExpiresFrom ?? default));
        var last = After is { } after && after.ExpiresAt > start.ExpiresAt ? after : start;
        var found = new List<ListedGrant>();
        var limit = Math.Min(Limit, shard.Reads.PageRoom / PageSize.OfRow);
        for (var read = 0; read < MaxHolders; read++)
        {
            if (shard.Read(state => NextHolder(state, last, first)) is not var (expiry, holder) || expiry >= Filter.ExpiresBefore)
            {
                return new GrantList(found, null);
            }

            if (!holder.AsSpan().StartsWith(first.AsSpan()))
            {
                // The list is sorted by expiry and then by account, and this account lacks the prefix. If the account sorts before the
                // prefix, skip ahead to the prefix within this expiry. Otherwise skip to the next expiry.
                last = new GrantPlace(holder.AsSpan().SequenceCompareTo(first.AsSpan()) < 0 ? JustBefore(expiry) : expiry);
                continue;
            }

            found.AddRange(shard.Read(state => GrantsOf(state, holder, expiry))
                .Where(grant => GrantPlace.Order.Compare(GrantPlace.Of(grant), last) > 0).OrderBy(GrantPlace.Of, GrantPlace.Order));
            if (found.Count > limit)
            {
                return new GrantList(found.GetRange(0, limit), GrantPlace.Of(found[limit - 1]));
            }

            last = new GrantPlace(expiry, holder);
        }

        return new GrantList(found, last);
    }

    private static Timestamp JustBefore(Timestamp time) => new(time.Microseconds - 1);

    /// <summary>Returns the next pair of expiry and account that may have a grant after the given place; null if there is none.</summary>
    /// <param name="first">The lowest account id to consider when the search moves on to a new expiry.</param>
    private static (Timestamp Expiry, AccountId Holder)? NextHolder(ShardState state, GrantPlace after, AccountId first)
    {
        var holders = after.Account is { } account
            ? state.GrantHoldersFrom(after.ExpiresAt, account)
            : state.GrantHoldersFrom(new Timestamp(after.ExpiresAt.Microseconds + 1), first);
        foreach (var next in holders)
        {
            if (after != new GrantPlace(next.Expiry, next.Holder))
            {
                return next;
            }
        }

        return null;
    }

    private ListedGrant[] GrantsOf(ShardState state, AccountId holder, Timestamp expiry) =>
        state.AssetOf(holder) is { } asset && asset == (Filter.Asset ?? asset)
            ? [.. state.GrantsLeftAt(holder, expiry).Select(grant => new ListedGrant(holder, asset, grant))]
            : [];
}
