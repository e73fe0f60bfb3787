using System.ComponentModel;
using System.Globalization;

namespace Synod.Client;

/// <content>Accounts and statements.</content>
public sealed partial class SynodClient
{
    /// <summary>The most lines of a statement that the API gives at once.</summary>
    public const int MaxStatementPage = 1_000;

    /// <summary>The most items of a list that the API gives at once.</summary>
    public const int MaxPage = 1_000;

    /// <summary>The most accounts that the API shows together.</summary>
    public const int MaxAccounts = 100;

    /// <summary>Opens an account. Repeating the call is harmless; different settings are refused (409 <c>account-conflict</c>).</summary>
    public Task<Written<AccountDetails>> OpenAccountAsync(
        LedgerName ledger, OpenAccount account, CancellationToken cancellationToken = default) => WriteAsync(
            ApiRequest.Post(ApiPath.Accounts(ledger), AccountRequest.From(account), WireJson.Default.AccountRequest),
            SynodJson.Default.AccountDetails,
            cancellationToken);

    /// <summary>Opens many accounts, at most <see cref="MaxBatch"/>, each with its own result, in order.</summary>
    public Task<IReadOnlyList<ItemResult>> OpenAccountsAsync(
        LedgerName ledger, IReadOnlyList<OpenAccount> accounts, CancellationToken cancellationToken = default) =>
        SubmitEachAsync(
            accounts,
            open => ApiRequest.Post(
                ApiPath.Accounts(ledger), [.. open.Select(AccountRequest.From)], WireJson.Default.AccountRequestArray),
            (_, answer) => ReadJson(answer),
            cancellationToken);

    /// <summary>
    /// Changes an account's overdraft, status, debit limits or metadata. If it is not at the revision that the change names, nothing
    /// changes (409 <c>account-changed</c>).
    /// </summary>
    public async Task<AccountDetails> ChangeAccountAsync(
        LedgerName ledger, ChangeAccount change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        var request = new ChangeRequest(
            change.Overdraft, change.Status, change.Metadata, change.Revision, change.DebitLimits, change.ThisPeriod);
        return await _sender.AskAsync(
            ApiRequest.Patch(ApiPath.Account(ledger, change.Id), request, WireJson.Default.ChangeRequest),
            SynodJson.Default.AccountDetails,
            cancellationToken);
    }

    /// <summary>Reads an account, now or at a past point.</summary>
    /// <param name="at">The point to read at; null for now.</param>
    /// <param name="local">True to read the server's own state without confirmation by a majority. The result may be stale.</param>
    public async Task<AccountDetails> ReadAccountAsync(
        LedgerName ledger, AccountId id, ReadPoint? at = null, bool local = false,
        CancellationToken cancellationToken = default)
    {
        var path = WithQuery(
            ApiPath.Account(ledger, id),
            at is null ? "" : "at=" + Uri.EscapeDataString(at.Text),
            ConsistencyQuery(local));
        return await _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.AccountDetails, cancellationToken);
    }

    /// <summary>
    /// Reads several accounts, on any shards, as of one moment and in the given order. If one does not exist, none is read (404
    /// <c>account-not-found</c>).
    /// </summary>
    /// <param name="ids">The accounts, 1 to <see cref="MaxAccounts"/>.</param>
    public async Task<IReadOnlyList<AccountDetails>> ReadAccountsAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ids);
        var request = ApiRequest.Get(ApiPath.Accounts(ledger, ids));
        return (await _sender.AskAsync(request, SynodJson.Default.AccountList, cancellationToken)).Accounts;
    }

    /// <summary>
    /// Reads several accounts, on any shards, as of one moment. Their totals include only postings effective before a date. Their pending
    /// totals are zero. If one does not exist, none is read (404 <c>account-not-found</c>).
    /// </summary>
    /// <param name="ids">The accounts, 1 to <see cref="MaxAccounts"/>.</param>
    /// <param name="before">The date, not in the future.</param>
    /// <param name="known">
    /// The <see cref="AccountList.Known"/> of an earlier answer, to get that answer again; null to include all postings recorded so far.
    /// </param>
    public async Task<AccountList> ReadAccountsBeforeAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, Timestamp before, string? known = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ids);
        var path = ApiPath.Accounts(ledger, ids) + "&effectiveBefore=" + Uri.EscapeDataString(before.ToString())
            + (known is null ? "" : "&known=" + Uri.EscapeDataString(known));
        return await _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.AccountList, cancellationToken);
    }

    /// <summary>Superseded by <see cref="FindAccountsAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ApiList<AccountSummary> ListAccountsAsync(
        LedgerName ledger, string prefix = "", Asset? asset = null, int pageSize = MaxPage,
        CancellationToken cancellationToken = default) => SearchAccountsAsync(ledger, "", prefix, asset, pageSize, cancellationToken);

    /// <summary>Superseded by <see cref="FindAccountsAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ApiList<AccountSummary> SearchAccountsAsync(
        LedgerName ledger, string search, string prefix = "", Asset? asset = null, int pageSize = MaxPage,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(search);
        ArgumentNullException.ThrowIfNull(prefix);
        return FindAccountsAsync(ledger, new AccountQuery { Search = search, Prefix = prefix, Asset = asset }, pageSize, cancellationToken);
    }

    /// <summary>The accounts that a query selects, in the order of their ids, a page in memory at a time.</summary>
    /// <param name="query">Which accounts.</param>
    /// <param name="pageSize">How many accounts to ask for at a time, 1 to <see cref="MaxPage"/>.</param>
    public ApiList<AccountSummary> FindAccountsAsync(
        LedgerName ledger, AccountQuery query, int pageSize = MaxPage, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        return ListOf<AccountPage, AccountSummary>(
            ApiPath.Accounts(ledger), WireJson.Default.AccountPage, cancellationToken,
            [
                Query("prefix", query.Prefix),
                string.IsNullOrEmpty(query.Match) ? "" : Query("match", query.Match),
                string.IsNullOrEmpty(query.Search) ? "" : Query("search", query.Search),
                string.IsNullOrEmpty(query.Text) ? "" : Query("text", query.Text),
                .. MetadataQuery(query.Metadata),
                Query("asset", query.Asset),
                query.LimitUsedPercent is { } percent ? Query("limitUsedPercent", percent.ToString(CultureInfo.InvariantCulture)) : "",
                PageSizeQuery(pageSize),
            ]);
    }

    /// <summary>Superseded by <see cref="SumBalancesAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ApiList<GroupBalance> ReadBalancesAsync(
        LedgerName ledger, string prefix = "", int group = 0, Timestamp? at = null, Timestamp? effectiveBefore = null,
        CancellationToken cancellationToken = default) =>
        SumBalancesAsync(ledger, new BalanceQuery { Prefix = prefix, Group = group }, at, effectiveBefore, cancellationToken);

    /// <summary>
    /// The posted sums of accounts, grouped by asset and by the leading parts of their ids, on all shards as of one moment.
    /// </summary>
    /// <param name="at">Only postings recorded by this time; null for all.</param>
    /// <param name="effectiveBefore">
    /// Only postings effective before this date, whenever they were recorded; null for all. Not together with <paramref name="at"/>.
    /// </param>
    public ApiList<GroupBalance> SumBalancesAsync(
        LedgerName ledger, BalanceQuery query, Timestamp? at = null, Timestamp? effectiveBefore = null,
        CancellationToken cancellationToken = default) => ListOf<BalanceList, GroupBalance>(
            ApiPath.Ledger(ledger) + "/balances", WireJson.Default.BalanceList, cancellationToken,
            GroupsQuery(query), Query("at", at), Query("effectiveBefore", effectiveBefore));

    /// <summary>One page of an account's statement, newest first.</summary>
    /// <param name="limit">At most this many lines, 1 to <see cref="MaxStatementPage"/>.</param>
    /// <param name="cursor">The <see cref="StatementSlice.Next"/> of the page before; null for the first.</param>
    public Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, int limit, string? cursor = null, CancellationToken cancellationToken = default) =>
        ReadStatementPageAsync(ledger, id, StatementOrder.NewestFirst, limit, cursor, cancellationToken);

    /// <summary>One page of an account's statement.</summary>
    /// <param name="order">In which order.</param>
    /// <param name="limit">At most this many lines, 1 to <see cref="MaxStatementPage"/>.</param>
    /// <param name="cursor">The <see cref="StatementSlice.Next"/> of the page before, in the same order; null for the first.</param>
    public Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int limit, string? cursor = null,
        CancellationToken cancellationToken = default) => ReadSliceAsync(ledger, id, OrderQuery(order), limit, cursor, cancellationToken);

    /// <summary>An account's whole statement, newest first, a page in memory at a time.</summary>
    public IAsyncEnumerable<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, int pageSize = MaxStatementPage, CancellationToken cancellationToken = default) =>
        ReadStatementAsync(ledger, id, StatementOrder.NewestFirst, pageSize, cancellationToken);

    /// <summary>An account's whole statement, a page in memory at a time.</summary>
    public ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int pageSize = MaxStatementPage,
        CancellationToken cancellationToken = default) => ListOf<StatementSlice, StatementItem>(
            ApiPath.Account(ledger, id) + "/entries", SynodJson.Default.StatementSlice, cancellationToken,
            OrderQuery(order), PageSizeQuery(pageSize));

    /// <summary>An account's postings in a range of effective dates, the newest date first, a page in memory at a time.</summary>
    /// <param name="effectiveFrom">Only this date and later ones; null for all.</param>
    /// <param name="effectiveBefore">Only earlier dates; null for all.</param>
    /// <param name="pageSize">How many lines a request reads.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, Timestamp? effectiveFrom, Timestamp? effectiveBefore, int pageSize = MaxStatementPage,
        CancellationToken cancellationToken = default) => ListOf<StatementSlice, StatementItem>(
            ApiPath.Account(ledger, id) + "/entries", SynodJson.Default.StatementSlice, cancellationToken,
            OrderQuery(StatementOrder.NewestDateFirst), Query("effectiveFrom", effectiveFrom),
            Query("effectiveBefore", effectiveBefore), PageSizeQuery(pageSize));

    private async Task<StatementSlice> ReadSliceAsync(
        LedgerName ledger, AccountId id, string query, int limit, string? cursor, CancellationToken cancellationToken)
    {
        var path = WithQuery(
            ApiPath.Account(ledger, id) + "/entries", query, PageSizeQuery(limit), cursor is null ? "" : Query("cursor", cursor));
        return await _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.StatementSlice, cancellationToken);
    }

    private static string GroupsQuery(BalanceQuery query)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(query.Prefix);
        return JoinQuery(
        [
            query.Prefix.Length == 0 ? "" : Query("prefix", query.Prefix),
            string.IsNullOrEmpty(query.Match) ? "" : Query("match", query.Match),
            query.Group == 0 ? "" : Query("group", query.Group.ToString(CultureInfo.InvariantCulture)),
            .. query.Under.Select(beginning => Query("under", beginning)),
        ]);
    }

    // Newest first is the API's default and is not written.
    private static string OrderQuery(StatementOrder order) => order switch
    {
        StatementOrder.OldestFirst => "order=asc",
        StatementOrder.NewestDateFirst => "order=effective",
        _ => "",
    };
}
