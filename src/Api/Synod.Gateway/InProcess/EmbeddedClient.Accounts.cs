using Synod.Client;
using Synod.Gateway;

namespace Synod.Embedded;

/// <content>Accounts and their grants.</content>
internal sealed partial class EmbeddedClient
{
    public Task<Written<AccountDetails>> OpenAccountAsync(LedgerName ledger, OpenAccount account, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(CommandSyntax.Problem(account));
        return RunWithRetriesAsync(
            ledger,
            async call =>
            {
                var done = ProblemMapper.Done(await call.SubmitAsync("open-accounts", ledger, account));
                return new Written<AccountDetails>(!done.IsRepeat, await call.ReadBackAsync(ledger, account.Id, done));
            },
            cancellationToken);
    }

    public Task<IReadOnlyList<ItemResult>> OpenAccountsAsync(
        LedgerName ledger, IReadOnlyList<OpenAccount> accounts, CancellationToken cancellationToken) =>
        SubmitEachAsync(ledger, accounts, asked => asked, (asked, i) => asked[i].Id.Value, cancellationToken);

    public Task<AccountDetails> ChangeAccountAsync(LedgerName ledger, ChangeAccount change, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(CommandSyntax.Problem(change));
        return change.Revision is null
            ? Revisions.ChangeUnconditionallyAsync(ReadRevisionAsync, SendAsync, ProblemCodes.AccountChanged)
            : SendAsync(change.Revision);

        async Task<int> ReadRevisionAsync() =>
            (await ReadAccountAsync(ledger, change.Id, at: null, local: false, cancellationToken)).Revision;

        Task<AccountDetails> SendAsync(int? revision)
        {
            var command = change with { Revision = revision };
            return RunWithRetriesAsync(
                ledger,
                CallKind.Ordinary,
                isAtMostOnce: revision is null,
                async call => await call.ReadBackAsync(ledger, change.Id, await call.SubmitAsync("change-account", ledger, command)),
                cancellationToken);
        }
    }

    public Task<AccountDetails> ReadAccountAsync(
        LedgerName ledger, AccountId id, ReadPoint? at, bool local, CancellationToken cancellationToken) => RunWithRetriesAsync(
            ledger,
            async call => ResponseMapper.Of(
                await call.RunAsync(ledger, new FindAccount(id, at is null ? null : new AsOf(at.Height, at.Time), ConsistencyOf(local)))
                ?? throw ClientExceptions.Of(NotFoundProblems.Account(ledger, id))),
            cancellationToken);

    public Task<GrantExpiryDetails> ChangeGrantAsync(LedgerName ledger, ChangeGrant change, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(CommandSyntax.Problem(change));
        return RunWithRetriesAsync(
            ledger, CallKind.Ordinary, isAtMostOnce: !change.EndsNow, call => call.ChangeGrantAsync(ledger, change), cancellationToken);
    }

    private static ReadConsistency ConsistencyOf(bool local) => local ? ReadConsistency.Local : ReadConsistency.Strong;
}
