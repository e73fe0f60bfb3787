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
                new(
                    "changedSince", "In place of since: the shards that were awake after this time, however old their newest block is.",
                    Format: Formats.Time),
                new("ledger", "In place of since: only the shards of this ledger."),
                QueryDoc.LedgerLimit, QueryDoc.Cursor,
            ],
        });
    }

    private static async Task<IResult> ReadAsync(CachedCall<ShardHeads> recent, CachedCall<ShardHeads> whole, GatewayCall call)
    {
        var since = call.Query.Time("since");
        var changedSince = call.Query.Time("changedSince");
        var ledger = call.Query.NameOfLedger("ledger");
        var (after, limit) = call.Query.LedgerPage();
        if (new object?[] { since, changedSince, ledger }.Count(filter => filter is not null) > 1)
        {
            call.Errors.AddAt("query", "Give only one of 'since', 'changedSince' and 'ledger'.");
        }

        call.Errors.ThrowIfAny();
        var heads = await recent.Ask().Answer.WaitAsync(call.Http.RequestAborted);
        if (ledger is { } name)
        {
            heads = await call.AddStoredHeadAsync(heads, name);
            heads = heads with { Led = [.. heads.Led.Where(head => head.Key.Ledger == name)] };
        }
        else if ((since ?? changedSince) is { } time)
        {
            heads = await (since is null ? call.AddChangedHeadsAsync(heads, time) : call.AddNewHeadsAsync(heads, time));
        }
        else if (!heads.Covers(null))
        {
            heads = await (limit > ReadStatement.MaxLimit
                ? whole.Ask().Answer.WaitAsync(call.Http.RequestAborted)
                : call.ReadHeadPageAsync(after, limit + 1));
        }

        var (page, next) = heads.Page(after, limit);
        return Answers.Json(ResponseMapper.Of(changedSince is null ? page.Since(since) : page.AsChanges()) with { Next = next?.Value });
    }
}
