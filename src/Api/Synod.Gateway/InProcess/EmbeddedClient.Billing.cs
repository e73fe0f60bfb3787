using Synod.Client;
using Synod.Gateway;

namespace Synod.Embedded;

/// <content>Settlements and corrections.</content>
internal sealed partial class EmbeddedClient
{
    public Task<Written<TransactionDetails>> SettleAsync(LedgerName ledger, SettlePending settlement, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(settlement.Problem());
        return RunWithRetriesAsync(
            ledger,
            CallKind.Urgent,
            isAtMostOnce: false,
            async call =>
            {
                var (id, result) = await call.RunAsync(new SettleOrder(ledger, settlement));
                var done = ProblemMapper.Done(result);
                var view = FreshTransaction.Find(done) ?? await call.ReadBackAsync(ledger, id, done);
                return new Written<TransactionDetails>(!done.IsRepeat, ResponseMapper.Of(view));
            },
            cancellationToken);
    }

    public Task<IReadOnlyList<ItemResult>> CorrectAsync(
        LedgerName ledger, CorrectTransaction correction, bool preview, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(correction.Problem());
        return RunWithRetriesAsync<IReadOnlyList<ItemResult>>(
            ledger,
            CallKind.Ordinary,
            isAtMostOnce: !preview && correction.Revision is null,
            async call =>
            {
                var steps = await call.CorrectAsync(ledger, correction, preview);
                return [.. steps.Select(step => ClientExceptions.Item(step.Id.Value, step.Result))];
            },
            cancellationToken);
    }
}
