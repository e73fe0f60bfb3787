using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Ledger;
using Synod.Orleans.Tests;

namespace Synod.Orleans.Testing.Tests;

/// <summary>A test's clock moves the ledger, and not Orleans.</summary>
[Trait("Tier", "Thorough")]
public class ClusterClockTests
{
    [Theory]
    [InlineData(-20)]
    [InlineData(20)]
    public async Task A_cluster_starts_at_any_date_and_a_later_silo_follows_a_step_of_years(int years)
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow.AddYears(years));
        await using var cluster = new InProcessTestClusterBuilder(2).UseSynodClock(clock).AddSynodLedger().Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client, shards: 4);

        clock.Advance(TimeSpan.FromDays(800));
        var first = cluster.Silos.ToArray();
        var ledger = (await cluster.StartAdditionalSiloAsync()).ServiceProvider.GetRequiredService<ISynodClient>();
        foreach (var silo in first)
        {
            await cluster.StopSiloAsync(silo);
        }

        await ledger.SubmitAsync(Bank.Name, Bank.Pay("t-1"));

        var recorded = (await ledger.ReadTransactionAsync(Bank.Name, TransactionId.Parse("t-1"))).Timestamp.ToDateTimeOffset();
        Assert.InRange(recorded, clock.GetUtcNow(), clock.GetUtcNow().AddMinutes(1));
        Assert.All(cluster.Silos, silo =>
        {
            Assert.Same(clock, silo.ServiceProvider.GetRequiredService<TimeProvider>());
            Assert.Same(clock, silo.ServiceProvider.GetRequiredService<IGrainRuntime>().TimeProvider);
            Assert.Same(TimeProvider.System, silo.ServiceProvider.GetRequiredKeyedService<TimeProvider>(TimeProviderNames.Membership));
        });
    }

    [Fact]
    public async Task Two_silos_also_start_on_a_clock_of_next_month_that_the_test_has_registered_itself()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow.AddMonths(2));
        var builder = new InProcessTestClusterBuilder(2).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => silo.Services.AddSingleton<TimeProvider>(clock));
        await using var cluster = builder.Build();

        await cluster.DeployAsync();

        await Bank.OpenAsync(cluster.Client);
        Assert.All(cluster.Silos, silo => Assert.Same(
            TimeProvider.System, silo.ServiceProvider.GetRequiredKeyedService<TimeProvider>(TimeProviderNames.Membership)));
    }

    [Fact]
    public async Task A_reservation_ends_after_exactly_its_timeout_and_a_stopped_clock_does_not_hold_up_a_failover()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow.AddMonths(1));
        await using var cluster = new TestClusterBuilder(2).AddSynodLedger().UseSynodClock(clock).Build();
        await cluster.DeployAsync();
        var primary = cluster.GetSiloServiceProvider(cluster.Primary!.SiloAddress);
        var ledger = primary.GetRequiredService<ISynodClient>();
        await Bank.OpenAsync(primary.GetRequiredService<IGrainFactory>(), shards: 8);
        var held = Bank.Pay("held") with { Pending = new PendingTerms(TimeoutSeconds: 60) };
        await ledger.SubmitAsync(Bank.Name, held);

        await cluster.KillSiloAsync(cluster.SecondarySilos[0]);
        await ledger.SubmitAsync(Bank.Name, Bank.Pay("t-1"));
        clock.Advance(TimeSpan.FromSeconds(59));
        Assert.Equal(TransactionStatus.Pending, (await ledger.ReadTransactionAsync(Bank.Name, held.Id)).Status);

        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(TransactionStatus.Expired, (await ledger.ReadTransactionAsync(Bank.Name, held.Id)).Status);
    }
}
