using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Synod.Gateway;

/// <summary>A shard as a log of C2SP tlog-tiles, for monitors (docs/reference/api/blocks.md, "Tiles").</summary>
internal static class TileEndpoints
{
    private const string Tag = "Tiles";
    private const string First = "/v1/ledgers/{ledger}/shards/{shard}/log";
    private const string Later = "/v1/ledgers/{ledger}/shards/{shard}/timelines/{timeline}/log";
    private const string Binary = "application/octet-stream";

    public static void Map(IEndpointRouteBuilder routes)
    {
        Document(
            "",
            routes.MapGet(
                First + "/checkpoint", (string ledger, string shard, GatewayCall call) => CheckpointAsync(ledger, shard, null, call)),
            routes.MapGet(
                First + "/tile/{**tile}",
                (string ledger, string shard, string? tile, GatewayCall call) => TileAsync(ledger, shard, null, tile, call)));
        Document("OfTimeline", routes.MapGet(Later + "/checkpoint", CheckpointAsync), routes.MapGet(Later + "/tile/{**tile}", TileAsync));
    }

    private static void Document(string suffix, RouteHandlerBuilder checkpoint, RouteHandlerBuilder tile)
    {
        checkpoint.Produces<string>(200, "text/plain").Document(new()
        {
            Id = "GetLogCheckpoint" + suffix,
            Tag = Tag,
            Summary = "Shows a shard's newest signed checkpoint, where monitors look for it",
            Problems = [ProblemType.LedgerNotFound, ProblemType.ShardNotFound, ProblemType.HistoryLost],
        });
        tile.Produces<Stream>(200, Binary).Document(new()
        {
            Id = "GetTile" + suffix,
            Tag = Tag,
            Summary = "Shows a tile of a shard's tree, or a bundle of its entries",
            Description = "As C2SP tlog-tiles defines them. A bundle with an entry of more than 65,535 bytes is not found.",
            Problems = [ProblemType.LedgerNotFound, ProblemType.ShardNotFound, ProblemType.NotFound, ProblemType.HistoryLost],
        });
    }

    private static async Task<IResult> CheckpointAsync(string ledger, string shard, string? timeline, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var number = call.Path.Shard(shard);
        call.Http.Response.Headers.CacheControl = "no-cache";
        return await call.RunAsync(name, new FindCheckpoint(number, call.Path.Timeline(timeline))) is { } checkpoint
            ? Answers.Text(checkpoint)
            : new ProblemAnswer(NotFoundProblems.Shard(name, number));
    }

    private static async Task<IResult> TileAsync(string ledger, string shard, string? timeline, string? tile, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var number = call.Path.Shard(shard);
        var path = call.Path.Tile(tile);
        ILedgerQuery<ReadOnlyMemory<byte>?> read = path.Level is { } level
            ? new FindTile(number, level, path.Number, path.Width, call.Path.Timeline(timeline))
            : new FindEntryBundle(number, path.Number, path.Width, call.Path.Timeline(timeline));
        switch (await call.RunInTurnAsync(name, read))
        {
            case null:
                return await BlockEndpoints.NotFoundAsync(
                    call, name, number, new Problem(ProblemType.NotFound, $"Shard {number} of '{name}' has no tile {tile} yet."));
            case { IsEmpty: true }:
                return Answers.NotFound(
                    ProblemType.NotFound, "An entry of this bundle has more than 65,535 bytes. Read its block instead.");
            case { } bytes:
                // Entries have no metadata, so no erasure changes them.
                var scope = call.Caller.Kind == CallerKind.User ? "private, " : "";
                call.Http.Response.Headers.CacheControl = scope + "max-age=31536000, immutable";
                return new WholeAnswer(bytes, Binary);
        }
    }
}
