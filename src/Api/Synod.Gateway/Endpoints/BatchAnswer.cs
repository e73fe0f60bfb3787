using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>
/// The answer to many items at once: 201 if all are new, 200 if all succeeded, else 207; in the format of the request. It is written whole
/// before it is sent, so that a slow client holds only its bytes, and not the commands and their blocks.
/// </summary>
internal sealed class BatchAnswer<T>(Submission<T> submission, IReadOnlyList<CommandResult> results) : IResult
    where T : Command
{
    public Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        var items = new BatchItems<T>(submission, results);
        response.StatusCode = items.Status();
        var isLines = submission.Shape == SubmissionShape.Lines;
        response.ContentType = isLines ? NdJson.MediaType : Answers.JsonType;
        var writer = new AnswerWriter(httpContext);
        var isFirst = true;
        while (items.TryNext(out var item))
        {
            if (!isLines)
            {
                writer.Write(isFirst ? "{\"results\":["u8 : ","u8);
            }

            item.WriteTo(writer);
            if (isLines)
            {
                writer.Write("\n"u8);
            }

            isFirst = false;
        }

        if (!isLines)
        {
            writer.Write("]}"u8);
        }

        return writer.EndAsync();
    }
}

/// <summary>A <see cref="BatchAnswer{T}"/> in the binary format (docs/reference/formats.md, "Bulk results").</summary>
internal sealed class BulkAnswer<T>(Submission<T> submission, IReadOnlyList<CommandResult> results) : IResult
    where T : Command
{
    public Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        var items = new BatchItems<T>(submission, results);
        response.StatusCode = items.Status();
        response.ContentType = BulkResults.MediaType;
        var writer = new AnswerWriter(httpContext);
        BulkResults.WriteHead(writer, items.Count);
        while (items.TryNext(out var item))
        {
            BulkResults.Write(writer, item.ToBulk());
        }

        return writer.EndAsync();
    }
}

/// <summary>
/// Iterates over the outcomes of a submission's items: the ledger's results, interleaved with the malformed items that never reached it.
/// Allocates nothing if all items are new.
/// </summary>
internal sealed class BatchItems<T>(Submission<T> submission, IReadOnlyList<CommandResult> results)
    where T : Command
{
    // How many items were visited so far: in all, and malformed ones.
    private int _next;
    private int _malformed;

    /// <summary>How many there are.</summary>
    public int Count => submission.Count;

    /// <summary>The status of all of them together.</summary>
    public int Status()
    {
        if (submission.Malformed.Count > 0)
        {
            return StatusCodes.Status207MultiStatus;
        }

        var repeats = 0;
        for (var i = 0; i < results.Count; i++)
        {
            if (CommandResults.IsNew(results, i, out _))
            {
                continue;
            }

            if (results[i] is not CommandResult.Done)
            {
                return StatusCodes.Status207MultiStatus;
            }

            repeats++;
        }

        return repeats == 0 ? StatusCodes.Status201Created : StatusCodes.Status200OK;
    }

    /// <summary>Goes to the next one; false if there is none.</summary>
    public bool TryNext(out BatchItem item)
    {
        if (_next == Count)
        {
            item = default;
            return false;
        }

        item = _malformed < submission.Malformed.Count && submission.Malformed[_malformed] is var bad && bad.Index == _next
            ? Malformed(bad)
            : ResultOf(_next - _malformed);
        _next++;
        return true;
    }

    private BatchItem Malformed(MalformedItem item)
    {
        _malformed++;
        return new BatchItem(item.Id, item.Problem);
    }

    private BatchItem ResultOf(int command)
    {
        var id = IdOf(command);
        return CommandResults.IsNew(results, command, out var place) ? new BatchItem(id, place, isRepeat: false)
            : results[command] is CommandResult.Done repeat ? new BatchItem(id, repeat.Place, isRepeat: true)
            : new BatchItem(Encoding.ASCII.GetString(id), ProblemMapper.ProblemOf(results[command])!);
    }

    private ReadOnlySpan<byte> IdOf(int command) => submission.Commands is TransactionBatch transactions
        ? transactions.IdOf(command).AsSpan()
        : submission.Commands[command] switch
        {
            OpenAccount account => account.Id.AsSpan(),
            SubmitTransaction transaction => transaction.Id.AsSpan(),
            var other => throw new InvalidOperationException($"There are no batches of {other.GetType()}."),
        };
}

/// <summary>
/// The outcome of one item of a batch: its entry's position, or its problem. It is written as an <see cref="ItemResultBody"/>.
/// </summary>
internal readonly ref struct BatchItem
{
    // Room for an id, four numbers and their field names.
    private const int MaxBytesOfDone = 256;

    private readonly ReadOnlySpan<byte> _id;
    private readonly EntryPlace _place;
    private readonly int _status;
    private readonly string? _idOfProblem;
    private readonly Problem? _problem;

    /// <summary>An item that is in the chain.</summary>
    /// <param name="id">Its id, ASCII.</param>
    /// <param name="place">Where its entry is.</param>
    /// <param name="isRepeat">True if an earlier request put it there.</param>
    public BatchItem(ReadOnlySpan<byte> id, EntryPlace place, bool isRepeat)
    {
        _id = id;
        _place = place;
        _status = isRepeat ? BulkResult.Repeated : BulkResult.Created;
    }

    /// <summary>An item that is not in the chain.</summary>
    /// <param name="id">Its id; null if it could not be read.</param>
    /// <param name="problem">The reason.</param>
    public BatchItem(string? id, Problem problem)
    {
        _idOfProblem = id;
        _problem = problem;
        _status = problem.Type.Status;
    }

    public BulkResult ToBulk() => _problem is null
        ? BulkResult.Done(_status == BulkResult.Repeated, _place.Shard, _place.Height, _place.Index, _place.Timestamp)
        : BulkResult.Not(_status, _problem.Type.Name, _problem.Detail);

    /// <summary>Writes it as JSON.</summary>
    public void WriteTo(IBufferWriter<byte> output)
    {
        if (_problem is not null)
        {
            var body = ItemResultBody.From(_idOfProblem, _problem);
            output.Write(JsonSerializer.SerializeToUtf8Bytes(body, GatewayJson.Written));
            return;
        }

        // Written by hand, which gains on JSON batches: an answer has thousands of these. Ids need no escaping.
        var room = output.GetSpan(MaxBytesOfDone);
        var rest = room;
        Put("{\"id\":\""u8, ref rest);
        Put(_id, ref rest);
        Put("\",\"status\":"u8, ref rest);
        Put((ulong)_status, ref rest);
        Put(",\"shard\":"u8, ref rest);
        Put((ulong)_place.Shard, ref rest);
        Put(",\"height\":"u8, ref rest);
        Put(_place.Height, ref rest);
        Put(",\"index\":"u8, ref rest);
        Put(_place.Index, ref rest);
        Put("}"u8, ref rest);
        output.Advance(room.Length - rest.Length);
    }

    private static void Put(ReadOnlySpan<byte> piece, ref Span<byte> rest)
    {
        piece.CopyTo(rest);
        rest = rest[piece.Length..];
    }

    private static void Put(ulong number, ref Span<byte> rest)
    {
        Utf8Formatter.TryFormat(number, rest, out var digits);
        rest = rest[digits..];
    }
}
