using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.TestingHost;
using Synod.Ledger;
using Synod.Orleans.Tests;
using Synod.Runtime;

namespace Synod.Orleans.Testing.Tests;

/// <summary>The ledger in the two test clusters of Orleans.</summary>
public class TestClusterTests
{
    [Fact]
    public async Task Killed_silos_of_a_test_cluster_lose_nothing_that_was_acknowledged()
    {
        await using var cluster = new TestClusterBuilder(3).AddSynodLedger().Build();
        await cluster.DeployAsync();
        var grains = GrainsOf(cluster.GetSiloServiceProvider(cluster.Primary!.SiloAddress));
        await Bank.OpenAsync(grains, shards: 8);

        var paid = 0;
        foreach (var silo in cluster.SecondarySilos.ToArray())
        {
            await Bank.SubmitAsync(grains, Bank.Pay($"t-{++paid}"));
            await cluster.KillSiloAsync(silo);
            Assert.Equal(paid, await Bank.TillAsync(grains));
        }

        var added = await cluster.StartAdditionalSiloAsync();
        Assert.Equal(2, await Bank.TillAsync(GrainsOf(cluster.GetSiloServiceProvider(added.SiloAddress))));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_votes_of_a_cluster_in_process_outlive_all_its_silos()
    {
        await using var cluster = new InProcessTestClusterBuilder(2).AddSynodLedger().Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client, shards: 4);
        await Bank.SubmitAsync(cluster.Client, Bank.Pay("t-1"));

        foreach (var silo in cluster.Silos.ToArray())
        {
            await cluster.KillSiloAsync(silo);
        }

        var grains = GrainsOf((await cluster.StartAdditionalSiloAsync()).ServiceProvider);
        await Bank.SubmitAsync(grains, Bank.Pay("t-1"), Bank.Pay("t-2"));
        Assert.Equal(2, await Bank.TillAsync(grains));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Each_cluster_has_a_store_of_its_own_in_place_of_the_one_that_its_silos_name()
    {
        await using var one = new TestClusterBuilder(1).AddSynodLedger().AddSiloBuilderConfigurator<AsInProduction>().Build();
        await using var other = new TestClusterBuilder(1).AddSiloBuilderConfigurator<AsInProduction>().AddSynodLedger().Build();
        await one.DeployAsync();
        await other.DeployAsync();

        await Bank.OpenAsync(one.Client);

        Assert.Null(await Bank.Of(other.Client).FindAsync(default));
        Assert.StartsWith("example.com/books/bank/0", await Bank.Of(one.Client).CheckpointAsync(0, default), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_reservation_expires_by_the_clock_of_the_test()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var builder = new InProcessTestClusterBuilder(1).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => silo.Services.AddSingleton<TimeProvider>(clock));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client);
        var held = Bank.Pay("held") with { Pending = new PendingTerms(TimeoutSeconds: 60) };
        await Bank.SubmitAsync(cluster.Client, held);

        clock.Advance(TimeSpan.FromSeconds(61));
        await Bank.SubmitAsync(cluster.Client, Bank.Pay("later"));

        var found = await Bank.Of(cluster.Client).FindTransactionAsync(held.Id, ReadConsistency.Strong, default);
        Assert.IsType<PendingExpired>(found!.Resolution);
    }

    private static IGrainFactory GrainsOf(IServiceProvider silo) => silo.GetRequiredService<IGrainFactory>();

    private sealed class AsInProduction : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder) => siloBuilder.AddSynodLedger(options =>
        {
            options.Origin = "example.com/books";
            options.UseStore((_, _, _) => throw new InvalidOperationException("A test has opened the store of production."));
        });
    }
}
