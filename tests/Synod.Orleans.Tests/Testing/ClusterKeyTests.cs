using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Orleans.Tests;
using KeyRefusedException = Synod.Engine.Access.KeyRefusedException;

namespace Synod.Orleans.Testing.Tests;

/// <summary>API keys in a test cluster.</summary>
[Trait("Tier", "Thorough")]
public class ClusterKeyTests
{
    [Fact]
    public async Task Keys_count_on_every_silo_at_once_and_outlive_the_silo_that_created_them()
    {
        await using var cluster = new InProcessTestClusterBuilder(2).AddSynodLedger().Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client);

        var admin = cluster.CreateSynodClient(new() { ApiKey = await cluster.CreateSynodKeyAsync("ops", "administer") });
        var cashier = cluster.CreateSynodClient(new() { ApiKey = await cluster.CreateSynodKeyAsync("cashier", "bank/write") });
        await cashier.SubmitAsync(Bank.Name, Bank.Pay("t-1"));
        await cluster.RevokeSynodKeyAsync("cashier");

        await AssertUnauthorizedAsync(cashier);
        await AssertUnauthorizedAsync(cluster.Client.ServiceProvider.GetRequiredService<ISynodClient>());
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Bank.TillAsync(cluster.Client));
        foreach (var silo in cluster.Silos)
        {
            var keys = await silo.ServiceProvider.GetRequiredService<ISynodClient>().FindKeysAsync().ToListAsync();
            Assert.Equal(["ops"], keys.Select(key => key.Name));
        }

        // The key log is in the votes.
        await admin.UpgradeKeysAsync();
        var added = (await cluster.StartAdditionalSiloAsync()).ServiceProvider.GetRequiredService<ISynodClient>();
        await cluster.StopSiloAsync(cluster.Silos[0]);
        Assert.Equal("cashier", (await added.ReadAuthorAsync(Bank.Name, Bank.Pay("t-1").Id)).Name);
    }

    [Fact]
    public async Task Bad_input_is_refused_and_leaves_the_cluster_as_it_was()
    {
        await using var cluster = new InProcessTestClusterBuilder(1).AddSynodLedger().Build();
        await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.CreateSynodKeyAsync("early", "read"));
        await cluster.DeployAsync();

        await Assert.ThrowsAsync<ArgumentException>("name", () => cluster.CreateSynodKeyAsync("No Name", "read"));
        await Assert.ThrowsAsync<ArgumentException>("permissions", () => cluster.CreateSynodKeyAsync("shop", "shop/admin"));
        await Assert.ThrowsAsync<ArgumentException>("permissions", () => cluster.CreateSynodKeyAsync("shop"));
        await Assert.ThrowsAsync<ArgumentException>("name", () => cluster.RevokeSynodKeyAsync("shop"));
        Assert.Equal("anyone", (await cluster.CreateSynodClient(new()).ReadCallerAsync()).Kind);

        await cluster.CreateSynodKeyAsync("shop", "read");
        await Assert.ThrowsAsync<KeyRefusedException>(() => cluster.CreateSynodKeyAsync("shop", "write"));
    }

    private static async Task AssertUnauthorizedAsync(ISynodClient client) =>
        Assert.Equal(401, (await Assert.ThrowsAsync<SynodProblemException>(() => client.ReadCallerAsync())).Status);
}
