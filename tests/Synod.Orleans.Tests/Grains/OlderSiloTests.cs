using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.TestingHost;
using Synod.Ledger;
using Synod.Orleans.Tests;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>A silo of an older version in the cluster.</summary>
[Trait("Tier", "Thorough")]
public class OlderSiloTests
{
    [Fact]
    [Trait("Tier", "Long")]
    public async Task Grants_are_refused_while_a_silo_of_1_4_that_joined_after_the_raise_is_in_the_cluster()
    {
        var (builder, mark) = (new InProcessTestClusterBuilder(1).AddSynodLedger(), new OlderMark("5"));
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

    [Fact]
    public async Task A_silo_of_version_1_5_allows_format_6_and_not_7()
    {
        var (builder, mark) = (SharedFormat.NewCluster(), new OlderMark("6") { IsOn = true });
        builder.ConfigureSilo((_, silo) => silo.AddSynodLedger().Services.AddSingleton<IGrainPropertiesProvider>(mark));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var older = cluster.Silos[0];
        mark.IsOn = false;
        var services = (await cluster.StartAdditionalSiloAsync()).ServiceProvider;
        await Eventually.TrueAsync(() => services.GetRequiredService<LedgerSilos>().Active.Count == 2);
        var ledgers = services.GetRequiredService<ILedgerService>();

        await ledgers.RequireFormatAsync(6, default);
        var refusal = await Assert.ThrowsAsync<UpgradeIncompleteException>(() => ledgers.RequireFormatAsync(7, default).AsTask());

        Assert.Equal($"silo {older.SiloAddress.Endpoint}", Assert.Single(refusal.Processes));
        Assert.Equal(6, (await ledgers.StatusAsync(default)).Format);
    }

    private sealed class OlderMark(string format) : IGrainPropertiesProvider
    {
        public bool IsOn { get; set; }

        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            if (IsOn && properties.ContainsKey("synod.format"))
            {
                properties["synod.format"] = format;
            }
        }
    }
}
