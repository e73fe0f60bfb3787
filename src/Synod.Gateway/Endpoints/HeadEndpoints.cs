using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>The heights of all shards, for readers of many ledgers (docs/reference/api/blocks.md).</summary>
internal static class HeadEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var parts = GatewayParts.From(routes.ServiceProvider);
        var readRecent = new PlainRead<ShardHeads>("read-heads", null, (ledgers, token) => ledgers.ReadRecentHeadsAsync(token));
        var readAll = new PlainRead<ShardHeads>("read-heads", null, (ledgers, token) => ledgers.ReadHeadsAsync(token));
        var recent = new CachedCall<ShardHeads>(() => parts.Mediator.Send(readRecent), parts.Time);
        var all = new CachedCall<ShardHeads>(() => parts.Mediator.Send(readAll), parts.Time);
        routes.MapGet("/v1/heads", (GatewayCall call) => ReadAsync(recent, all, call)).Produces<HeadList>().Document(new()
        {
            Id = "ListHeads",
            Tag = "Blocks",
            Summary = "Lists the heights of the shards of all ledgers",
            Description = "They may be a second old. A shard is left out while it has no leader.",
            Query =
            [
                new("since", "An RFC 3339 time: only shards whose newest block is later.", Format: Formats.Time),
                QueryDoc.LedgerLimit, QueryDoc.Cursor,
            ],
        });
    }

    private static async Task<IResult> ReadAsync(CachedCall<ShardHeads> recent, CachedCall<ShardHeads> whole, GatewayCall call)
    {
        var (since, (after, limit)) = (call.Query.Time("since"), call.Query.LedgerPage());
        call.Errors.ThrowIfAny();
        var heads = await recent.Ask().Answer.WaitAsync(call.Http.RequestAborted);
        if (!heads.Covers(since))
        {
            heads = await (limit > ReadStatement.MaxLimit
                ? whole.Ask().Answer.WaitAsync(call.Http.RequestAborted)
                : call.ReadHeadPageAsync(after, limit + 1));
        }

        var (page, next) = heads.Page(after, limit);
        return Answers.Json(Details.Of(page.Since(since)) with { Next = next?.Value });
    }
}
