using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Settlements and corrections (docs/reference/api/billing.md).</summary>
internal static class BillingEndpoints
{
    private static readonly ProblemType[] OfCharges =
    [
        ProblemType.LedgerNotFound, ProblemType.TransactionNotFound, ProblemType.TransactionConflict, ProblemType.LedgerConflict,
        ProblemType.InsufficientFunds, ProblemType.DebitLimitExceeded, ProblemType.AccountFrozen, ProblemType.AccountClosed,
        ProblemType.AgainstChart, ProblemType.AgainstGrant, ProblemType.Overflow, ProblemType.EffectiveInFuture, ProblemType.PeriodClosed,
        ProblemType.LimitReached, ProblemType.AmbiguousRequest, ProblemType.ShardFull, ProblemType.Undecided, ProblemType.OutcomeUnknown,
        ProblemType.UpgradeIncomplete,
    ];

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/v1/ledgers/{ledger}/transactions/{id}/settle", SettleAsync)
            .Produces<TransactionDetails>(201).Produces<TransactionDetails>().Document(new()
            {
                Id = "SettleTransaction",
                EndsReservation = true,
                Right = Right.Write,
                Tag = TransactionEndpoints.Tag,
                Summary = "Ends a pending transaction at its real price, which may be higher, and also after its timeout",
                Description = "The response is the transaction that has ended the order: the pending one, or the settlement that "
                    + "has charged more, after the timeout, or with a reference or metadata of its own.",
                Body = ("SettleRequest", () => BillingInput.Settle),
                Problems =
                [
                    .. OfCharges, ProblemType.NotPending, ProblemType.AlreadyVoided, ProblemType.AlreadyExpired,
                    ProblemType.AmountExceedsPending, ProblemType.NotReplaceable, ProblemType.FormulasApart, ProblemType.OutOfBounds,
                ],
            });
        routes.MapPost("/v1/ledgers/{ledger}/transactions/{id}/correct", CorrectAsync).Produces<ResultsBody>().Document(new()
        {
            Id = "CorrectTransaction",
            Right = Right.Write,
            Tag = TransactionEndpoints.Tag,
            Summary = "Changes what an order has charged, by moving only the difference",
            Description = "The response has a result for each new transaction. All of them take effect, or none.",
            Body = ("CorrectRequest", () => BillingInput.Correct),
            Problems =
            [
                .. OfCharges, ProblemType.UnknownAccount, ProblemType.AssetMismatch, ProblemType.NotPosted,
                ProblemType.AmountExceedsOriginal, ProblemType.EffectiveBeforeOriginal, ProblemType.BatchApart,
            ],
        });
    }

    private static async Task<IResult> SettleAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        var settlement = await call.ReadObjectAsync(
            (ref json, errors) => BillingInput.ReadSettlement(ref json, errors, call.Dates, transaction));
        if (settlement.WorkIsDone)
        {
            call.Caller.Require(Right.PastOverdraft, name);
        }

        var step = await call.RunAsync(new SettleOrder(name, settlement));
        return await TransactionEndpoints.AnswerAsync(call, name, step.Id, step.Result);
    }

    private static async Task<IResult> CorrectAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        var (correction, isPreview) = await call.ReadObjectAsync(
            (ref json, errors) => BillingInput.ReadCorrection(ref json, errors, call.Dates, transaction));
        if (correction.PastOverdraft)
        {
            call.Caller.Require(Right.PastOverdraft, name);
        }

        var steps = await call.CorrectAsync(name, correction, isPreview);
        return Answers.Json(new ResultsBody([.. steps.Select(step => ItemResultBody.From(step.Id.Value, step.Result))]));
    }
}
