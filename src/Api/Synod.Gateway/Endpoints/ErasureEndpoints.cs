using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Erasure of metadata (docs/operate/erasure.md).</summary>
internal static class ErasureEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapDelete("/v1/ledgers/{ledger}/accounts/{id}/metadata", OfAccountAsync).Produces<ErasureDetails>().Document(new()
        {
            Id = "EraseAccountMetadata",
            Tag = "Accounts",
            Summary = "Permanently erases all metadata that an account ever had",
            Problems = [ProblemType.LedgerNotFound, ProblemType.AccountNotFound, ProblemType.OutcomeUnknown],
        });
        routes.MapDelete("/v1/ledgers/{ledger}/transactions/{id}/metadata", OfTransactionAsync).Produces<ErasureDetails>().Document(new()
        {
            Id = "EraseTransactionMetadata",
            Tag = "Transactions",
            Summary = "Permanently erases all versions of a transaction's metadata",
            Description = "A year-end entry keeps the pair year-end=true, in a version of its own.",
            Problems = [ProblemType.LedgerNotFound, ProblemType.TransactionNotFound, ProblemType.OutcomeUnknown],
        });
    }

    private static Task<IResult> OfAccountAsync(string ledger, string id, GatewayCall call) =>
        EraseAsync(call, call.Path.Ledger(ledger), new MetadataOwner(call.Path.Account(id)));

    private static Task<IResult> OfTransactionAsync(string ledger, string id, GatewayCall call) =>
        EraseAsync(call, call.Path.Ledger(ledger), new MetadataOwner(call.Path.Transaction(id)));

    private static async Task<IResult> EraseAsync(GatewayCall call, LedgerName ledger, MetadataOwner owner)
    {
        var erasure = await call.RunAsync(new EraseLedgerMetadata(ledger, owner)) ?? throw new ProblemException(NotFound(ledger, owner));
        IReadOnlyList<KnownReplica> known;
        try
        {
            known = await call.RunAsync(new ListReplicas(ledger, OnlyRecent: true));
        }
        catch (UnavailableException e)
        {
            throw new OutcomeUnknownException(
                "The metadata was erased, but the read replicas cannot be listed now. Repeat the request to see them.", e);
        }

        string[]? followers = known.Count == 0 ? null : [.. known.Select(follower => follower.Address)];
        return Answers.Json(ResponseMapper.Of(erasure) with { Followers = followers });
    }

    private static Problem NotFound(LedgerName ledger, MetadataOwner owner) => owner.Account is { } account
        ? NotFoundProblems.Account(ledger, account)
        : NotFoundProblems.Transaction(ledger, owner.Transaction!.Value);
}
