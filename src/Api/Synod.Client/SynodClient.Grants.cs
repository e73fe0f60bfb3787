namespace Synod.Client;

/// <content>Credits that expire.</content>
public sealed partial class SynodClient
{
    /// <inheritdoc/>
    public async Task<GrantExpiryDetails> ChangeGrantAsync(
        LedgerName ledger, ChangeGrant change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        if (_direct is not null)
        {
            return await _direct.ChangeGrantAsync(ledger, change, cancellationToken).ConfigureAwait(false);
        }

        var body = GrantExpiryRequest.From(change);
        return await _sender.AskAsync(
            ApiRequest.Patch(ApiPath.Grant(ledger, change.Id), body, WireJson.Default.GrantExpiryRequest) with
            {
                IsAtMostOnce = !change.EndsNow,
            },
            SynodJson.Default.GrantExpiryDetails,
            cancellationToken);
    }

    /// <inheritdoc/>
    public ApiList<GrantSummary> ListGrantsAsync(
        LedgerName ledger, GrantQuery? query = null, int pageSize = MaxPage, CancellationToken cancellationToken = default)
    {
        query ??= new GrantQuery();
        return ListOf<GrantPage, GrantSummary>(
            ApiPath.Grants(ledger), WireJson.Default.GrantPage, cancellationToken,
            query.Prefix.Length == 0 ? "" : Query("prefix", query.Prefix), Query("asset", query.Asset),
            Query("expiresFrom", query.ExpiresFrom), Query("expiresBefore", query.ExpiresBefore), PageSizeQuery(pageSize));
    }
}
