using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using System.Text.Json;
using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Silo;

/// <summary>Answers the requests on the nodes' port (docs/reference/formats.md, "Protocol between nodes").</summary>
/// <param name="node">This node.</param>
/// <param name="signs">The signs of life that it has heard.</param>
internal sealed class NodeRoutes(ClusterNode node, SignsOfLife signs)
{
    /// <summary>The longest body of a request: a record of a full block takes less than a mebibyte.</summary>
    public const int MaxBodyBytes = 4 << 20;

    public async Task AnswerAsync(HttpContext http)
    {
        byte[] body;
        try
        {
            body = await RouteAsync(http);
        }
        catch (Exception e) when (StatusOf(e) is { } status)
        {
            body = Encoding.UTF8.GetBytes(e.Message);
            http.Response.StatusCode = (int)status;
        }

        http.Response.ContentLength = body.Length;
        if (body.Length > 0)
        {
            await http.Response.BodyWriter.WriteAsync(body);
        }
    }

    /// <summary>Answers a frame of a vote stream. The acceptor is looked up for each frame, since it may have been replaced.</summary>
    /// <param name="acceptor">The stream's acceptor, as <c>STORE/NUMBER</c>.</param>
    /// <param name="votes">A list of votes.</param>
    public async Task<FrameReply> AnswerFrameAsync(string acceptor, byte[] votes)
    {
        try
        {
            return acceptor.Split('/') is [var store, var number]
                ? new FrameReply(HttpStatusCode.OK, await WriteAllAsync(node.VotesFor(store, Number<int>(number)), votes))
                : throw new FormatException("A stream begins with a store and an acceptor.");
        }
        catch (Exception e) when (StatusOf(e) is { } status)
        {
            return new FrameReply(status, Encoding.UTF8.GetBytes(e.Message));
        }
    }

    private static HttpStatusCode? StatusOf(Exception e) => e switch
    {
        CorruptRecordException => NodeWire.Damaged,
        StoreException => HttpStatusCode.ServiceUnavailable,
        FormatException or JsonException or ArgumentOutOfRangeException => HttpStatusCode.BadRequest,
        _ => null,
    };

    private static byte[] Json<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, NodeJson.Options);

    private static T Number<T>(string? text)
        where T : IBinaryInteger<T> => T.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException($"A number is needed where the request has '{text}'.");

    private static int AcceptorOf(HttpContext http) => Number<int>(http.Request.Headers[NodeWire.AcceptorHeader]);

    private static ShardKey ShardOf(string ledger, string number) =>
        NodeJson.ShardOf(ledger, number) ?? throw new FormatException($"'{ledger}/{number}' is not a shard.");

    private static async Task<byte[]> BodyOfAsync(HttpContext http)
    {
        var body = http.Request.ContentLength is { } length and <= MaxBodyBytes
            ? GC.AllocateUninitializedArray<byte>((int)length)
            : throw new FormatException($"A body has a Content-Length of at most {MaxBodyBytes}.");
        await http.Request.Body.ReadExactlyAsync(body);
        return body;
    }

    private static async Task<AcceptorPlan> PlanOfAsync(HttpContext http) =>
        JsonSerializer.Deserialize<AcceptorPlan>(await BodyOfAsync(http), NodeJson.Options) is { IsPlausible: true } plan
            ? plan
            : throw new FormatException("The body is not a plan of acceptors.");

    private static async Task<byte[]> AnswerNotesAsync(HttpContext http, INoteStore notes, string[] path)
    {
        var query = http.Request.Query;
        switch (http.Request.Method, path)
        {
            case ("GET", []):
                return Json(await notes.ReadNotesAsync(
                    query["after"].ToString(), query["before"].ToString(), Number<int>(query["limit"]), http.RequestAborted));
            case ("POST", []):
                var note = JsonSerializer.Deserialize<StoreNote>(await BodyOfAsync(http), NodeJson.Options);
                await notes.WriteNoteAsync(note ?? throw new FormatException("The body is not a note."), http.RequestAborted);
                return [];
            case ("GET", [var name]):
                return Json(await notes.ReadNoteAsync(name, http.RequestAborted));
            case ("DELETE", [var name]):
                await notes.DeleteNoteAsync(name, http.RequestAborted);
                return [];
            default:
                http.Response.StatusCode = StatusCodes.Status404NotFound;
                return [];
        }
    }

    private static async Task<byte[]> WriteAsync(HttpContext http, ISlotStore votes, ShardKey shard, Slot slot)
    {
        var headers = http.Request.Headers;
        var expected = headers.IfMatch is [{ } tag] ? NodeWire.VersionOf(tag)
            : headers.IfNoneMatch == "*" ? SlotVersion.None
            : throw new FormatException("A write has If-Match, or If-None-Match: *.");

        // Not cancelled with its request: a late vote is still one less to fetch.
        var write = await votes.WriteAsync(shard, slot, SlotRecord.Decode(await BodyOfAsync(http)), expected, CancellationToken.None);
        if (write.Written)
        {
            http.Response.Headers.ETag = NodeWire.TagOf(write.Version);
        }
        else
        {
            http.Response.StatusCode = StatusCodes.Status412PreconditionFailed;
        }

        return [];
    }

    private static async Task<byte[]> WriteAllAsync(ISlotStore votes, byte[] list)
    {
        var outcomes = await Task.WhenAll(NodeWire.Split(list).Chunk(2).Select(vote => WriteOneAsync(votes, vote)));
        return NodeWire.Join(Array.ConvertAll(outcomes, outcome => outcome.ToBytes()));
    }

    private static async Task<VoteOutcome> WriteOneAsync(ISlotStore votes, ReadOnlyMemory<byte>[] vote)
    {
        try
        {
            if (vote is not [var place, var record]
                || Encoding.UTF8.GetString(place.Span).Split('/', 4) is not [var ledger, var shard, var slot, var version])
            {
                throw new FormatException("A vote has a ledger, a shard, a slot, a version and a record.");
            }

            var write = await votes.WriteAsync(
                ShardOf(ledger, shard), new Slot(Number<ulong>(slot)), SlotRecord.Decode(record),
                version.Length == 0 ? SlotVersion.None : new SlotVersion(version), CancellationToken.None);
            return write.Written ? new(HttpStatusCode.OK, write.Version.Value!) : new(HttpStatusCode.PreconditionFailed, "");
        }
        catch (Exception e) when (StatusOf(e) is { } status)
        {
            return new VoteOutcome(status, e.Message);
        }
    }

    private static async Task<int> InsertRangeAsync(HttpContext http, ISlotStore votes, ShardKey shard, Slot first) =>
        await votes.InsertRangeAsync(shard, first, SlotRecords.DecodeAll(NodeWire.Split(await BodyOfAsync(http))), http.RequestAborted);

    private static async Task<byte[]> ReadAsync(HttpContext http, ISlotStore votes, ShardKey shard, Slot first)
    {
        var slots = await votes.ReadRangeAsync(shard, first, Number<int>(http.Request.Query["limit"]), http.RequestAborted);
        var records = SlotRecords.Encode(slots.Select(slot => slot.State));
        return NodeWire.Join([.. slots.SelectMany((slot, i) => new[] { Encoding.UTF8.GetBytes(slot.Version.Value!), records[i] })]);
    }

    private static async Task<byte[]> ReadPartsAsync(HttpContext http, ISlotStore votes, ShardKey shard)
    {
        var wanted = JsonSerializer.Deserialize<WantedParts[]>(await BodyOfAsync(http), NodeJson.Options) is { Length: > 0 } some
            ? some
            : throw new FormatException("The request names no parts.");
        return NodeWire.Join(await votes.ReadPartsAsync(shard, [.. wanted.Select(parts => parts.ToParts())], http.RequestAborted));
    }

    private async Task<byte[]> RouteAsync(HttpContext http)
    {
        switch (http.Request.Method, http.Request.Path.Value?.Split('/'))
        {
            case ("PUT", ["", var store, var ledger, var shard, var slot]):
                return await WriteAsync(http, VotesOf(store), ShardOf(ledger, shard), new Slot(Number<ulong>(slot)));
            case ("POST", ["", var store, "votes"]):
                return await WriteAllAsync(VotesOf(store), await BodyOfAsync(http));
            case ("GET", ["", var store, var ledger, var shard, var slot]):
                return await ReadAsync(http, VotesOf(store), ShardOf(ledger, shard), new Slot(Number<ulong>(slot)));
            case ("GET", ["", var store, var ledger, var shard, var slot, "digests"]):
                return await VotesOf(store).DigestsAsync(
                    ShardOf(ledger, shard), new Slot(Number<ulong>(slot)), Number<int>(http.Request.Query["span"]), http.RequestAborted);
            case ("POST", ["", var store, var ledger, var shard, "parts"]):
                return await ReadPartsAsync(http, VotesOf(store), ShardOf(ledger, shard));
            case ("POST", ["", var store, var ledger, var shard, var slot, "range"]):
                return Json(await InsertRangeAsync(http, VotesOf(store), ShardOf(ledger, shard), new Slot(Number<ulong>(slot))));
            case ("POST", ["", var store, "destroy"]):
                await VotesOf(store).DestroyReplacedAsync(http.RequestAborted);
                return [];
            case (_, ["", var store, "notes", .. var name]):
                return await AnswerNotesAsync(http, VotesOf(store).Notes!, name);
            case ("GET", ["", var store, "heard", var acceptor]):
                var (marks, position) = node.HeardAfter(store, Number<int>(acceptor), http.Request.Query["after"]);
                http.Response.Headers.ETag = $"\"{position}\"";
                return Json(marks);
            case ("GET", ["", var store, "alive"]):
                node.RequireStore(store);
                return Json(signs.Hear(null));
            case ("POST", ["", var store, "alive", var silo]):
                node.RequireStore(store);
                return Json(signs.Hear(silo));
            case ("GET", ["", var store, "progress"]):
                node.RequireStore(store);
                return Json(node.Acceptors.Copied);
            case ("GET", ["", var store, "format"]):
                node.RequirePlace(store, AcceptorOf(http));
                return Json(StoreFormats.Newest);
            case ("POST", ["", var store, "format", var format]):
                node.RequirePlace(store, AcceptorOf(http));
                await node.RaiseFormatAsync(Number<int>(format));
                return [];
            case ("POST", ["", var store, "plan"]):
                await node.KeepPlanAsync(store, await PlanOfAsync(http));
                return [];
            case ("POST", ["", var store, "names"]):
                node.RequireStore(store);
                node.Acceptors.Expect(await PlanOfAsync(http));
                return [];
            case ("POST", ["", var store, "acceptor", var acceptor]):
                await node.CreateAcceptorAsync(store, Number<int>(acceptor), await PlanOfAsync(http), http.RequestAborted);
                return [];
            case ("GET", ["", "machine"]):
                return Json(node.Description);
            default:
                http.Response.StatusCode = StatusCodes.Status404NotFound;
                return [];
        }

        ISlotStore VotesOf(string store) => node.VotesFor(store, AcceptorOf(http));
    }
}
