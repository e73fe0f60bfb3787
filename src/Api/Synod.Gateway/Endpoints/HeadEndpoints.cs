using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>The heights of all shards, for readers of many ledgers (docs/reference/api/blocks.md).</summary>
internal static class HeadEndpoints
{
    private delegate Task<ShardHeads> HeadReader(GatewayCall call);

    /// <param name="parts">The parts of the one host that the route serves, whose callers then share their reads; null for none.</param>
    public static void Map(IEndpointRouteBuilder routes, GatewayParts? parts)
    {
        var recent = ReaderOf(new ReadRecentHeads(), parts);
        var all = ReaderOf(new ReadAllHeads(), parts);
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

    private static HeadReader ReaderOf(HeadOperation read, GatewayParts? parts)
    {
        if (parts is null)
        {
            return call => call.RunAsync(read);
        }

        var cached = new CachedCall<ShardHeads>(() => parts.SendAsync(read, CancellationToken.None), parts.Time);
        return call => cached.Ask().Answer.WaitAsync(call.Http.RequestAborted);
    }

    private static async Task<IResult> ReadAsync(HeadReader recent, HeadReader whole, GatewayCall call)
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
        var heads = await recent(call);
        if (ledger is { } name)
        {
            heads = await call.RunAsync(new AddStoredHead(heads, name));
            heads = heads with { Led = [.. heads.Led.Where(head => head.Key.Ledger == name)] };
        }
        else if ((since ?? changedSince) is { } time)
        {
            heads = await call.RunAsync<ShardHeads>(since is null ? new AddChangedHeads(heads, time) : new AddNewHeads(heads, time));
        }
        else if (!heads.Covers(null))
        {
            heads = await (limit > ReadStatement.MaxLimit ? whole(call) : call.RunAsync(new ReadHeadPage(after, limit + 1)));
        }

        var (page, next) = heads.Page(after, limit);
        return Answers.Json(ResponseMapper.Of(changedSince is null ? page.Since(since) : page.AsChanges()) with { Next = next?.Value });
    }
}
