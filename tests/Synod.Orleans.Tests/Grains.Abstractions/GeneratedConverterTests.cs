using System.Reflection;
using Synod.Grains.Surrogates;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>The build proves that a conversion names each property. These tests also cover what is ignored or converted by hand.</summary>
public class GeneratedConverterTests
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");

    private static readonly ValueList<ShardEnd> Ends =
        new([new ShardEnd("example.com/shop/0", Full<BlockHeader>() with { Shard = new ShardKey(Shop, 0) })]);

    private static IEnumerable<(Type Class, Type Value, Type Surrogate)> Conversions =>
        from type in typeof(ILedgerGrain).Assembly.GetTypes()
        from face in type.GetInterfaces()
        where face.IsGenericType && face.GetGenericTypeDefinition() == typeof(IGeneratedConverter<,>)
        select (type, face.GenericTypeArguments[0], face.GenericTypeArguments[1]);

    [Fact]
    public void Every_record_keeps_all_its_values() => AssertKept(type => FullSample(type) ?? Samples.Full(type));

    // A ledger without shards is invalid.
    [Fact]
    public void Every_record_keeps_its_nulls_and_empty_lists() =>
        AssertKept(type => type == typeof(LedgerView) ? Samples.Full(type) : Samples.Least(type));

    [Fact]
    public void No_assembly_needs_the_generator_at_run_time() => Assert.All(
        [typeof(ILedgerGrain), typeof(SiloProtocol), typeof(Gateway.ResponseMapper)],
        type => Assert.DoesNotContain(
            type.Assembly.GetReferencedAssemblies(), name => name.Name!.StartsWith("Riok.", StringComparison.Ordinal)));

    // The samples by reflection have an invalid deletion, leave out some properties, and cannot build a recursive type.
    private static object? FullSample(Type type) => type.Name switch
    {
        nameof(ChangeLedgerState) => Full<ChangeLedgerState>() with { Name = Shop, State = LedgerState.Deleted, Ends = Ends },
        nameof(LedgerInfo) => Full<LedgerInfo>() with
        {
            Members = null,
            Deletion = Full<LedgerDeletion>() with { Name = Shop, State = LedgerState.Deleted, Ends = Ends },
        },
        nameof(ListedAccount) => Full<ListedAccount>() with { Legs = Full<LegSummary>() },
        nameof(FailedEvent) => Full<FailedEvent>() with { IdMark = "mark" },
        nameof(HoldDecision) => new HoldDecision(HoldOutcome.Committed, Full<EntryReference>(), Full<TransferList>())
        {
            EffectiveAt = Full<Timestamp>(),
            Part = Full<CapturedPart>(),
            LaterParts = [new HoldDecision(HoldOutcome.Reserved, default, null)],
            AsOf = 7,
        },
        _ => null,
    };

    private static T Full<T>() => (T)Samples.Full(typeof(T));

    private static void AssertKept(Func<Type, object> sampleOf)
    {
        var convert = typeof(GeneratedConverterTests).GetMethod(nameof(ConvertAndBack), BindingFlags.Static | BindingFlags.NonPublic)!;

        Assert.NotEmpty(Conversions);
        Assert.All(Conversions, conversion =>
        {
            var value = sampleOf(conversion.Value);
            var back = convert.MakeGenericMethod(conversion.Value, conversion.Surrogate)
                .Invoke(null, [Activator.CreateInstance(conversion.Class), value]);

            Assert.Equal(Samples.Describe(value), Samples.Describe(back));
        });
    }

    private static TValue ConvertAndBack<TValue, TSurrogate>(IConverter<TValue, TSurrogate> converter, TValue value)
        where TSurrogate : struct => converter.ConvertFromSurrogate(converter.ConvertToSurrogate(value));
}
