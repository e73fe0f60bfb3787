using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.TestingHost;
using Synod.Azurite;
using Synod.Engine.Ports;
using Synod.Grains;
using Synod.Orleans.Tests;
using Synod.Storage.AzureTables;

namespace Synod.Orleans.AzureTables.Tests;

/// <summary>A user's own silos, with the ledger's votes in tables.</summary>
public class TablesTests
{
    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task Silos_share_the_tables_and_write_the_rows_of_the_store_whatever_their_service_id_is()
    {
        using var scratch = new Scratch();
        var azurite = await SharedAzurite.NewTablesAsync();
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ServiceId = "their_service";
        builder.ConfigureSilo((own, silo) => silo.AddSynodLedger(options =>
        {
            options.Data = scratch[own.SiloName];
            options.UseAzureTables(azurite.ConnectionString, scratch["signing.key"]);
        }));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client, shards: 2);
        await Bank.SubmitAsync(cluster.Client, Bank.Pay("t-1"));

        var first = cluster.Silos[0];
        var grains = (await cluster.StartAdditionalSiloAsync()).ServiceProvider.GetRequiredService<IGrainFactory>();
        await cluster.KillSiloAsync(first);
        await Bank.SubmitAsync(grains, Bank.Pay("t-1"), Bank.Pay("t-2"));

        Assert.Equal(2, await Bank.TillAsync(grains));
        var rows = await new TableClient(azurite.ConnectionString, "SynodVotes").QueryAsync<TableEntity>().ToListAsync();
        Assert.Contains(rows, row => row.PartitionKey == "synod_slot_bank_0_1_00000000000000000001");
        Assert.All(rows, row => Assert.StartsWith("synod_slot_", row.PartitionKey, StringComparison.Ordinal));
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task The_provider_of_one_of_several_accounts_creates_no_table_and_its_start_is_retried()
    {
        using var scratch = new Scratch();
        var home = await SharedAzurite.NewTablesAsync();
        var other = await SharedAzurite.NewTablesAsync();
        string[] connections = [home.ConnectionString, home.ConnectionString, other.ConnectionString];
        await HomeStore.CreateAsync(connections, scratch["signing.key"]);
        var location = new TablesLocation(connections, scratch["signing.key"]);
        await using var store = await TablesSiloStore.OpenAsync(location, new SynodSiloOptions { Data = scratch["index"] }, 0, default);
        await using var services = new ServiceCollection().AddLogging().AddSerializer().BuildServiceProvider();
        var storage = store.CreateSlotStorage(3, services);
        var table = new TableClient(other.ConnectionString, "SynodVotes");
        await table.DeleteAsync();

        await Assert.ThrowsAsync<StoreException>(VoteAsync);

        // Fails if the table exists.
        await table.CreateAsync();
        await Eventually.ReadAsync(() => Record.ExceptionAsync(VoteAsync), failure => failure is null);
        Assert.Single(await table.QueryAsync<TableEntity>().ToListAsync());

        // An acceptor that is added later gets a provider for its own account.
        await store.Store.Acceptors.RequestChangeAsync([3], [home.ConnectionString], default);
        storage = store.CreateSlotStorage(4, services);
        await VoteAsync();
        Assert.Single(await new TableClient(home.ConnectionString, "SynodVotes").QueryAsync<TableEntity>().ToListAsync());

        Task VoteAsync() =>
            storage.WriteStateAsync("vote", GrainId.Create("slot", "1"), new GrainState<SlotVotes>(new SlotVotes { Record = [1] }));
    }

    [Theory]
    [InlineData("", "signing.key", "connection")]
    [InlineData("UseDevelopmentStorage=true", " ", "signingKey")]
    public void An_empty_argument_is_named(string connection, string key, string name) =>
        Assert.Throws<ArgumentException>(name, () => new SynodSiloOptions().UseAzureTables(connection, key));

    [Fact]
    public Task A_refused_store_throws_the_promised_exception() => Assert.ThrowsAsync<AzureTablesStoreException>(
        () => TablesSiloStore.OpenAsync(new TablesLocation([], "signing.key"), new SynodSiloOptions(), 0, default));
}
