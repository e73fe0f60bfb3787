using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Azurite;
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
        await using var azurite = await AzuriteServer.StartAsync();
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

    [Theory]
    [InlineData("", "signing.key", "connection")]
    [InlineData("UseDevelopmentStorage=true", " ", "signingKey")]
    public void An_empty_argument_is_named(string connection, string key, string name) =>
        Assert.Throws<ArgumentException>(name, () => new SynodSiloOptions().UseAzureTables(connection, key));

    [Fact]
    public Task A_refused_store_throws_the_promised_exception() => Assert.ThrowsAsync<AzureTablesStoreException>(
        () => TablesSiloStore.OpenAsync(new TablesLocation([], "signing.key"), new SynodSiloOptions(), 0, default));
}
