using System.Collections.ObjectModel;
using Microsoft.Extensions.Hosting;
using Newtonsoft.Json;
using Orleans.Storage;
using Synod.Orleans;
using Synod.Runtime;

namespace Synod.Grains.Tests;

// The other parts test Orleans' serializer, which other storages use, and with which version 2.0 wrote all state.
public sealed partial class UsersGrainTests
{
    [Fact]
    public void Every_storable_type_comes_back_from_Synods_storage_and_version_2_0_reads_it()
    {
        using var silo = BuildBareSilo(out var state);

        AssertAll(StateAdvice, Storable, type =>
        {
            var value = Samples.Full(type);
            return Fault(value, () => Reload(state, type, value))
                ?? Fault(value, () => Load(hosts.State, type, (string)Invoke(nameof(Box<>.Save), type, state, value)!));
        });
        AssertAll(StateAdvice, PublicTypes.Models, type =>
            Fault(Samples.Least(type), () => Reload(state, type, Samples.Least(type), Samples.Full(type))));
    }

    [Theory]
    [MemberData(nameof(RecordedVersions))]
    public void Synods_storage_loads_recorded_grain_state_with_all_that_it_contains(string version)
    {
        using var silo = BuildBareSilo(out var state);
        var stored = ReadRecording(version);

        AssertAll("Applications have stored this.", stored.Keys.Except(OfSubscriptions), type => Fault(
            Samples.Full(type), () => Load(state, type, stored[type]), counts: line => NamesOnlyStoredProperties(line, stored[type])));
        Assert.All(stored.Keys.Intersect(OfSubscriptions), type => Assert.Equal(
            Invoke(nameof(Box<>.Save), type, hosts.State, Load(hosts.State, type, stored[type])),
            Invoke(nameof(Box<>.Save), type, hosts.State, Reload(state, type, Load(state, type, stored[type])!))));
    }

    // Newtonsoft.Json keeps an item's contract in that of its list. So each order has a class of lists that no other test uses.
    [Fact]
    public void Synods_storage_and_the_applications_own_JSON_do_not_affect_each_other()
    {
        using var silo = BuildBareSilo(out var state);
        var account = (AccountView)Samples.Full(typeof(AccountView));
        var storedLast = new PastAccounts(new Collection<AccountView?>([account]), []);
        var storedFirst = new PastAccounts(new ReadOnlyCollection<AccountView?>([account]), []);

        var json = JsonConvert.SerializeObject(storedLast);

        Assert.Null(Fault(storedLast, () => Reload(state, typeof(PastAccounts), storedLast)));
        Assert.Null(Fault(storedFirst, () => Reload(state, typeof(PastAccounts), storedFirst)));
        Assert.Equal(json, JsonConvert.SerializeObject(storedFirst));
    }

    // The storage needs no AddSynodSerialization.
    private static IHost BuildBareSilo(out IGrainStorageSerializer state)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var silo = builder.UseOrleans(orleans => orleans.UseLocalhostClustering()).Build();
        state = StateSerializer.Choose(builder.Services, silo.Services);
        return silo;
    }
}
