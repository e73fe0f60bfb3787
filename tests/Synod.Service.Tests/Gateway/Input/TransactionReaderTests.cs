using System.Text;
using Microsoft.AspNetCore.Http;
using Synod.Ledger;

namespace Synod.Gateway.Tests;

/// <summary>Transactions are read into columns, whatever they have and however they are written.</summary>
public class TransactionReaderTests
{
    private const string Json = "application/json";
    private const string Plain = """{"id":"t","transfers":[{"debit":"a","credit":"b","amount":"1"}]}""";
    private static readonly GatewayOptions Options = new() { MaxItems = 5 };

    [Theory]
    [InlineData(Plain)]
    [InlineData("""{ "transfers" : [ {"amount":"1","credit":"b","debit":"a"} ] , "id":"t" }""")]
    [InlineData("""{"\u0069d":"\u0074","transfers":[{"debit":"\u0061","credit":"b","amount":"\u0031"}]}""")]
    [InlineData("""{"id":"t","pending":null,"metadata":null,"reference":null,"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""")]
    [InlineData("""{"id":"t","reference":"","metadata":{},"transfers":[{"debit":"a","credit":"b","amount":"1"}]}""")]
    public async Task There_are_many_ways_to_write_the_same(string text)
    {
        foreach (var (type, body) in new[] { (Json, text), (Json, $"[{text},{text}]"), (NdJson.MediaType, $"{text}\n\n \t\n{text}") })
        {
            var read = await ReadAsync(type, Encoding.UTF8.GetBytes(body));
            Assert.IsType<TransactionBatch>(read.Commands);
            Assert.All(read.Commands, command => AssertSame(Transaction("t"), command));
            Assert.Empty(read.Malformed);
        }
    }

    [Fact]
    public async Task All_that_a_transaction_may_have_is_read_from_every_form()
    {
        Assert.True(Metadata.TryCreate([new("é", "ü"), new("a", "\"")], out var metadata, out _));
        var full = new SubmitTransaction(
            TransactionId.Parse("t"), [Move("a", "b", UInt128.MaxValue), Move("b", "c/d", ulong.MaxValue)], new PendingTerms(60), metadata,
            Reference.Parse("2026/é"));
        const string Text = """
            {"pending":{"timeout":60},"metadata":{"\u00e9":"ü","a":"\""},"reference":"2026/\u00e9","id":"t","transfers":[
            {"debit":"a","credit":"b","amount":"340282366920938463463374607431768211455"},
            {"debit":"b","credit":"c/d","amount":"18446744073709551615"}]}
            """;
        var bodies = new[]
        {
            (Json, Encoding.UTF8.GetBytes($"[{Plain},{Text}]")),
            (NdJson.MediaType, Encoding.UTF8.GetBytes(Plain + "\n" + Text.ReplaceLineEndings(""))),
            (BulkTransactions.MediaType, BulkTransactions.Encode([Transaction("t"), full])),
        };
        foreach (var (type, body) in bodies)
        {
            var read = await ReadAsync(type, body);
            AssertSame(Transaction("t"), read.Commands[0]);
            AssertSame(full, read.Commands[1]);
        }
    }

    [Fact]
    public async Task A_line_with_a_wrong_byte_spoils_no_other()
    {
        var line = Encoding.UTF8.GetBytes(Plain);
        for (var place = 0; place < line.Length; place++)
        {
            foreach (var other in "\0\"\\ ,:{}[]0a\u00E9"u8.ToArray())
            {
                byte[] changed = [.. line[..place], other, .. line[place..]];
                var read = await ReadAsync(NdJson.MediaType, [.. changed, (byte)'\n', .. line, (byte)'\n', .. line, .. "}\n"u8]);
                Assert.Equal(3, read.Count);
                Assert.Equal(read.Malformed.Count == 1 ? [2] : [0, 2], read.Malformed.Select(item => item.Index));
                AssertSame(Transaction("t"), read.Commands[^1]);
            }
        }
    }

    private static async Task<Submission<SubmitTransaction>> ReadAsync(string type, byte[] bytes)
    {
        var http = new DefaultHttpContext();
        http.Request.ContentType = type;
        http.Request.Body = new MemoryStream(bytes);
        var reader = new TransactionReader(null, new LedgerDates());
        using var body = await RequestBody.ReadAsync(http, new BodyLimits(Options, TimeProvider.System), reader.BodyTypes);
        return Submission<SubmitTransaction>.Read(body, Options, reader);
    }

    private static void AssertSame(SubmitTransaction expected, SubmitTransaction read)
    {
        Assert.Equal(expected.Transfers, read.Transfers);
        Assert.Equal(expected, read with { Transfers = expected.Transfers });
    }

    private static SubmitTransaction Transaction(string id) =>
        new(TransactionId.Parse(id), [Move("a", "b", 1)], null, Metadata.None, default);

    private static Transfer Move(string debit, string credit, UInt128 amount) =>
        new(AccountId.Parse(debit), AccountId.Parse(credit), new Amount(amount));
}
