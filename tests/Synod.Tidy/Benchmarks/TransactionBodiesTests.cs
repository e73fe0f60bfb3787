using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Synod.Ledger;

namespace Synod.Benchmarks.Tests;

/// <summary>The hand-encoded request bodies contain the transactions of the load.</summary>
public class TransactionBodiesTests
{
    private static readonly JsonSerializerOptions Lean = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    [Theory]
    [InlineData(0, 3, false)]
    [InlineData(41, 200, false)]
    [InlineData(41, 200, true)]
    public void Bytes_are_those_of_the_commands(long first, int count, bool isReal)
    {
        var commands = Commands(first, count, isReal);
        var bodies = new TransactionBodies(new BodyParts(Mix(isReal), BodyKind.Binary));
        bodies.Write(5, 8);
        var body = bodies.Write(first, count);

        Assert.Equal(BulkTransactions.Encode([.. commands]), body.ToArray());
        Assert.Equal(commands.Select(c => (uint)c.Transfers.Sum(t => (long)t.Amount.Value)), bodies.Amounts.ToArray());
        Assert.True(bodies.WithHeadRoom.Span[TransactionBodies.HeadRoom..].SequenceEqual(body.Span));
    }

    [Theory]
    [InlineData(false, 1, false)]
    [InlineData(false, 50, false)]
    [InlineData(false, 50, true)]
    [InlineData(true, 1, false)]
    [InlineData(true, 50, false)]
    public void JSON_is_that_of_the_commands(bool isLines, int count, bool isReal)
    {
        var body = new TransactionBodies(new BodyParts(Mix(isReal), isLines ? BodyKind.NdJson : BodyKind.Json)).Write(9, count);
        var text = Encoding.UTF8.GetString(body.Span);
        var items = Commands(9, count, isReal).Select(ToJson);

        Assert.Equal(
            isLines ? string.Concat(items.Select(i => i + "\n"))
            : count == 1 ? items.Single()
            : "[" + string.Join(',', items) + "]",
            text);
    }

    private static TransferMix Mix(bool isReal) => new(new AccountSet(300, 4), Distribution.Uniform, 0, 50, 7) { IsReal = isReal };

    private static SubmitTransaction[] Commands(long first, int count, bool isReal) =>
        [.. BenchTransaction.Of(Mix(isReal), first, new uint[count])];

    private static string ToJson(SubmitTransaction command) => JsonSerializer.Serialize(
        new
        {
            id = command.Id.Value,
            transfers = command.Transfers.Select(t => new
            {
                debit = t.Debit.Value,
                credit = t.Credit.Value,
                amount = t.Amount.Value.ToString(CultureInfo.InvariantCulture),
            }),
            reference = command.Reference == default ? null : command.Reference.Value,
            metadata = command.Metadata.IsEmpty ? null : command.Metadata.Pairs.ToDictionary(),
        },
        Lean);
}
