using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>The deletion of ledgers (docs/operate/tenants.md).</summary>
internal static class DeletionEndpoints
{
    private const string Route = "/v1/ledgers/{ledger}/deletion";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPut(Route, DeleteAsync).Produces<DeletionDetails>().Document(Doc(
            "DeleteLedger", "Seals a ledger, and begins its grace period", ProblemType.UpgradeIncomplete, ProblemType.OutcomeUnknown));
        routes.MapDelete(Route, UndeleteAsync).Produces<DeletionDetails>().Document(Doc(
            "UndeleteLedger", "Reopens a sealed ledger", ProblemType.OutcomeUnknown));
        var purge = Doc("PurgeLedger", "Permanently destroys a sealed ledger", ProblemType.GracePeriod, ProblemType.OutcomeUnknown);
        routes.MapPost("/v1/ledgers/{ledger}/purge", PurgeAsync).Produces<DeletionDetails>(202)
            .Document(purge with { Query = [QueryDoc.Force] });
        routes.MapGet(Route, FindAsync).Produces<DeletionDetails>().Document(Doc(
            "GetDeletion", "Shows the progress of a ledger's deletion", ProblemType.LedgerConflict));
    }

    private static OperationDoc Doc(string id, string summary, params ProblemType[] problems) => new()
    {
        Id = id,
        Tag = LedgerEndpoints.Tag,
        Summary = summary,
        Description = "Needs the right to administer all ledgers. A retry is harmless.",
        Right = Right.Administer,
        Problems = [ProblemType.LedgerNotFound, .. problems],
    };

    private static Task<IResult> DeleteAsync(string ledger, GatewayCall call) => AnswerAsync(ledger, call, name => new DeleteLedger(name));

    private static Task<IResult> UndeleteAsync(string ledger, GatewayCall call) =>
        AnswerAsync(ledger, call, name => new UndeleteLedger(name));

    private static Task<IResult> PurgeAsync(string ledger, GatewayCall call) =>
        AnswerAsync(ledger, call, name => new PurgeLedger(name, call.Query.IsForced()), 202);

    private static Task<IResult> FindAsync(string ledger, GatewayCall call) => AnswerAsync(ledger, call, name => new FindDeletion(name));

    private static async Task<IResult> AnswerAsync(
        string ledger, GatewayCall call, Func<LedgerName, LedgerOperation<DeletionStatus>> operationOf, int status = 200)
    {
        // A tenant's own administrator must not destroy its books, or undo their deletion.
        call.Caller.Require(Right.Administer, ledger: null);
        var operation = operationOf(call.Path.Ledger(ledger));

        // The API calls this a conflict, and other writes to the ledger list malformed.
        if (operation.IsWrite && operation.Ledger == LedgerName.Directory)
        {
            throw new ProblemException(new(ProblemType.LedgerConflict, $"'{operation.Ledger}' lists the ledgers, and cannot be deleted."));
        }

        var keys = call.Http.RequestServices.GetRequiredService<AccessControl>().Keys;
        return Answers.Json(ResponseMapper.Of(await call.RunAsync(operation), keys), status);
    }
}
