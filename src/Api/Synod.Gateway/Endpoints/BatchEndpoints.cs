using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Synod.Gateway;

/// <summary>Batches of mixed items (docs/reference/api/batches.md).</summary>
internal static class BatchEndpoints
{
    public static void Map(IEndpointRouteBuilder routes) =>
        routes.MapPost("/v1/ledgers/{ledger}/batches", SubmitAsync).Produces<BatchResultsBody>().Document(new()
        {
            Id = "SubmitBatch",
            Right = Right.Write,
            ChecksCaller = true,
            Tag = TransactionEndpoints.Tag,
            Summary = "Opens, submits, posts, voids and reverses in one request: independently, all or nothing, or as a preview",
            Description = "A refused atomic batch returns the problem of the item at fault, with its number in item.",
            Body = ("BatchRequest", () => BatchReader.Body),
            Problems =
            [
                ProblemType.LedgerNotFound, ProblemType.TransactionNotFound, ProblemType.LedgerConflict, ProblemType.AccountConflict,
                ProblemType.TransactionConflict, ProblemType.Undecided, ProblemType.OutcomeUnknown, ProblemType.UpgradeIncomplete,
                .. ProblemType.All.Where(type => type.Status == 422).Except([ProblemType.AccountNotEmpty, ProblemType.BooksOpen]),
            ],
        });

    private static async Task<IResult> SubmitAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var (items, isAtomic, isPreview) = await call.ReadObjectAsync(
            (ref json, errors) => new BatchReader(call.Dates, call.Options).Read(ref json, errors));
        call.Caller.RequireForItems(name, items);
        if (isPreview)
        {
            call.Caller.Require(Right.Read, name);
        }

        var batch = new BatchOptions(isAtomic, isPreview);
        var results = await call.SubmitBatchAsync(name, items, batch);
        if (items is IReadOnlyList<SubmitTransaction> transactions)
        {
            results = call.Caller.WithoutTerms(name, transactions, results);
        }

        if (batch.IsIndivisible && ProblemMapper.OfWhole(results) is { } whole)
        {
            return new ProblemAnswer(ProblemMapper.ProblemOf(whole)!);
        }

        ItemResultBody[] bodies = [.. results.Select((result, item) => ItemResultBody.From(BatchItems.IdOf(items, item), result))];
        return Answers.Json(new BatchResultsBody(bodies.Count(body => body.Problem is not null), bodies));
    }
}
