using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>
/// A transaction's metadata after it was made: changes, and their versions (docs/reference/api/transactions.md, "Update metadata").
/// </summary>
internal static class MetadataEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPatch("/v1/ledgers/{ledger}/transactions/{id}", ChangeAsync).Produces<TransactionDetails>().Document(new()
        {
            Id = "ChangeTransactionMetadata",
            Right = Right.Write,
            Tag = TransactionEndpoints.Tag,
            Summary = "Sets or removes pairs of a transaction's metadata",
            Description = "Other pairs stay. Each change creates a new version, unless it changes nothing. "
                + "Closed books prevent only adding or removing year-end=true.",
            Body = ("MetadataChangeRequest", () => ObjectInput.Mark),
            Problems =
            [
                ProblemType.LedgerNotFound, ProblemType.TransactionNotFound, ProblemType.MetadataChanged, ProblemType.LimitReached,
                ProblemType.PeriodClosed, ProblemType.OutcomeUnknown,
            ],
        });
        routes.MapGet("/v1/ledgers/{ledger}/transactions/{id}/metadata", VersionsAsync).Produces<MetadataHistory>().Document(new()
        {
            Id = "GetTransactionMetadata",
            Tag = TransactionEndpoints.Tag,
            Summary = "Shows all versions of a transaction's metadata, oldest first",
            Problems = [ProblemType.LedgerNotFound, ProblemType.TransactionNotFound],
        });
    }

    private static async Task<IResult> ChangeAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        var command = await call.ReadObjectAsync((ref json, errors) => ObjectInput.ReadMark(ref json, errors, transaction));
        var result = await call.SubmitAsync("change-metadata", name, command);
        return Answers.Json(ResponseMapper.Of(await call.ReadBackAsync(name, transaction, result)));
    }

    private static async Task<IResult> VersionsAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var transaction = call.Path.Transaction(id);
        var keys = call.Http.RequestServices.GetRequiredService<AccessControl>().Keys;
        var versions = await call.RunInTurnAsync(name, new ReadMetadataVersions(transaction))
            ?? throw new ProblemException(NotFoundProblems.Transaction(name, transaction));
        return Answers.Json(ResponseMapper.Of(versions, keys));
    }
}
