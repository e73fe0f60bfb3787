using Synod.Client;
using Synod.Gateway;

namespace Synod.Embedded;

/// <content>Credits that expire.</content>
internal sealed partial class EmbeddedClient
{
    public Task<GrantExpiryDetails> ChangeGrantAsync(LedgerName ledger, ChangeGrant change, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(CommandSyntax.Problem(change));
        return AskAsync(call => call.ChangeGrantAsync(ledger, change), cancellationToken);
    }

    public ApiList<GrantSummary> ListGrantsAsync(LedgerName ledger, GrantQuery? query, int pageSize, CancellationToken cancellationToken)
    {
        query ??= new GrantQuery();
        CheckPrefix(query.Prefix);
        CheckDates(query.ExpiresFrom, query.ExpiresBefore);
        CheckPageSize(pageSize);
        var filter = new GrantFilter(query.Prefix, query.Asset, query.ExpiresFrom, query.ExpiresBefore);
        return new EmbeddedList<GrantList, GrantSummary>(
            token => PagesAsync<GrantList, GrantPlace>(
                (call, after) => call.AskAsync(ledger, new ListGrants(filter, after, pageSize)), page => page.Next, token),
            page => page.Grants.Select(ResponseMapper.Of), (page, _) => new(CsvTables.Grants.Write(page.Grants)), cancellationToken);
    }
}
