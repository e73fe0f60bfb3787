namespace Synod.Client;

/// <content>Settlements and corrections.</content>
public sealed partial class SynodClient
{
    /// <inheritdoc/>
    public Task<Written<TransactionDetails>> SettleAsync(
        LedgerName ledger, SettlePending settlement, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(settlement);
        if (_direct is not null)
        {
            return _direct.SettleAsync(ledger, settlement, cancellationToken);
        }

        var body = SettleRequest.From(settlement);
        return WriteAsync(
            ApiRequest.Post(ApiPath.Transaction(ledger, settlement.Id) + "/settle", body, WireJson.Default.SettleRequest),
            SynodJson.Default.TransactionDetails,
            cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<ItemResult>> CorrectAsync(
        LedgerName ledger, CorrectTransaction correction, bool preview = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(correction);
        if (_direct is not null)
        {
            return await _direct.CorrectAsync(ledger, correction, preview, cancellationToken).ConfigureAwait(false);
        }

        var path = ApiPath.Transaction(ledger, correction.Id) + "/correct";
        var request = ApiRequest.Post(path, CorrectRequest.From(correction, preview), WireJson.Default.CorrectRequest) with
        {
            IsWrite = !preview,
            IsAtMostOnce = !preview && correction.Revision is null,
        };
        return (await _sender.AskAsync(request, WireJson.Default.ItemResults, cancellationToken)).Results;
    }
}
