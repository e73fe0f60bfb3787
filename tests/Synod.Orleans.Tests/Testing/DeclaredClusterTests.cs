using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Ledger;
using Synod.Orleans.Tests;

namespace Synod.Orleans.Testing.Tests;

/// <summary>Test clusters with declared ledgers, and the wait for their subscriptions.</summary>
[Trait("Tier", "Thorough")]
public class DeclaredClusterTests
{
    private static readonly LedgerDeclaration Shop = new(LedgerName.Parse("shop"))
    {
        Shards = 2,
        Chart = [new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited }],
    };

    [Fact]
    public async Task Three_silos_that_start_at_once_and_a_client_app_find_their_ledgers_at_the_first_call()
    {
        var (builder, paid) = (new InProcessTestClusterBuilder(0), 0);
        var own = Shop with { Name = LedgerName.Parse("own") };
        builder.ConfigureSiloHost((_, host) => host.Services.DeclareSynodLedger(Shop));
        builder.ConfigureClientHost(host => host.Services.DeclareSynodLedger(own));
        builder.AddSynodLedger().ConfigureSilo((_, silo) => silo.AddStartupTask((services, stop) => services
            .GetRequiredService<ISynodClient>().SubmitAsync(Shop.Name, Pay($"pay-{Interlocked.Increment(ref paid)}"), stop)));
        await using var cluster = builder.Build();

        await cluster.StartSilosAsync(3);
        await cluster.InitializeClientAsync();

        var ledger = cluster.Client.ServiceProvider.GetRequiredService<ISynodClient>();
        Assert.Equal(3, (await ledger.ReadAccountAsync(Shop.Name, AccountId.Parse("wallets:ada"))).Balance);
        Assert.Equal((1, 1), ((await ledger.ReadChartAsync(Shop.Name)).Revision, (await ledger.ReadChartAsync(own.Name)).Revision));
    }

    [Fact]
    public async Task The_wait_ends_when_the_grains_have_all_events_and_throws_their_exceptions()
    {
        var app = new Subscribers();
        var builder = new InProcessTestClusterBuilder(2).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => app.AddTo(silo, restsAtOnce: true)
            .AddSynodSubscription<IWatcher>(Shop.Name, new() { Query = new() { Prefix = "wallets:", Types = [EventType.Posted] } })
            .Services.DeclareSynodLedger(Shop));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var ledger = cluster.Client.ServiceProvider.GetRequiredService<ISynodClient>();

        await ledger.SubmitAsync(Shop.Name, Pay("pay-1"));
        await WaitAsync();
        Assert.Equal(["pay-1"], app.SubjectsOf("wallets:ada"));

        app.Poison = "pay-2";
        await ledger.SubmitAsync(Shop.Name, Pay("pay-2"));
        Assert.Equal("Out of order.", (await Assert.ThrowsAsync<InvalidOperationException>(WaitAsync)).Message);
        app.Poison = null;
        await WaitAsync();
        Assert.Equal(["pay-1", "pay-2"], app.SubjectsOf("wallets:ada"));

        Task WaitAsync() => cluster.WaitForSynodEventsAsync(Timeout.InfiniteTimeSpan);
    }

    private static SubmitTransaction Pay(string id) =>
        new(TransactionId.Parse(id), new Transfer(AccountId.Parse("bank"), AccountId.Parse("wallets:ada"), new Amount(1)));
}
