using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Synod.Gateway;

/// <summary>Checkpoints and blocks, for auditors (docs/reference/api/blocks.md).</summary>
internal static class BlockEndpoints
{
    private const string Tag = "Blocks";
    private const string Binary = "application/octet-stream";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/ledgers/{ledger}/shards/{shard}/checkpoint", CheckpointAsync)
            .Produces<string>(200, "text/plain").Document(new()
            {
                Id = "GetCheckpoint",
                ChecksCaller = true,
                Tag = Tag,
                Summary = "Shows a shard's newest signed checkpoint",
                Description = "A C2SP signed note (tlog-checkpoint). With old, the body of a request to a witness (tlog-witness).",
                Query =
                [
                    new("old", "The size of an earlier tree. The response then begins with a consistency proof from it."),
                    new("height", "With old: the checkpoint of this block, in place of the newest."),
                ],
                Problems = [ProblemType.LedgerNotFound, ProblemType.ShardNotFound],
            });
        routes.MapGet("/v1/ledgers/{ledger}/shards/{shard}/blocks/{height}", BlockAsync)
            .Produces<BlockBody>().Document(new()
            {
                Id = "GetBlock",
                Tag = Tag,
                Summary = "Shows a block",
                Description = "JSON, or the block itself if Accept prefers application/octet-stream.",
                OtherType = Binary,
                Problems = [ProblemType.LedgerNotFound, ProblemType.ShardNotFound, ProblemType.BlockNotFound],
            });
        routes.MapGet("/v1/ledgers/{ledger}/shards/{shard}/blocks/{height}/votes", VotesAsync)
            .Produces<BlockVotesBody>().Document(new()
            {
                Id = "GetBlockVotes",
                Tag = Tag,
                Summary = "Shows each acceptor's vote on a block",
                Description = "From the stored records. It needs no majority, and wakes no ledger.",
                Right = Right.Administer,
                Problems = [ProblemType.LedgerNotFound, ProblemType.ShardNotFound, ProblemType.BlockNotFound],
            });
    }

    /// <summary>The "not found" answer: for the ledger or the shard if it does not exist, else the given problem.</summary>
    public static async Task<IResult> NotFoundAsync(GatewayCall call, LedgerName name, int shard, Problem otherwise) =>
        new ProblemAnswer(await call.RunAsync(new DescribeLedger(name)) is not { } ledger ? NotFoundProblems.Ledger(name)
            : shard >= ledger.Info.Shards ? NotFoundProblems.Shard(name, shard)
            : otherwise);

    private static async Task<IResult> CheckpointAsync(string ledger, string shard, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var number = call.Path.Shard(shard);
        var old = call.Query.Whole("old");
        var height = call.Query.Whole("height");
        if (height is not null && (old is null || height == 0))
        {
            call.Errors.AddAt("query.height", "Give a height of 1 or more, together with 'old'.");
        }

        ILedgerQuery<string?> read = old is { } size ? new ProveCheckpoint(number, size, height) : new FindCheckpoint(number);
        try
        {
            return await call.RunAsync(name, read) is { } checkpoint
                ? Answers.Text(checkpoint)
                : new ProblemAnswer(NotFoundProblems.Shard(name, number));
        }
        catch (NotYetException e)
        {
            return new ProblemAnswer(Problem.Malformed([new InputError("query.old", e.Message)]));
        }
    }

    private static async Task<IResult> BlockAsync(string ledger, string shard, string height, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var read = new FindBlock(call.Path.Shard(shard), call.Path.Height(height));
        if (await call.RunInTurnAsync(name, read) is not { } block)
        {
            return await NotFoundAsync(call, name, read.Shard, NotFoundProblems.Block(name, read.Shard, read.Height));
        }

        call.Http.Response.Headers.Vary = "Accept";
        if (HeaderInput.Prefers(call.Http.Request, Binary))
        {
            return new WholeAnswer(block, Binary);
        }

        await call.Turn.ExtendForBlockAsync(block.Length);
        return Answers.Json(BlockBody.From(BlockCodec.Decode(block)));
    }

    private static async Task<IResult> VotesAsync(string ledger, string shard, string height, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var number = call.Path.Shard(shard);
        var slot = call.Path.Height(height);
        call.Errors.ThrowIfAny();

        // The answer is small, but each acceptor's record has the whole block.
        await call.Turn.TakeAsync(name);
        call.ThrowIfRevoked();
        if (await call.RunAsync(new ReadVotes(new ShardKey(name, number), slot)) is { } votes)
        {
            return Answers.Json(BlockVotesBody.From(votes, withReasons: call.Caller.May(Right.Read, null)));
        }

        // NotFoundAsync would wake the ledger.
        var shards = name == LedgerName.Directory ? 1 : (await call.FindListedAsync(name))?.Shards;
        if (shards is null)
        {
            return new ProblemAnswer(NotFoundProblems.Ledger(name));
        }

        return new ProblemAnswer(number >= shards ? NotFoundProblems.Shard(name, number) : NotFoundProblems.Block(name, number, slot));
    }
}
