using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>An answer to many is written by hand, and is what the serializer would have written.</summary>
public class BatchAnswerTests
{
    private const int Seed = 20261201;

    [Theory]
    [InlineData(1, false)]
    [InlineData(100, true)]
    [InlineData(2_000, true)]
    [InlineData(8_192, false)]
    public async Task Each_item_has_its_result(int count, bool isMixed)
    {
        var random = new Random(Seed + count);
        var submission = Submit(random, SubmissionShape.Array, count, isMixed);
        CommandResult[] results = [.. submission.Commands.Select(_ => Result(random, isMixed))];
        var items = Items(submission, results);
        var (http, body) = await AnswerAsync(new BatchAnswer<SubmitTransaction>(submission, results));
        Assert.Equal(isMixed ? 207 : 201, http.Response.StatusCode);
        Assert.Equal(JsonSerializer.Serialize(new ResultsBody(items), GatewayJson.Written), Encoding.UTF8.GetString(body));

        (_, body) = await AnswerAsync(new BatchAnswer<SubmitTransaction>(submission with { Shape = SubmissionShape.Lines }, results));
        Assert.Equal(
            string.Concat(items.Select(item => JsonSerializer.Serialize(item, GatewayJson.Written) + "\n")),
            Encoding.UTF8.GetString(body));

        (_, body) = await AnswerAsync(new BulkAnswer<SubmitTransaction>(submission, results));
        Assert.Equal(Bulk(items), body);
    }

    [Theory]
    [InlineData(201, false, false)]
    [InlineData(200, true, false)]
    [InlineData(207, false, true)]
    [InlineData(207, true, true)]
    public void The_status_is_that_of_all_of_them(int status, bool isRepeated, bool isRefused)
    {
        var submission = Submit(new Random(Seed), SubmissionShape.Array, 3, isMixed: false);
        var done = new CommandResult.Done(new EntryPlace(0, 1, 2, default), IsRepeat: false);
        CommandResult refused = new CommandResult.Refused(new Refusal(RefusalCode.InsufficientFunds, "No."));
        CommandResult[] results = [done, done with { IsRepeat = isRepeated }, isRefused ? refused : done];
        Assert.Equal(status, new BatchItems<SubmitTransaction>(submission, results).Status());
    }

    private static async Task<(HttpContext Http, byte[] Body)> AnswerAsync(IResult answer)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Response = { Body = body } };
        await answer.ExecuteAsync(http);
        await http.Response.CompleteAsync();
        return (http, body.ToArray());
    }

    private static Submission<SubmitTransaction> Submit(Random random, SubmissionShape shape, int count, bool isMixed)
    {
        List<SubmitTransaction> commands = [];
        List<MalformedItem> malformed = [];
        for (var i = 0; i < count; i++)
        {
            var id = i.ToString(CultureInfo.InvariantCulture) + new string('/', random.Next(124));
            if (isMixed && random.Next(10) == 0)
            {
                malformed.Add(new MalformedItem(
                    i, random.Next(2) == 0 ? id : null, Problem.Malformed([new InputError("$['ä']", "\"wrong\" <&>")])));
                continue;
            }

            commands.Add(new SubmitTransaction(
                TransactionId.Parse(id), [new Transfer(AccountId.Parse("a"), AccountId.Parse("b"), new Amount(1))], null,
                Metadata.None, default));
        }

        return new Submission<SubmitTransaction>(shape, BulkTransactions.ToBatch(commands), malformed);
    }

    private static CommandResult Result(Random random, bool isMixed)
    {
        var place = new EntryPlace(
            random.Next(256), ulong.MaxValue >> random.Next(64), ulong.MaxValue >> random.Next(64), WatchedLedgers.Time(5));
        return (isMixed ? random.Next(6) : 0) switch
        {
            1 => new CommandResult.Done(place, IsRepeat: true),
            2 => new CommandResult.Refused(new Refusal(RefusalCode.TransactionConflict, "It exists with 'é' <content>.")),
            3 => new CommandResult.Failed(new OutcomeUnknownException("Nobody knows.")),
            _ => new CommandResult.Done(place, IsRepeat: false),
        };
    }

    private static ItemResultBody[] Items(Submission<SubmitTransaction> submission, CommandResult[] results)
    {
        var malformed = submission.Malformed.ToDictionary(item => item.Index);
        var next = 0;
        return [.. Enumerable.Range(0, submission.Count).Select(i =>
        {
            if (malformed.TryGetValue(i, out var bad))
            {
                return ItemResultBody.From(bad.Id, bad.Problem);
            }

            var (id, result) = (submission.Commands[next].Id.Value, results[next++]);
            return result is CommandResult.Done { Place: var place }
                ? new ItemResultBody(id, ProblemMapper.StatusOf(result), place.Shard, place.Height, place.Index, null)
                : ItemResultBody.From(id, ProblemMapper.ProblemOf(result)!);
        })];
    }

    private static byte[] Bulk(ItemResultBody[] items)
    {
        var bytes = new ArrayBufferWriter<byte>();
        BulkResults.WriteHead(bytes, items.Length);
        foreach (var item in items)
        {
            BulkResults.Write(bytes, item.Problem is { } problem
                ? BulkResult.Not(item.Status, problem.Type.Split(':')[^1], problem.Detail)
                : BulkResult.Done(item.Status == 200, item.Shard!.Value, item.Height!.Value, item.Index!.Value, WatchedLedgers.Time(5)));
        }

        return bytes.WrittenSpan.ToArray();
    }
}
