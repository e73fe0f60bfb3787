using System.Globalization;
using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <content>Accounts and statements.</content>
public sealed partial class SynodClient
{
    /// <summary>The largest page size for a statement, in lines.</summary>
    public const int MaxStatementPage = 1_000;

    /// <summary>The largest page size for a list.</summary>
    public const int MaxPage = 1_000;

    /// <summary>The most accounts that one call can read by their ids.</summary>
    public const int MaxAccounts = 100;

    /// <inheritdoc/>
    public Task<Written<AccountDetails>> OpenAccountAsync(
        LedgerName ledger, OpenAccount account, CancellationToken cancellationToken = default) =>
        _direct?.OpenAccountAsync(ledger, account, cancellationToken) ?? WriteAsync(
            ApiRequest.Post(ApiPath.Accounts(ledger), AccountRequest.From(account), WireJson.Default.AccountRequest),
            SynodJson.Default.AccountDetails,
            cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<ItemResult>> OpenAccountsAsync(
        LedgerName ledger, IReadOnlyList<OpenAccount> accounts, CancellationToken cancellationToken = default) =>
        ClientTracing.RunAsync(ledger, () => _direct?.OpenAccountsAsync(ledger, accounts, cancellationToken) ?? SubmitEachAsync(
            accounts,
            open => ApiRequest.Post(
                ApiPath.Accounts(ledger), [.. open.Select(AccountRequest.From)], WireJson.Default.AccountRequestArray),
            (_, answer) => ReadJson(answer),
            cancellationToken));

    /// <inheritdoc/>
    public async Task<AccountDetails> ChangeAccountAsync(
        LedgerName ledger, ChangeAccount change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        if (_direct is not null)
        {
            return await ClientTracing.RunAsync(ledger, () => _direct.ChangeAccountAsync(ledger, change, cancellationToken))
                .ConfigureAwait(false);
        }

        var request = new ChangeRequest(
            change.Overdraft, change.Status, change.Metadata, change.Revision, change.DebitLimits, change.RemoveLimits, change.ThisPeriod);

        // A change of a period needs the revision that its caller has read.
        return change is { Revision: null, ThisPeriod: null }
            ? await ClientTracing.RunAsync(
                ledger, () => Revisions.ChangeNewestAsync(ReadRevisionAsync, SendAsync, ProblemCodes.AccountChanged))
            : await SendAsync(change.Revision);

        async Task<int> ReadRevisionAsync() => (await ReadAccountAsync(ledger, change.Id, cancellationToken: cancellationToken)).Revision;

        async Task<AccountDetails> SendAsync(int? revision) => await _sender.AskAsync(
            ApiRequest.Patch(ApiPath.Account(ledger, change.Id), request with { Revision = revision }, WireJson.Default.ChangeRequest),
            SynodJson.Default.AccountDetails,
            cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<AccountDetails> ReadAccountAsync(
        LedgerName ledger, AccountId id, ReadPoint? at = null, bool local = false,
        CancellationToken cancellationToken = default)
    {
        if (_direct is not null)
        {
            return await _direct.ReadAccountAsync(ledger, id, at, local, cancellationToken).ConfigureAwait(false);
        }

        var path = WithQuery(
            ApiPath.Account(ledger, id),
            at is null ? "" : "at=" + Uri.EscapeDataString(at.Text),
            ConsistencyQuery(local));
        return await _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.AccountDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<AccountDetails>> ReadAccountsAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ids);
        var request = ApiRequest.Get(ApiPath.Accounts(ledger, ids));
        return (await _sender.AskAsync(request, SynodJson.Default.AccountList, cancellationToken)).Accounts;
    }

    /// <inheritdoc/>
    public async Task<AccountList> ReadAccountsBeforeAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, Timestamp before, string? known = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ids);
        var path = ApiPath.Accounts(ledger, ids) + "&effectiveBefore=" + Uri.EscapeDataString(before.ToString())
            + (known is null ? "" : "&known=" + Uri.EscapeDataString(known));
        return await _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.AccountList, cancellationToken);
    }

    /// <inheritdoc/>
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

    /// <inheritdoc/>
    public ApiList<GroupBalance> SumBalancesAsync(
        LedgerName ledger, BalanceQuery query, Timestamp? at = null, Timestamp? effectiveBefore = null,
        CancellationToken cancellationToken = default) => ListOf<BalanceList, GroupBalance>(
            ApiPath.Ledger(ledger) + "/balances", WireJson.Default.BalanceList, cancellationToken,
            GroupsQuery(query), Query("at", at), Query("effectiveBefore", effectiveBefore));

    /// <inheritdoc/>
    public Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, int limit, string? cursor = null, CancellationToken cancellationToken = default) =>
        ReadStatementPageAsync(ledger, id, StatementOrder.NewestFirst, limit, cursor, cancellationToken);

    /// <inheritdoc/>
    public Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int limit, string? cursor = null,
        CancellationToken cancellationToken = default) => ReadSliceAsync(ledger, id, OrderQuery(order), limit, cursor, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, int pageSize = MaxStatementPage, CancellationToken cancellationToken = default) =>
        ReadStatementAsync(ledger, id, StatementOrder.NewestFirst, pageSize, cancellationToken);

    /// <inheritdoc/>
    public ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int pageSize = MaxStatementPage,
        CancellationToken cancellationToken = default) => ListOf<StatementSlice, StatementItem>(
            ApiPath.Account(ledger, id) + "/entries", SynodJson.Default.StatementSlice, cancellationToken,
            OrderQuery(order), PageSizeQuery(pageSize));

    /// <inheritdoc/>
    public ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, Timestamp? effectiveFrom, Timestamp? effectiveBefore, int pageSize = MaxStatementPage,
        CancellationToken cancellationToken = default) => ListOf<StatementSlice, StatementItem>(
            ApiPath.Account(ledger, id) + "/entries", SynodJson.Default.StatementSlice, cancellationToken,
            OrderQuery(StatementOrder.NewestDateFirst), Query("effectiveFrom", effectiveFrom),
            Query("effectiveBefore", effectiveBefore), PageSizeQuery(pageSize));

    private async Task<StatementSlice> ReadSliceAsync(
        LedgerName ledger, AccountId id, string query, int limit, string? cursor, CancellationToken cancellationToken,
        [CallerMemberName] string method = "")
    {
        var path = WithQuery(
            ApiPath.Account(ledger, id) + "/entries", query, PageSizeQuery(limit), cursor is null ? "" : Query("cursor", cursor));
        return await _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.StatementSlice, cancellationToken, method);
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
