using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.TypeSystem;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>The encoding of the operations that silos send to each other's shards.</summary>
public class OperationCodecTests
{
    private static readonly ServiceProvider Services = new ServiceCollection().AddSerializer().BuildServiceProvider();
    private static readonly Serializer Serializer = Services.GetRequiredService<Serializer>();
    private static readonly OperationCatalog Catalog = new();
    private static readonly Transfer Move = new(AccountId.Parse("a"), AccountId.Parse("b"), new(1));

    // One value of each type that occurs in an operation.
    private static readonly object[] Values =
    [
        7, 8UL, new[] { 8UL, 9UL }, true, TimeSpan.FromSeconds(9), ReadConsistency.Local, ReceiptOf.Creation, new AsOf(3, null),
        AccountId.Parse("a"), new[] { AccountId.Parse("a") }, TransactionId.Parse("t"), new[] { TransactionId.Parse("t") },
        new ChainPlace(default, 1, 2), new DateRange(null, new Timestamp(5)), new Past(new Timestamp(5), [new ShardCut(1, 2, 3)]),
        new AccountFilter("a:", null), new SumFilter("a:", 1), new EventFilter("a:", EventKinds.Posted | EventKinds.LimitWarning),
        new TransactionFilter { Status = TransactionStatus.Voided }, new Timestamp(5), "Europe/Prague", new ShardSize(8, 2),
        new Proofs.Timeline(6), LedgerName.Parse("bank"), new[] { LedgerName.Parse("bank") }, new[] { LedgerState.Sealed },
        new GrantFilter("a:", ExpiresBefore: new Timestamp(5)), new GrantPlace(new Timestamp(5), AccountId.Parse("a"), Rank: 2),
        new HomeCursor(1, 2), new ReservationChanges(new[] { TransactionId.Parse("t") }, 3, HasMore: true, AffectsRead: true),
        new[] { new Hold(TransactionId.Parse("t"), 4, 1, 2, IsPending: true, new Timestamp(5), new TransferList([Move])) },
        BulkTransactions.ToBatch([new SubmitTransaction(TransactionId.Parse("t"), Move)]), new MetadataOwner(AccountId.Parse("a")),
        new AccountDebitLimit(AccountId.Parse("a"), Asset.Parse("EUR/2"), LimitPeriod.Week, new(7), new(3), new Timestamp(5))
        {
            WarnAtPercents = [50, 80], ReachedPercent = 50, HasRefused = true,
        },
    ];

    public static TheoryData<string> Aliases => [.. Catalog.All.Select(operation => operation.Name)];

    [Theory]
    [MemberData(nameof(Aliases))]
    public void Every_operation_arrives_as_it_was_sent(string alias)
    {
        var codec = Catalog.CodecOf(alias);
        var parameters = codec.Type.GetConstructors().Single().GetParameters();
        for (var given = parameters.Count(one => !one.HasDefaultValue); given <= parameters.Length; given++)
        {
            var sent = (ShardOperation)Activator.CreateInstance(
                codec.Type, [.. parameters.Select((one, i) => i < given ? ValueOf(one.ParameterType) : one.DefaultValue)])!;

            var arrived = Send(sent);

            Assert.IsType(codec.Type, arrived);
            Assert.Equivalent(sent, arrived, strict: true);
        }
    }

    [Theory]
    [MemberData(nameof(Aliases))]
    public void Every_result_can_be_serialized(string alias)
    {
        var response = typeof(OperationResult<>).MakeGenericType(Catalog.CodecOf(alias).Result);
        var names = Services.GetRequiredService<TypeConverter>();

        Assert.Equal(response, names.Parse(names.Format(response)));
        Assert.All(PartsOf(response), part => Assert.NotNull(Services.GetRequiredService<CodecProvider>().TryGetCodec(part)));
    }

    [Fact]
    public void Null_is_sent_if_the_parameter_has_another_default()
    {
        var sent = new ListLedgers(0, Prefix: null!, Search: "a");

        Assert.Equal(sent, Send(sent));
    }

    [Fact]
    public void A_list_of_any_class_arrives()
    {
        var id = AccountId.Parse("a");
        IReadOnlyList<AccountId>[] lists = [[id], new List<AccountId> { id }, ImmutableArray.Create(id)];

        Assert.All(lists, list => Assert.Equal([id], Assert.IsType<FindAssets>(Send(new FindAssets(list))).Accounts));
    }

    [Theory]
    [InlineData(typeof(WithoutAlias), "has no [WireName]")]
    [InlineData(typeof(WithTakenAlias), "have the same [WireName]")]
    [InlineData(typeof(WithoutNumber), "Limit has no [Field] number")]
    [InlineData(typeof(WithNumberTwice), "the same [Field] number")]
    [InlineData(typeof(WithUnsentProperty), "not a parameter with a [Field] number")]
    public void A_record_that_would_not_arrive_whole_is_rejected(Type operation, string problem)
    {
        var rejected = Assert.Throws<InvalidOperationException>(() => new OperationCatalog().Add(new OperationCodec(operation)));

        Assert.Contains(problem, rejected.Message, StringComparison.Ordinal);
    }

    private static ShardOperation Send(ShardOperation operation)
    {
        var call = Activator.CreateInstance(typeof(OperationCall<>).MakeGenericType(Catalog.CodecOf(operation).Result), operation);
        var arrived = Serializer.Deserialize<IShardCall>(Serializer.SerializeToArray((IShardCall)call!));
        Assert.Null((arrived as UnreadableCall)?.Reason);
        return ((IOperationCall)arrived!).Operation;
    }

    private static IEnumerable<Type> PartsOf(Type type) =>
        (type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments).SelectMany(PartsOf).Append(type);

    private static object ValueOf(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return Values.FirstOrDefault(type.IsInstanceOfType) ?? throw new ArgumentException($"Add a value of {type} to {nameof(Values)}.");
    }

    private sealed record WithoutAlias : ShardOperation<int>
    {
        internal override ValueTask<int> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) => default;
    }

    [WireName("read-head")]
    private sealed record WithTakenAlias : ShardOperation<int>
    {
        internal override ValueTask<int> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) => default;
    }

    [WireName("test")]
    private sealed record WithoutNumber([Field(1)] int From, int Limit) : ShardOperation<int>
    {
        internal override ValueTask<int> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) => default;
    }

    [WireName("test")]
    private sealed record WithNumberTwice([Field(1)] int From, [Field(1)] int Limit) : ShardOperation<int>
    {
        internal override ValueTask<int> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) => default;
    }

    [WireName("test")]
    private sealed record WithUnsentProperty([Field(1)] int From) : ShardOperation<int>
    {
        public int Limit { get; init; }

        internal override ValueTask<int> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) => default;
    }
}
