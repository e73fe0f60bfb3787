using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Storage;
using Orleans.TestingHost;
using Synod.Azurite;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans.Tests;

public interface IEventCounter : ISynodSubscriber
{
    Task<int> ReadAsync();
}

public sealed class EventCounterGrain([PersistentState("seen")] IPersistentState<HashSet<string>> seen) : Grain, IEventCounter
{
    public Task OnEventAsync(LedgerEvent happened)
    {
        seen.State.Add(happened.Id);
        return seen.WriteStateAsync();
    }

    public Task<int> ReadAsync() => Task.FromResult(seen.State.Count);
}

/// <summary>The accounts <c>a/b</c> and <c>a_b</c> in an application's own silo, whose grain state is in an Azure table.</summary>
[Trait("Tier", "Thorough")]
public sealed class SharedRowTests
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");

    [FactIf(Has.Azurite)]
    public async Task With_Orleans_storage_a_subscription_stops_at_a_slash_behind_its_prefix()
    {
        var tables = await SharedAzurite.NewTablesAsync();
        await using var cluster = await StartAsync(silo => AddOrleansStorage(silo, tables));

        await OpenAsync(cluster, "wallets/a_b");
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => OpenAsync(cluster, "wallets/a/b"));

        Assert.Contains("AddSynodTableStorageAsDefault", refusal.ToString(), StringComparison.Ordinal);
        Assert.Equal(1, await cluster.Client.GetGrain<IEventCounter>("wallets/a_b").ReadAsync());
    }

    [TheoryIf(Has.Azurite)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Synods_storage_reads_the_rows_of_Orleans_and_keeps_the_accounts_apart(bool isText)
    {
        var tables = await SharedAzurite.NewTablesAsync();
        await using (var before = await StartAsync(silo => AddOrleansStorage(silo, tables, isText)))
        {
            var state = new GrainState<HashSet<string>>(["earlier", new string('\u20ac', 40_000)]);
            await before.Silos[0].ServiceProvider.GetRequiredService<IGrainStorage>()
                .WriteStateAsync("seen", before.Client.GetGrain<IEventCounter>("wallets/a_b").GetGrainId(), state);
        }

        await using var cluster = await StartAsync(silo => silo.AddSynodTableStorageAsDefault(new(tables.ConnectionString)));
        await OpenAsync(cluster, "wallets/a_b");
        await OpenAsync(cluster, "wallets/a/b");

        Assert.Equal(3, await cluster.Client.GetGrain<IEventCounter>("wallets/a_b").ReadAsync());
        Assert.Equal(1, await cluster.Client.GetGrain<IEventCounter>("wallets/a/b").ReadAsync());
    }

    private static void AddOrleansStorage(ISiloBuilder silo, EmulatedAccount tables, bool isText = false) =>
        silo.AddAzureTableGrainStorageAsDefault((AzureTableStorageOptions options) =>
        {
            options.TableServiceClient = new TableServiceClient(tables.ConnectionString);
            options.UseStringFormat = isText;
        });

    private static async Task<InProcessTestCluster> StartAsync(Action<ISiloBuilder> addStorage)
    {
        var builder = new InProcessTestClusterBuilder(1).AddSynodLedger();
        builder.Options.ServiceId = "shop";
        builder.ConfigureSilo((_, silo) =>
            addStorage(silo.AddSynodSubscription<IEventCounter>(Shop, new() { Query = new() { Prefix = "wallets/" } })));
        var cluster = builder.Build();
        await cluster.DeployAsync();
        return cluster;
    }

    private static async Task OpenAsync(InProcessTestCluster cluster, string account)
    {
        var client = cluster.Silos[0].ServiceProvider.GetRequiredService<ISynodClient>();
        await client.CreateLedgerAsync(Shop);
        await client.OpenAccountsAsync(Shop, [new(AccountId.Parse(account), Asset.Parse("EUR/2"))]);
        await cluster.WaitForSynodEventsAsync();
    }
}
