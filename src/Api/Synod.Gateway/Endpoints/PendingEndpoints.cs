using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Actions on an existing transaction: post, void, reverse (docs/reference/api/transactions.md).</summary>
internal static class PendingEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/v1/ledgers/{ledger}/transactions/{id}/post", PostAsync)
            .Produces<TransactionDetails>(201).Produces<TransactionDetails>().Document(new()
            {
                Id = "PostTransaction",
                EndsReservation = true,
                Right = Right.Write,
                Tag = TransactionEndpoints.Tag,
                Summary = "Posts a pending transaction, in full or in part",
                Body = ("PostRequest", () => ObjectInput.Post),
                IsBodyOptional = true,
                Problems =
                [
                    ProblemType.LedgerNotFound, ProblemType.TransactionNotFound, ProblemType.TransactionConflict, ProblemType.NotPending,
                    ProblemType.AlreadyPosted, ProblemType.AlreadyVoided, ProblemType.AlreadyExpired, ProblemType.AlreadyReplaced,
                    ProblemType.AmountExceedsPending, ProblemType.EffectiveInFuture, ProblemType.EffectiveBeforeOriginal,
                    ProblemType.PeriodClosed, ProblemType.LedgerConflict, ProblemType.OutcomeUnknown, ProblemType.AmbiguousRequest,
                    ProblemType.UpgradeIncomplete,
                ],
            });
        routes.MapPost("/v1/ledgers/{ledger}/transactions/{id}/void", VoidAsync)
            .Produces<TransactionDetails>(201).Produces<TransactionDetails>().Document(new()
            {
                Id = "VoidTransaction",
                EndsReservation = true,
                Right = Right.Write,
                Tag = TransactionEndpoints.Tag,
                Summary = "Releases a pending transaction",
                Problems =
                [
                    ProblemType.LedgerNotFound, ProblemType.TransactionNotFound, ProblemType.NotPending,
                    ProblemType.AlreadyPosted, ProblemType.AlreadyExpired, ProblemType.AlreadyReplaced, ProblemType.OutcomeUnknown,
                    ProblemType.UpgradeIncomplete,
                ],
            });
        routes.MapPost("/v1/ledgers/{ledger}/transactions/{id}/reverse", ReverseAsync)
            .Produces<TransactionDetails>(201).Produces<TransactionDetails>().Document(new()
            {
                Id = "ReverseTransaction",
                Right = Right.Write,
                Tag = TransactionEndpoints.Tag,
                Summary = "Reverses or refunds a posted transaction, at once or as a pending one",
                Body = ("ReverseRequest", () => ObjectInput.Reverse),
                TakesKey = true,
                Problems =
                [
                    ProblemType.LedgerNotFound, ProblemType.TransactionNotFound, ProblemType.TransactionConflict,
                    ProblemType.InsufficientFunds, ProblemType.DebitLimitExceeded, ProblemType.Overflow, ProblemType.NotPosted,
                    ProblemType.AlreadyReversed, ProblemType.AmountExceedsOriginal, ProblemType.AccountFrozen, ProblemType.AccountClosed,
                    ProblemType.EffectiveInFuture, ProblemType.PeriodClosed, ProblemType.LimitReached, ProblemType.Undecided,
                    ProblemType.EffectiveBeforeOriginal, ProblemType.AgainstGrant, ProblemType.ShardFull, ProblemType.OutcomeUnknown,
                    ProblemType.UpgradeIncomplete, ProblemType.AmbiguousRequest, ProblemType.AlreadyVoided, ProblemType.AlreadyExpired,
                ],
            });
    }

    private static async Task<IResult> PostAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        var command = await call.ReadObjectAsync((ref json, errors) => ObjectInput.ReadPost(ref json, errors, call.Dates, transaction));
        var capture = (command as CapturePending)?.Id;

        // Posting all that remains moves the same money with or without an id.
        var hasIgnoredKey = command is not PostPending { Amounts: null, Total: null } && HeaderInput.HasKeyOtherThan(call.Http, capture);
        var ambiguity = hasIgnoredKey ? DescribeIgnoredKey(transaction) : call.Errors.TakeAmbiguity();
        var result = await call.SubmitAsync("post-pending", name, command, ambiguity);
        return await TransactionEndpoints.AnswerAsync(call, name, capture ?? transaction, result);
    }

    private static string DescribeIgnoredKey(TransactionId pending) =>
        $"The header Idempotency-Key does not name a capture of '{pending}'. To capture a part and keep the rest reserved, send the same "
        + "value as \"id\" in the body. To post once and release the rest, send neither the header nor an id.";

    private static async Task<IResult> VoidAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        var command = await call.ReadObjectAsync((ref json, errors) => ObjectInput.ReadVoid(ref json, errors, transaction));
        var result = await call.SubmitAsync("void-pending", name, command);
        return await TransactionEndpoints.AnswerAsync(call, name, transaction, result);
    }

    private static async Task<IResult> ReverseAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        var key = HeaderInput.ReadKey(call.Http, call.Errors);
        var command = await call.ReadObjectAsync(
            (ref json, errors) => ObjectInput.ReadReverse(ref json, errors, call.Dates, transaction, key));
        if (command.PastOverdraft)
        {
            call.Caller.Require(Right.PastOverdraft, name);
        }

        var result = await call.SubmitAsync("reverse", name, command, call.Errors.TakeAmbiguity());
        return await TransactionEndpoints.AnswerAsync(call, name, command.Id, result);
    }
}
