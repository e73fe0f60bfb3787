using Newtonsoft.Json.Linq;
using Synod.Ledger;

namespace Synod.Grains.Tests;

// Grain state names each type with its namespace and assembly. A golden file has one line for each type: its name, and its full sample as
// that release stored it. A released file never changes.
public sealed partial class UsersGrainTests
{
    private const string NewestRecording = "3.0";

    private static readonly string[] Recordings = ["1.10", "2.0", NewestRecording];
    private static readonly Type[] OfSubscriptions = [typeof(SubscriptionPosition), typeof(PrefixWatchState), typeof(LedgerPosition)];

    // The samples have values for these, but no application has. Only the ledger set the first, and no grain returned the second.
    private static readonly string[] NeverStored = ["SubmitTransaction.Reserved", "EventPage.LedgerCreatedAt"];

    public static TheoryData<string> RecordedVersions => [.. Recordings];

    private static IEnumerable<Type> Storable =>
        PublicTypes.Models.Concat(PublicTypes.ViewsAndTheirCases).Concat(PublicTypes.Exceptions).Concat(PublicTypes.Failures).Distinct();

    [Theory]
    [MemberData(nameof(RecordedVersions))]
    public void Recorded_grain_state_loads_with_all_that_it_contains(string version)
    {
        var stored = ReadRecording(version);

        AssertAll("Applications have stored this.", stored.Keys.Except(OfSubscriptions), type => Fault(
            Samples.Full(type), () => Load(hosts.State, type, stored[type]),
            counts: line => NamesOnlyStoredProperties(line, stored[type])));
    }

    [Theory]
    [MemberData(nameof(RecordedVersions))]
    public void No_property_with_a_recorded_value_is_gone(string version)
    {
        var properties = ReadRecording(version).Values.SelectMany(StoredProperties).Distinct().ToArray();

        var gone = properties.Where(one => !PublicTypes.PropertiesOf(one.Owner).Any(property => property.Name == one.Name));

        Assert.NotEmpty(properties);
        Assert.Empty(gone.Select(one => $"{one.Owner.Name}.{one.Name}").Except(NeverStored));
    }

    [Fact]
    public void The_subscriptions_of_version_1_10_keep_their_positions()
    {
        var stored = ReadRecording("1.10");
        var watch = new PrefixWatchState
        {
            SkipsUntil = new Timestamp(1),
            CompleteAt = new Timestamp(2),
            ScanAfter = "shop-3",
            DirectoryHeight = 4,
            Behind = [LedgerName.Parse("shop-5")],
        };

        Assert.All([hosts.State, hosts.BareState], state =>
        {
            T Read<T>() => (T)Load(state, typeof(T), stored[typeof(T)])!;
            var position = Read<LedgerPosition>();

            Assert.Equal("cursor", Read<SubscriptionPosition>().Cursor);
            Assert.True(watch.IsSameAs(Read<PrefixWatchState>()));
            Assert.Equal(("cursor", 7UL, "hash"), (position.Cursor, position.Heights[1], position.Hashes[1]));
        });
    }

    [Fact]
    public void Every_storable_type_is_recorded()
    {
        var missing = Storable.Except(Recordings.SelectMany(version => ReadRecording(version).Keys)).ToArray();
        if (Environment.GetEnvironmentVariable("UPDATE_GRAIN_STATE") == "1")
        {
            File.AppendAllText(PathOfRecording(NewestRecording), string.Concat(missing.Select(LineOf)));
            return;
        }

        Assert.True(
            missing.Length == 0,
            "Run: dotnet test tests/Synod.Orleans.Tests --filter Every_storable_type -e UPDATE_GRAIN_STATE=1\n"
                + string.Join<Type>('\n', missing));
    }

    private static string PathOfRecording(string version) =>
        Checkout.PathOf($"tests/Synod.Orleans.Tests/golden/grain-state-{version}.txt");

    private static Dictionary<Type, string> ReadRecording(string version) => File.ReadLines(PathOfRecording(version))
        .Select(line => line.Split(' ', 2)).ToDictionary(line => Type.GetType(line[0], throwOnError: true)!, line => line[1]);

    // Exceptions and hashes are stored under names other than those of their properties.
    private static IEnumerable<(Type Owner, string Name)> StoredProperties(string json) =>
        from value in JObject.Parse(json).Descendants().OfType<JObject>()
        let type = Type.GetType((string?)value["$type"] ?? "")
        where type is not null && PublicTypes.IsOwn(type) && !type.IsSubclassOf(typeof(Exception)) && type != typeof(Proofs.Hash256)
        from property in value.Properties()
        where !property.Name.StartsWith('$') && property.Value.Type != JTokenType.Null
        select (type, property.Name);

    // A property that is newer than the state has its default.
    private static bool NamesOnlyStoredProperties(string line, string json) =>
        Name().Matches(line.Split(" = ")[0]).All(name => json.Contains($"\"{name}\":", StringComparison.Ordinal));

    private static string StoredNameOf(Type type) => type.IsGenericType
        ? $"{type.GetGenericTypeDefinition().FullName}[[{StoredNameOf(type.GenericTypeArguments.Single())}]],{type.Assembly.GetName().Name}"
        : $"{type.FullName},{type.Assembly.GetName().Name}";

    private string LineOf(Type type) => $"{StoredNameOf(type)} {Invoke(nameof(Box<>.Save), type, hosts.State, Samples.Full(type))}\n";
}
