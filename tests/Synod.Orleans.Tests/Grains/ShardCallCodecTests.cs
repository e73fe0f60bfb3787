using System.Collections.Immutable;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>A silo reads a call to a shard completely, or refuses that call alone.</summary>
public class ShardCallCodecTests
{
    private static readonly Serializer This = SerializerOf(isNext: false);
    private static readonly Serializer Next = SerializerOf(isNext: true);
    private static readonly TransactionId Id = TransactionId.Parse("t");
    private static readonly AccountId Payer = AccountId.Parse("a");
    private static readonly AccountId Payee = AccountId.Parse("b");

    private static readonly Dictionary<string, IShardCall> NewCalls = new()
    {
        ["The operation read-shard-name is unknown."] = new OperationCall<string>(new ReadShardName()),
        ["Field 2 of echo is unknown."] = new OperationCall<string>(new NextEcho(Times: 2, "a")),
        ["Field 3 of Transfer is unknown."] = Submit([Pay(105)]),
        ["Field 7 of SubmitOptions is unknown."] = SubmitCall.OfCaller([Pay(1)], new SubmitOptions { IsPreview = true }),
    };

    public static TheoryData<string> Reasons => [.. NewCalls.Keys];

    public static TheoryData<string> Options => [.. SettableIn<TransactionOptions>().Concat(SettableIn<PendingTerms>())];

    [Theory]
    [MemberData(nameof(Reasons))]
    public void A_call_that_uses_something_new_is_refused_only_by_an_older_silo(string reason)
    {
        var message = Next.SerializeToArray(Around(NewCalls[reason]));

        Assert.Equal(reason, RefusalIn(message));
        Assert.DoesNotContain(Next.Deserialize<IShardCall[]>(message)!, call => call is UnreadableCall);
    }

    [Fact]
    public void An_older_silo_reads_the_calls_that_leave_the_new_fields_at_their_defaults()
    {
        var message = Next.SerializeToArray(Around(new OperationCall<string>(new NextEcho(Text: "a"))));

        Assert.Equal(new Echo("a"), Assert.IsType<OperationCall<string>>(MiddleOf(message)).Operation);
    }

    [Fact]
    public void An_unknown_field_is_found_in_the_argument_of_an_operation()
    {
        var hold = new Hold(Id, 4, 1, 2, IsPending: false, new Timestamp(5), new TransferList(Pay(105).Transfers));
        var message = Next.SerializeToArray(Around(new OperationCall<bool>(new MarkLegs([hold], 1))));

        Assert.Equal("Field 3 of Transfer is unknown.", RefusalIn(message));
    }

    [Fact]
    public void An_unknown_field_is_found_in_a_command_within_a_command()
    {
        var decide = new DecideTransaction(Pay(105), new Agreement(1, new([Asset.Parse("EUR/2")]), new([new LegVote(1, default)])));

        Assert.Equal("Field 3 of Transfer is unknown.", RefusalIn(Next.SerializeToArray(Around(Submit([Pay(1), decide])))));
    }

    [Fact]
    public void An_unknown_kind_of_command_is_refused()
    {
        var message = This.SerializeToArray(Around(Submit([Pay(1), new VoidPending(Id)])));
        "SortPending"u8.CopyTo(message.AsSpan(message.AsSpan().IndexOf("VoidPending"u8)));

        Assert.NotEmpty(RefusalIn(message));
    }

    [Fact]
    public void A_command_of_the_abstract_type_is_refused()
    {
        // A SubmitCall whose command names the type Synod.Ledger.Command, and before it a field's header and Orleans' form of a length.
        var frame = Convert.FromHexString(
            "3001B40B2B5F2173796E6F642E5375626D697443616C6C2000031101000000004353796E6F642E4C65646765722E436F6D6D616E"
            + "642C53796E6F642E4C656467657201E0C101C101210001C101010101010101C1010101E8E0410D617574686F72C101C101E8E0");
        byte[] message = [0x40, (byte)((frame.Length << 1) | 1), .. frame];

        Assert.Equal("It has an unknown kind of Command.", Assert.IsType<UnreadableCall>(This.Deserialize<IShardCall>(message)).Reason);
    }

    [Fact]
    public void An_unknown_value_of_an_enum_is_refused()
    {
        var message = This.SerializeToArray(Around(new OperationCall<string?>(new FindReceipt(Id, (ReceiptOf)77))));

        Assert.Equal("Value 77 of ReceiptOf is unknown.", RefusalIn(message));
    }

    [Fact]
    public void Columns_of_an_unknown_version_are_refused()
    {
        var columns = BulkTransactions.ToBatch([Pay(1)]);
        var message = This.SerializeToArray(Around(Submit(columns)));
        Assert.IsType<TransactionBatch>(Assert.IsType<SubmitCall>(MiddleOf(message)).Commands);

        message[message.AsSpan().IndexOf(BulkTransactions.Encode(columns))] = byte.MaxValue;

        Assert.NotEmpty(RefusalIn(message));
    }

    [Fact]
    public void A_refusal_survives_the_forwarding_of_its_message()
    {
        var refusal = new UnreadableCall("The operation sort is unknown.");

        Assert.Equal(refusal.Reason, RefusalIn(This.SerializeToArray(Around(refusal))));
    }

    [Fact]
    public void Every_kind_of_command_arrives()
    {
        Command[] commands = [.. ((IEnumerable<object[]>)SurrogateTests.Samples).Select(sample => sample[0]).OfType<Command>()];
        Command[] withAllOptions = [(Command)Samples.Full(typeof(SubmitTransaction))];

        Assert.Equal(commands, Send(commands));
        Assert.Equal(Samples.Describe(withAllOptions), Samples.Describe(Send(withAllOptions)));
    }

    [Fact]
    public void Commands_arrive_in_a_list_of_any_class_and_size()
    {
        IReadOnlyList<Command>[] lists =
            [[Pay(1)], new List<SubmitTransaction> { Pay(1) }, ImmutableArray.Create(Pay(1)), [.. Enumerable.Range(1, 1_000).Select(Pay)]];

        Assert.All(lists, list => Assert.Equal(Samples.Describe(list), Samples.Describe(Send(list))));
    }

    // The bytes of columns are written by hand. If this fails for a new option, list that option in ExtendedOptions.
    [Theory]
    [MemberData(nameof(Options))]
    public void No_option_is_lost_in_columns(string option)
    {
        var builder = new TransactionBatchBuilder(1);
        Assert.True(builder.TryAddTransfer(Payer.AsSpan(), Payee.AsSpan(), new Amount(1)));
        Assert.True(builder.TryAdd(Id.AsSpan(), options: OptionsWith(option)));
        var columns = builder.Build();

        Assert.Equal(Samples.Describe(columns), Samples.Describe(Send(columns)));

        // The columns of cross-shard steps take only postings, and carry no option but metadata.
        Assert.Equal(option == nameof(TransactionOptions.Metadata), columns.IsPosting(0));
    }

    [Fact]
    public void Each_type_in_a_request_has_only_fields_that_the_schema_knows()
    {
        var types = RequestTypes.OfShards();
        var members = types.SelectMany(type => type.GetMembers(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic));

        Assert.Contains(typeof(Surrogates.BoundSurrogate), types);
        Assert.DoesNotContain(members, member => member.IsDefined(typeof(IdAttribute)));
    }

    private static Serializer SerializerOf(bool isNext)
    {
        var services = new ServiceCollection().AddSerializer();
        NextRequests.AddTo(services, isNext);
        return services.BuildServiceProvider().GetRequiredService<Serializer>();
    }

    private static SubmitTransaction Pay(int amount) => new(Id, new Transfer(Payer, Payee, new Amount((ulong)amount)));

    private static SubmitCall Submit(IReadOnlyList<Command> commands) => SubmitCall.OfCaller(commands, default);

    private static IReadOnlyList<Command> Send(IReadOnlyList<Command> commands) =>
        Assert.IsType<SubmitCall>(MiddleOf(This.SerializeToArray(Around(Submit(commands))))).Commands;

    // A message with a payment before the call, and one after it.
    private static IShardCall[] Around(IShardCall call) => [Submit([Pay(1)]), call, Submit([Pay(2)])];

    // Reads such a message as this version, and requires that both payments arrive.
    private static IShardCall MiddleOf(byte[] message)
    {
        var calls = This.Deserialize<IShardCall[]>(message)!;
        Assert.Equal(Samples.Describe(new[] { Pay(1) }), Samples.Describe(Assert.IsType<SubmitCall>(calls[0]).Commands));
        Assert.Equal(Samples.Describe(new[] { Pay(2) }), Samples.Describe(Assert.IsType<SubmitCall>(calls[2]).Commands));
        return calls[1];
    }

    private static string RefusalIn(byte[] message) => Assert.IsType<UnreadableCall>(MiddleOf(message)).Reason;

    private static IEnumerable<string> SettableIn<T>() =>
        typeof(T).GetProperties().Where(property => property.CanWrite).Select(property => property.Name);

    private static TransactionOptions OptionsWith(string option)
    {
        var none = new TransactionOptions(null, Metadata.None);
        if (typeof(PendingTerms).GetProperty(option) is not null)
        {
            return none with { Pending = Set(new PendingTerms(null), option) };
        }

        // Only a replacement may have IfRemaining.
        return Set(option == nameof(TransactionOptions.IfRemaining) ? none with { Replaces = Id } : none, option);
    }

    private static T Set<T>(T options, string name)
        where T : notnull
    {
        object boxed = options;
        var property = typeof(T).GetProperty(name)!;
        property.SetValue(boxed, Samples.Full(property.PropertyType));
        return (T)boxed;
    }
}
