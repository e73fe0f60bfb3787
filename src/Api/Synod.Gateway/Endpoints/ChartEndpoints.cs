using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>The chart of accounts (docs/reference/api/chart.md).</summary>
internal static class ChartEndpoints
{
    private const string Route = "/v1/ledgers/{ledger}/chart";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPut(Route, SetAsync).Produces<ChartDetails>().Document(new()
        {
            Id = "SetChart",
            Tag = AccountEndpoints.Tag,
            Summary = "Sets the rules for opening accounts and for transfers between them",
            Description = "Repeating the request is harmless, and completes a change that has not reached every shard.",
            Body = ("ChartRequest", () => ChartInput.Change),
            Problems =
            [
                ProblemType.LedgerNotFound, ProblemType.LedgerConflict, ProblemType.ChartChanged, ProblemType.LimitReached,
                ProblemType.AmbiguousRequest, ProblemType.UpgradeIncomplete, ProblemType.OutcomeUnknown,
            ],
        });
        routes.MapGet(Route, ReadAsync).Produces<ChartDetails>().Document(new()
        {
            Id = "GetChart",
            Tag = AccountEndpoints.Tag,
            Summary = "Shows the chart of accounts",
            Problems = [ProblemType.LedgerNotFound],
        });
    }

    private static async Task<IResult> SetAsync(string ledger, GatewayCall call) =>
        Answers.Json(ResponseMapper.Of(await call.RunAsync(call.Path.Ledger(ledger), await call.ReadObjectAsync(ChartInput.Read))));

    private static async Task<IResult> ReadAsync(string ledger, GatewayCall call) =>
        Answers.Json(ResponseMapper.Of(await call.RunAsync(call.Path.Ledger(ledger), new ReadChart())));
}
