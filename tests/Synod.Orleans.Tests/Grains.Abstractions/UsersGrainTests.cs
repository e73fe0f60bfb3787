using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Orleans.Serialization;
using Orleans.Storage;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Grains.Tests;

/// <summary>Synod's public types in the calls and the state of an application's grains. The hosts are built, and never started.</summary>
public sealed partial class UsersGrainTests(UsersGrainTests.Hosts hosts) : IClassFixture<UsersGrainTests.Hosts>
{
    private const string CallAdvice =
        "A record of Synod.Client travels as System.Text.Json: it needs one public constructor, a parameter or an init accessor "
        + "for each value, and SignedAmountConverter on a BigInteger. Otherwise give it a TextForm. A type of Synod.Ledger needs each "
        + "field in its surrogate, and an exception a line in ClientErrorConverter. List a class that is no data in PublicTypes.NoModels.";

    private const string StateAdvice =
        "State is Newtonsoft.Json, which omits default values: each value needs a constructor parameter or an init accessor, and no "
        + "initial value other than null, false, 0 or empty. Otherwise use [DataContract] as AccountId does, or a TextForm. A type outside "
        + "Synod.Client is allowed in state only if it has a surrogate.";

    // Version 1.4 stored no hashes and no bytes, and nothing of a read point.
    private static readonly Type[] StoredWithoutContent =
    [
        typeof(Hash256), typeof(CheckpointProof), typeof(ReadPoint), typeof(TransactionReceipt), typeof(HeadDetails), typeof(LedgerDetails),
        typeof(FinalCheckpoint), typeof(DeletionDetails),
    ];

    // Their least samples are invalid, and cannot be written: a block without a shard, and a ledger without shards.
    private static readonly Type[] WithoutLeast = [typeof(ShardEnd), typeof(Runtime.LedgerView)];

    [Fact]
    public void Every_model_crosses_a_call_between_hosts_that_register_nothing() => AssertAll(
        CallAdvice, PublicTypes.Models.Where(type => !type.IsEnum), type =>
            Both(type, value => Fault(value, () => Send(value)) ?? Fault(value, () => hosts.Copier.Copy(value))));

    [Fact]
    public void Every_exception_crosses_a_call_with_its_type_and_its_values() => AssertAll(CallAdvice, PublicTypes.Exceptions, type =>
        Both(type, value => Fault(value, () => Send((Exception)value)) ?? Fault(value, () => hosts.Copier.Copy((Exception)value))));

    [Fact]
    public void An_inner_exception_arrives_as_text()
    {
        var arrived = Send<Exception>(new SynodUnavailableException("No answer.", new HttpRequestException("Connection refused")));

        Assert.Contains("HttpRequestException: Connection refused", arrived.StackTrace, StringComparison.Ordinal);
    }

    [Fact]
    public void A_list_of_models_crosses_a_call_whatever_its_class()
    {
        var list = (IReadOnlyList<ItemResult>)Samples.Full(typeof(IReadOnlyList<ItemResult>));

        Assert.Null(Fault(list, () => Send(list)));
    }

    [Fact]
    public void Every_model_comes_back_from_grain_state() => AssertAll(StateAdvice, PublicTypes.Models, type =>
        Both(type, value => Fault(value, () => Reload(hosts.State, type, value)))
        ?? Fault(Samples.Full(type), () => Reload(hosts.State, type, Samples.Full(type), Samples.Least(type)))
        ?? ReloadFull(hosts.State, typeof(IReadOnlyList<>).MakeGenericType(type)));

    [Fact]
    public void Every_view_command_and_entry_comes_back_from_grain_state() => AssertAll(StateAdvice, PublicTypes.ViewsAndTheirCases, type =>
        ReloadFull(hosts.State, type)
        ?? (WithoutLeast.Contains(type) ? null : Fault(Samples.Least(type), () => Reload(hosts.State, type, Samples.Least(type)))));

    [Fact]
    public void Every_exception_comes_back_from_grain_state_alone_and_in_a_result() => AssertAll(
        StateAdvice, PublicTypes.Exceptions.Concat(PublicTypes.Failures), type => Both(type, value =>
            Fault(value, () => Reload(hosts.State, type, value))
            ?? Fault(value, () => ReloadInResult((Exception)value))));

    [Fact]
    public void An_inner_exception_of_any_type_does_not_keep_a_result_from_loading()
    {
        var inner = new Engine.Ports.NoQuorumException([new Engine.Ports.StoreException("The disk is full.")]);
        var why = new Runtime.OutcomeUnknownException("No answer.", inner);

        // Version 1.10 had the engine's exceptions in another namespace and assembly, so the state names types that do not exist.
        var storedBefore = Box<Runtime.CommandResult>.Save(hosts.BareState, new Runtime.CommandResult.Failed(why))
            .Replace("Synod.Engine.Ports", "Synod.Runtime", StringComparison.Ordinal)
            .Replace("Synod.Engine", "Synod.Runtime", StringComparison.Ordinal);

        var back = Assert.IsType<Runtime.CommandResult.Failed>(Load(hosts.State, typeof(Runtime.CommandResult), storedBefore));

        Assert.Equal("No answer.", Assert.IsType<Runtime.OutcomeUnknownException>(back.Why).Message);
        Assert.Equal("No answer.", ReloadInResult(why).Message);
    }

    [Fact]
    public void Ids_and_numbers_need_no_registration_as_values_or_as_keys() => AssertAll(
        StateAdvice, PublicTypes.Models.Where(PublicTypes.IsTextValue), type =>
            Fault(Activator.CreateInstance(type)!, () => Reload(hosts.BareState, type, Activator.CreateInstance(type)!))
            ?? ReloadFull(hosts.BareState, typeof(IReadOnlyDictionary<,>).MakeGenericType(type, type)));

    [Fact]
    [Trait("Tier", "Long")]
    public void Grain_state_is_read_whole_or_not_at_all() => AssertAll(StateAdvice, [.. PublicTypes.Models, .. PublicTypes.Views], type => (
        from state in new[] { hosts.State, hosts.BareState }
        from initial in new[] { null, Samples.Least(type) }
        let value = Samples.Full(type)
        select Fault(value, () => Reload(state, type, value, initial), mayThrow: true)).FirstOrDefault(fault => fault is not null));

    /// <summary>The file has the full samples as the assemblies of version 1.4 stored them. It never changes.</summary>
    [Fact]
    [Trait("Tier", "Long")]
    public void Grain_state_of_version_1_4_loads_with_all_that_it_contains()
    {
        var stored = ReadRecording("1.4");

        Assert.Subset(stored.Keys.ToHashSet(), StoredWithoutContent.ToHashSet());
        AssertAll("Applications have stored this.", stored.Keys, type =>
        {
            if (StoredWithoutContent.Contains(type))
            {
                var refusal = Assert.Throws<JsonSerializationException>(() => Load(hosts.State, type, stored[type]));
                return refusal.Message.Contains("has no content at 'Value", StringComparison.Ordinal) ? null : refusal.Message;
            }

            bool IsStored(string line) => !IncidentalHash().IsMatch(line) && NamesOnlyStoredProperties(line, stored[type]);
            var value = Samples.Full(type);
            return Fault(value, () => Load(hosts.State, type, stored[type]), PublicTypes.Views.Contains(type), IsStored)
                ?? Fault(value, () => Load(hosts.BareState, type, stored[type], Samples.Least(type)), mayThrow: true, IsStored);
        });
    }

    [Fact]
    public void Stored_metadata_leaves_the_shared_empty_metadata_empty()
    {
        var metadata = Samples.Full(typeof(Metadata));

        var refusal = Assert.Throws<JsonSerializationException>(() => Reload(hosts.BareState, typeof(Metadata), metadata, Metadata.None));

        Assert.Contains("AddSynodSerialization()", refusal.InnerException!.Message, StringComparison.Ordinal);
        Assert.Same(Metadata.None, Reload(hosts.BareState, typeof(Metadata), Metadata.None, Metadata.None));
        Assert.Equal(metadata, Reload(hosts.State, typeof(Metadata), metadata, Metadata.None));
        Assert.Empty(Metadata.None.Pairs);
    }

    [Fact]
    public void A_list_without_a_setter_is_filled()
    {
        var basket = new Basket();
        ((List<Amount>)basket.Amounts).Add(new Amount(5));

        Assert.Equal([new Amount(5)], hosts.State.Deserialize<Basket>(hosts.State.Serialize(basket))!.Amounts);
    }

    [Fact]
    public void The_naming_strategy_and_the_converters_of_the_application_stay_in_charge()
    {
        var settings = new JsonSerializerSettings
        {
            ContractResolver = new DefaultContractResolver { NamingStrategy = new SnakeCaseNamingStrategy() },
            Converters = [new TheirMetadata()],
        };
        settings.ContractResolver = new StateContracts(settings.ContractResolver, settings.Converters);

        var read = JsonConvert.DeserializeObject<ChangeMetadata>("""{"id":{"value":"t"},"set":"theirs"}""", settings)!;
        var query = JsonConvert.DeserializeObject<TransactionQuery>("""{"is_by_date":true}""", settings)!;

        Assert.Equal(("t", "theirs", true), (read.Id.Value, read.Set.Pairs[0].Value, query.IsByDate));
    }

    [Fact]
    public void A_replaced_key_is_refused_since_its_text_lacks_its_limit()
    {
        var history = File.ReadAllText(
            Checkout.PathOf("tests/Synod.Simulation.Tests/Consortium/golden/changed.keys"));
        var replaced = TrustedKeys.Parse(history).First(key => key.Replacement is not null);

        Assert.Throws<NotSupportedException>(() => Send(replaced));
        Assert.Throws<NotSupportedException>(() => Reload(hosts.BareState, typeof(VerifierKey), replaced));
    }

    private static void AssertAll(string advice, IEnumerable<Type> types, Func<Type, string?> findFault)
    {
        var faults = types.Select(type => findFault(type) is { } fault ? $"{type}: {fault}" : null).ToArray();

        Assert.NotEmpty(faults);
        Assert.True(faults.All(fault => fault is null), string.Join('\n', faults.OfType<string>().Prepend(advice)));
    }

    private static string? Both(Type type, Func<object, string?> findFault) =>
        findFault(Samples.Full(type)) ?? findFault(Samples.Least(type));

    private static string? Fault(object value, Func<object?> roundTrip, bool mayThrow = false, Func<string, bool>? counts = null)
    {
        object? back;
        try
        {
            back = roundTrip();
        }
        catch (Exception e)
        {
            return mayThrow ? null : $"throws {e.GetBaseException().Message}";
        }

        return value is not System.Collections.IEnumerable && back?.GetType() != value.GetType() ? $"became '{back?.GetType()}'"
            : Samples.Describe(value).Except(Samples.Describe(back)).FirstOrDefault(counts ?? (_ => true)) is { } lost ? $"lost {lost}"
            : null;
    }

    private static string? ReloadFull(IGrainStorageSerializer state, Type type) =>
        Fault(Samples.Full(type), () => Reload(state, type, Samples.Full(type)));

    private static object? Reload(IGrainStorageSerializer state, Type type, object value, object? initial = null) =>
        Load(state, type, (string)Invoke(nameof(Box<>.Save), type, state, value)!, initial);

    private static object? Load(IGrainStorageSerializer state, Type type, string json, object? initial = null) =>
        Invoke(nameof(Box<>.Load), type, state, json, initial);

    private static object? Invoke(string method, Type type, params object?[] arguments) =>
        typeof(Box<>).MakeGenericType(type).GetMethod(method)!.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null);

    [GeneratedRegex(@"^(.*\.Seen)?\.(Hash|Leaf) = ")]
    private static partial Regex IncidentalHash();

    [GeneratedRegex(@"(?<=\.)\w+")]
    private static partial Regex Name();

    private Exception ReloadInResult(Exception why) =>
        ((Runtime.CommandResult.Failed)Reload(hosts.State, typeof(Runtime.CommandResult), new Runtime.CommandResult.Failed(why))!).Why;

    private T Send<T>(T value) => hosts.Receiver.Deserialize<T>(hosts.Sender.SerializeToArray(value))!;

    public sealed class Hosts : IDisposable
    {
        private readonly IHost _bare = Build(host => host.UseOrleans(silo => silo.UseLocalhostClustering()));
        private readonly IHost _app = Build(host => host.UseOrleansClient(client => client.UseLocalhostClustering()));
        private readonly IHost _silo = Build(host => host.UseOrleans(silo => silo.UseLocalhostClustering().AddSynodClient()));

        public Serializer Sender => _bare.Services.GetRequiredService<Serializer>();

        public Serializer Receiver => _app.Services.GetRequiredService<Serializer>();

        public DeepCopier Copier => _bare.Services.GetRequiredService<DeepCopier>();

        public IGrainStorageSerializer State => _silo.Services.GetRequiredService<IGrainStorageSerializer>();

        /// <summary>That of a silo which calls nothing of Synod.</summary>
        public IGrainStorageSerializer BareState => _bare.Services.GetRequiredService<IGrainStorageSerializer>();

        public void Dispose() => Array.ForEach([_bare, _app, _silo], host => host.Dispose());

        private static IHost Build(Action<HostApplicationBuilder> configure)
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            configure(builder);
            return builder.Build();
        }
    }

    private sealed class TheirMetadata : JsonConverter<Metadata>
    {
        public override Metadata? ReadJson(JsonReader reader, Type type, Metadata? existing, bool hasExisting, JsonSerializer serializer) =>
            Metadata.TryCreate([new("note", (string)reader.Value!)], out var metadata, out _) ? metadata : null;

        public override void WriteJson(JsonWriter writer, Metadata? value, JsonSerializer serializer) => throw new NotSupportedException();
    }
}

/// <summary>A grain's state of one property, which may have an initial value.</summary>
[GenerateSerializer]
internal sealed class Box<T>
{
    [ThreadStatic]
    private static T? Initial;

    [Id(0)]
    public T? Value { get; set; } = Initial;

    public static string Save(IGrainStorageSerializer state, T value) => state.Serialize(new Box<T> { Value = value }).ToString();

    public static T? Load(IGrainStorageSerializer state, string json, T? initial)
    {
        Initial = initial;
        return state.Deserialize<Box<T>>(new BinaryData(json))!.Value;
    }
}

[GenerateSerializer]
internal sealed class Basket
{
    [Id(0)]
    public IReadOnlyList<Amount> Amounts { get; } = new List<Amount>();
}
