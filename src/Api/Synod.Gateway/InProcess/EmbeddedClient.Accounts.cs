using Synod.Client;
using Synod.Gateway;
using AccountList = Synod.Client.AccountList;

namespace Synod.Embedded;

/// <content>Accounts and statements.</content>
internal sealed partial class EmbeddedClient
{
    public Task<Written<AccountDetails>> OpenAccountAsync(LedgerName ledger, OpenAccount account, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(CommandSyntax.Problem(account));
        return AskAsync(
            async call =>
            {
                var done = ProblemMapper.Done(await call.SendAsync(new SubmitOne("open-accounts", ledger, account)));
                return new Written<AccountDetails>(!done.IsRepeat, await call.ReadBackAsync(ledger, account.Id, done));
            },
            cancellationToken);
    }

    public Task<IReadOnlyList<ItemResult>> OpenAccountsAsync(
        LedgerName ledger, IReadOnlyList<OpenAccount> accounts, CancellationToken cancellationToken) =>
        SubmitEachAsync(ledger, accounts, asked => asked, (asked, i) => asked[i].Id.Value, cancellationToken);

    public Task<AccountDetails> ChangeAccountAsync(LedgerName ledger, ChangeAccount change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        ClientExceptions.ThrowIfMalformed(CommandSyntax.Problem(change));
        return change.Revision is null
            ? Revisions.ChangeUnconditionallyAsync(ReadRevisionAsync, SendAsync, ProblemCodes.AccountChanged)
            : SendAsync(change.Revision);

        async Task<int> ReadRevisionAsync() =>
            (await ReadAccountAsync(ledger, change.Id, at: null, local: false, cancellationToken)).Revision;

        Task<AccountDetails> SendAsync(int? revision)
        {
            var request = new SubmitOne("change-account", ledger, change with { Revision = revision });
            return AskAsync(async call => await call.ReadBackAsync(ledger, change.Id, await call.SendAsync(request)), cancellationToken);
        }
    }

    public Task<AccountDetails> ReadAccountAsync(
        LedgerName ledger, AccountId id, ReadPoint? at, bool local, CancellationToken cancellationToken) => AskAsync(
            async call => ResponseMapper.Of(
                await call.AskAsync(ledger, new FindAccount(id, at is null ? null : new AsOf(at.Height, at.Time), ConsistencyOf(local)))
                ?? throw ClientExceptions.Of(NotFoundProblems.Account(ledger, id))),
            cancellationToken);

    public Task<IReadOnlyList<AccountDetails>> ReadAccountsAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(ids);
        ClientExceptions.ThrowIfMalformed(
            ids.Count is 0 or > SynodClient.MaxAccounts ? $"Give between 1 and {SynodClient.MaxAccounts} account ids." : null);
        return AskAsync(async call => (await call.ReadAccountsAsync(ledger, ids, null)).List.Accounts, cancellationToken);
    }

    public Task<AccountList> ReadAccountsBeforeAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, Timestamp before, string? known, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(ids);
        IReadOnlyList<ShardCut>? cuts = known is null ? [] : KnownText.Find(ledger, known);
        ClientExceptions.ThrowIfMalformed(
            ids.Count is 0 or > SynodClient.MaxAccounts ? $"Give between 1 and {SynodClient.MaxAccounts} account ids."
            : cuts is null ? "Pass the value of 'known' from an earlier response about this ledger."
            : null);
        return AskAsync(
            async call => (await call.ReadAccountsAsync(ledger, ids, new Past(before, cuts!), known)).List, cancellationToken);
    }

    public Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, int limit, string? cursor, CancellationToken cancellationToken) =>
        ReadStatementPageAsync(ledger, id, StatementOrder.NewestFirst, limit, cursor, cancellationToken);

    public Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int limit, string? cursor, CancellationToken cancellationToken) =>
        ReadSliceAsync(ledger, id, order, dates: default, limit, cursor, cancellationToken);

    private Task<StatementSlice> ReadSliceAsync(
        LedgerName ledger, AccountId id, StatementOrder order, DateRange dates, int limit, string? cursor,
        CancellationToken cancellationToken)
    {
        CheckPageSize(limit);
        return AskAsync(
            async call =>
            {
                var stamp = await call.ReadStampAsync(ledger);
                var cursors = new StatementCursor(ledger, id, OrderOf(order), call.Ledgers.TimelineOf(ledger), stamp);
                var place = default(StatementPosition);
                ClientExceptions.ThrowIfMalformed(
                    cursor is null || cursors.TryRead(cursor, out place) ? null : "A cursor must be 'next' of the previous page.");
                var page = await call.ReadStatementAsync(ledger, id, OrderOf(order), dates, cursor is null ? null : place, limit);
                return ResponseMapper.Of(page, cursors.After(page));
            },
            cancellationToken);
    }

    private static string OrderOf(StatementOrder order) => order switch
    {
        StatementOrder.OldestFirst => ListOrders.OldestFirst,
        StatementOrder.NewestDateFirst => ListOrders.NewestDateFirst,
        _ => ListOrders.NewestFirst,
    };

    private static ReadConsistency ConsistencyOf(bool local) => local ? ReadConsistency.Local : ReadConsistency.Strong;
}
