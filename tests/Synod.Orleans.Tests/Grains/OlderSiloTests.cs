using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.TestingHost;
using Synod.Ledger;
using Synod.Orleans.Tests;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>A silo of version 1.4 that opened the store before its format was raised, and joins afterwards.</summary>
[Trait("Tier", "Thorough")]
public class OlderSiloTests
{
    [Fact]
    public async Task Grants_are_refused_while_it_is_in_the_cluster()
    {
        var (builder, mark) = (new InProcessTestClusterBuilder(1).AddSynodLedger(), new OlderMark());
        builder.ConfigureSilo((_, silo) => silo.AddSynodLedger().Services.AddSingleton<IGrainPropertiesProvider>(mark));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client);
        var services = cluster.Silos[0].ServiceProvider;
        await GiveAsync("before");

        mark.IsOn = true;
        var older = await cluster.StartAdditionalSiloAsync();
        await Eventually.TrueAsync(() => services.GetRequiredService<LedgerSilos>().HasOlder);

        var refusal = await Assert.ThrowsAsync<UpgradeIncompleteException>(() => GiveAsync("beside"));
        Assert.Equal($"silo {older.SiloAddress.Endpoint}", Assert.Single(refusal.Processes));

        Task GiveAsync(string id) => services.GetRequiredService<ILedgerService>()
            .SubmitAsync(Bank.Name, [Bank.Pay(id) with { Expiries = [new(0, Timestamp.Max)] }], default).AsTask();
    }

    private sealed class OlderMark : IGrainPropertiesProvider
    {
        public bool IsOn { get; set; }

        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            if (IsOn && properties.ContainsKey("synod.format"))
            {
                properties["synod.format"] = "5";
            }
        }
    }
}
