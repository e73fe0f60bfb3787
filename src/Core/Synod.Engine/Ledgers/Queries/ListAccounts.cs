using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Lists accounts in the order of their ids. Each account is read at some moment after the query arrived, and not all at the same moment.
/// Accounts that are opened meanwhile do not shift the pages. A page may have fewer than <paramref name="Limit"/> accounts, or none, even
/// if more pages follow.
/// </summary>
/// <param name="Filter">
/// Which accounts to list. For each page after the first, it must carry the previous page's <see cref="AccountList.Heights"/>.
/// </param>
/// <param name="After">The <see cref="AccountList.Next"/> of the page before; null for the first.</param>
/// <param name="Limit">At most this many accounts, 1 to 1,000.</param>
/// <param name="Match">Only accounts that fit this <see cref="IdPattern"/>; null for all.</param>
/// <param name="LimitUsedPercent">Only accounts that have used at least this percentage of a debit limit, 0 to 100; null for all.</param>
[WireName("list-accounts")]
public sealed record ListAccounts(
    [Field(1)] AccountFilter Filter, [Field(2)] AccountId? After, [Field(3)] int Limit, [Field(4)] string? Match = null,
    [Field(5)] int? LimitUsedPercent = null)
    : ShardOperation<AccountList>, ILedgerQuery<AccountList>
{
    /// <inheritdoc/>
    public string Kind => "list-accounts";

    /// <inheritdoc/>
    public override bool ReadsHistory => true;

    async ValueTask<AccountList> ILedgerQuery<AccountList>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        ledger.RequireOnePerShard(Filter.Heights?.Count);
        var pages = await Task.WhenAll(ledger.Shards.Select(shard => ReadPageAsync(shard, ledger.Across, cancellationToken)));
        return AccountList.Merge(pages, Limit);
    }

    private async Task<AccountList> ReadPageAsync(IShard shard, CrossShardLedger across, CancellationToken cancellationToken)
    {
        try
        {
            return await ResolveAndReadAsync(shard, across, cancellationToken);
        }
        catch (UnavailableException e) when (e.InnerException is LegsNotRecordedException)
        {
            var unrecorded = new UnrecordedLegs(across);
            var page = await across.ReadAsync(() => shard.RunAsync(this, cancellationToken), LegsIn, cancellationToken, unrecorded);
            return page with { Accounts = [.. page.Accounts.Select(account => unrecorded.AddTo(account).WithMarkedAsPending())] };
        }
    }

    // Reads one shard's page so that it reflects every transaction decided before this call. In the first read, such a transaction is
    // either in the totals, or is still a prepared leg (this shard's part of a cross-shard transaction, not yet posted). So the decided
    // legs are committed or released, and the page is read again if there were any. A leg that is new in a later read was not decided
    // before this call, so it can normally be ignored. The exception is a leg that replaces a pending transaction which was just released.
    // So another round follows if the page had legs of pending transactions.
    private async Task<AccountList> ResolveAndReadAsync(IShard shard, CrossShardLedger across, CancellationToken cancellationToken)
    {
        // The rounds are limited, so that a busy shard cannot delay the list forever. If a pending transaction is replaced after the last
        // round, its replacement shows as a prepared leg (an amount set aside, outside the account's totals).
        const int MaxRounds = 3;

        var page = await shard.RunAsync(this, cancellationToken);
        var reread = new Dictionary<AccountId, ListedAccount>();
        for (var round = 1; round <= MaxRounds; round++)
        {
            SeenLegs[] seen = [.. LegsIn(page)];
            if (seen.Length == 0 || await across.Reconciler.RefreshAsync(shard, seen, cancellationToken) == ReadCheck.Stands)
            {
                break;
            }

            page = await shard.RunAsync(this, cancellationToken);
            if (!Array.Exists(seen, legs => legs.Summary.MarkedCount > 0 || legs.Holds.Any(hold => hold.IsPending)))
            {
                break;
            }

            // Nothing checks the last page, in which legs that another reader has just unmarked would show as held instead of pending.
            // Such an account is taken from the previous round, which also followed a check.
            foreach (var account in page.Accounts.Where(one => !HasLostMarks(one, reread.GetValueOrDefault(one.Account.Id))))
            {
                reread[account.Account.Id] = account;
            }

            if (round == MaxRounds)
            {
                page = page with { Accounts = [.. page.Accounts.Select(account => reread[account.Account.Id])] };
            }
        }

        return page.Accounts.Any(account => account.Legs is not null)
            ? page with { Accounts = [.. page.Accounts.Select(account => account.WithMarkedAsPending())] }
            : page;
    }

    private static IEnumerable<SeenLegs> LegsIn(AccountList page) =>
        page.Accounts.Select(one => SeenLegs.Of(one.Shard, one.Account, one.Holds, one.Legs)).OfType<SeenLegs>();

    private static bool HasLostMarks(ListedAccount account, ListedAccount? earlier) =>
        earlier?.Legs is { } before && account.Legs is { } legs && legs.MarkedCount < before.MarkedCount
        && account.Holds.Any(hold => hold.IsPending);

    // The state is read one account at a time, so that a long list does not block the shard's writes.
    internal override async ValueTask<AccountList> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        var (seen, size) = await shard.Reads.ListedAsync(Filter.Heights?[shard.Key.Number], cancellationToken);
        var accounts = shard.Read(state => state.AccountNames).ById();
        var prefix = IdPattern.Narrow(Filter.Prefix, Match);
        var pattern = IdPattern.Of(Match);
        var limits = LimitFilter.Of(shard.Reads, LimitUsedPercent);
        if (Filter.Text.Length > 0 || !Filter.Metadata.IsEmpty)
        {
            var search = new AccountSearch(shard.Reads, accounts, Filter with { Prefix = prefix }, pattern, size, limits);
            var page = await search.ReadAsync(After, Limit, cancellationToken);
            return page with { Heights = new([seen.Height]) };
        }

        var limit = Math.Min(Limit, shard.Reads.PageRoom / PageSize.OfRow);
        var found = new List<ListedAccount>();
        var searched = 0;
        var lookedAt = 0;
        var last = 0;
        foreach (var place in accounts.Places(prefix, After))
        {
            if (found.Count == limit || lookedAt == ShardReads.MaxLookedAt || searched == AccountSearch.MaxSearched)
            {
                return PageOf(searched == 0 ? After : accounts.IdAt(last));
            }

            last = place;
            searched++;
            if (!accounts.Fits(place, pattern) || !accounts.IdContains(place, Filter.Search))
            {
                continue;
            }

            var usages = limits?.Select(accounts.IdAt(place));
            if (limits is not null && usages is null)
            {
                continue;
            }

            var listed = shard.Read(state => ListedAccount.Of(state, state.AccountAt(place)));
            if (listed.Account.OpenedAt < size && (Filter.Asset is null || listed.Account.Asset == Filter.Asset))
            {
                found.Add(usages is null ? listed : listed with { DebitLimits = usages });
            }

            lookedAt++;
        }

        return PageOf(next: null);

        AccountList PageOf(AccountId? next) => new(found, next) { Heights = new([seen.Height]) };
    }
}
