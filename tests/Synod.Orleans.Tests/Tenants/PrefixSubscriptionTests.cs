using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;
using static Synod.Orleans.Tests.TenantCluster;

namespace Synod.Orleans.Tests;

/// <summary>Subscriptions to all ledgers with a prefix.</summary>
public sealed class PrefixSubscriptionTests
{
    private static readonly TimeSpan AtOnce = TimeSpan.FromMilliseconds(20);

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Each_tenant_has_grains_of_its_own_also_for_keys_from_the_options()
    {
        await using var tenants = new TenantCluster { Declaration = new() { Chart = FirstChart, Shards = 2 } };
        tenants.Subscribe += silo =>
            silo.AddSynodSubscriptions<IWatcher>("tenant-2", OfWallets with { Name = "orders", Keys = happened => [happened.Subject] });
        await tenants.StartSiloAsync();
        var other = LedgerName.Parse("tenants");
        await tenants.Client.CreateLedgerAsync(other);
        await tenants.Client.SetChartAsync(other, FirstChart);
        await tenants.Client.SubmitAsync(other, Pay("foreign"));

        await tenants.SignUpAndPayAsync(1, "a", "b");
        await tenants.SignUpAndPayAsync(2, "c");
        await tenants.WaitForEventsAsync();

        Assert.Equal(
            ["tenant-1/wallets:ada a", "tenant-1/wallets:ada b", "tenant-2/c c", "tenant-2/wallets:ada c"],
            tenants.App.Calls.Select(call => $"{call.Key} {call.Subject}").Order(StringComparer.Ordinal));
        Assert.All(tenants.App.Calls, call => Assert.Empty(call.Context));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_failing_grain_stops_only_its_tenant_and_a_failing_storage_loses_nothing()
    {
        await using var tenants = new TenantCluster();
        var silo = await tenants.StartSiloAsync();
        tenants.App.BrokenKeys = "tenant-1/";
        await tenants.SignUpAndPayAsync(1, "a", "b");

        Assert.Equal("Out of order.", (await Assert.ThrowsAsync<InvalidOperationException>(tenants.WaitForEventsAsync)).Message);
        await WaitForHealthAsync(HealthStatus.Unhealthy, "It fails for 'tenant-1'. For 'tenant-1': The grain 'tenant-1/wallets:ada' fails");
        var shown = await silo.ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<IPrefixSubscriptionGrain>(Key).KeepAsync();
        Assert.DoesNotContain("wallets", shown.Problem, StringComparison.Ordinal);
        await tenants.SignUpAndPayAsync(2, "c");
        await Eventually.TrueAsync(() => tenants.SubjectsOf(2) is ["c"]);
        Assert.Empty(tenants.SubjectsOf(1));

        tenants.App.IsStorageDown = true;
        tenants.App.BrokenKeys = null;
        await WaitForHealthAsync(HealthStatus.Unhealthy, "The position cannot be saved");
        tenants.App.IsStorageDown = false;
        await WaitForHealthAsync(HealthStatus.Healthy, "");
        await Eventually.TrueAsync(() => tenants.SubjectsOf(1).Length >= 2);
        Assert.Equal(["a", "b"], tenants.SubjectsOf(1));

        Task<HealthReportEntry> WaitForHealthAsync(HealthStatus status, string text) => Eventually.ReadAsync(
            () => Subscribers.HealthAsync(silo.ServiceProvider, Key),
            health => health.Status == status && (health.Description ?? "").Contains(text, StringComparison.Ordinal));
    }

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Events_that_were_undelivered_when_all_silos_stopped_arrive_and_no_others_come_again(bool sleeps)
    {
        await using var tenants = new TenantCluster(sleeps ? AtOnce : null);
        var subscribe = tenants.Subscribe;
        var silo = await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1, "delivered");
        await tenants.WaitForEventsAsync();
        tenants.App.BrokenKeys = "tenant-2/";
        await tenants.SignUpAndPayAsync(2, "failed");
        await Eventually.TrueAsync(() => tenants.App.FindStored<PrefixWatchState>(Key)!.Behind.Contains(Tenant(2)));
        await tenants.Cluster.StopSiloAsync(silo);

        // Silos without the subscription take payments that it does not see.
        tenants.Subscribe = _ => { };
        silo = await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1, "unseen");
        await tenants.SignUpAndPayAsync(3, "new");
        await Eventually.TrueAsync(() => !sleeps || Enumerable.Range(1, 3).All(tenants.IsAsleep));
        await tenants.Cluster.StopSiloAsync(silo);

        tenants.App.BrokenKeys = null;
        tenants.Subscribe = subscribe;
        await tenants.StartSiloAsync();

        await Eventually.TrueAsync(() => tenants.App.Calls.Count >= 4);
        Assert.Equal([["delivered", "unseen"], ["failed"], ["new"]], Enumerable.Range(1, 3).Select(tenants.SubjectsOf));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_new_subscription_delivers_the_tenants_that_sleep_and_lets_them_sleep_again()
    {
        await using var tenants = new TenantCluster(AtOnce);
        var subscribe = tenants.Subscribe;
        tenants.Subscribe = _ => { };
        await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1, "a");
        await Eventually.TrueAsync(() => tenants.IsAsleep(1));

        tenants.Subscribe = subscribe;
        await tenants.StartSiloAsync();

        await Eventually.TrueAsync(() => tenants.SubjectsOf(1) is ["a"] && tenants.IsAsleep(1));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_subscription_from_now_on_skips_older_events_and_delivers_a_later_ledger_whole()
    {
        await using var tenants = new TenantCluster { Subscribe = silo => silo.Services.AddSingleton<TimeProvider>(new AnHourAgo()) };
        var earlier = await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1, "old");
        await tenants.SignUpAndPayAsync(2, "old");
        await tenants.Cluster.StopSiloAsync(earlier);

        tenants.Subscribe = silo => silo.AddSynodSubscriptions<IWatcher>("tenant-", OfWallets with { After = SynodClient.Now });
        await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1, "new");
        await tenants.SignUpAndPayAsync(3, "first", "second");
        await tenants.WaitForEventsAsync();

        Assert.Equal([["new"], [], ["first", "second"]], Enumerable.Range(1, 3).Select(tenants.SubjectsOf));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task An_idle_tenant_gets_no_request_where_ledgers_do_not_sleep_and_a_purged_one_is_forgotten()
    {
        await using var tenants = new TenantCluster();
        tenants.Subscribe += silo => silo.Services.AddLogging(log => log.AddFilter("Synod.Gateway.GatewayRequest", LogLevel.Debug));
        var silo = await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1, "a");
        var height = (await tenants.Client.ReadLedgerAsync(Tenant(1))).Heads[0].Height;
        await Eventually.ReadAsync(
            () => tenants.Client.ReadHeadsAsync(new Timestamp(0)),
            list => list.Heads.Any(head => head.Ledger == Tenant(1) && head.Height == height));
        await tenants.SignUpAndPayAsync(2, "b");
        await tenants.WaitForEventsAsync();
        tenants.App.BrokenKeys = "tenant-2/";
        await tenants.SignUpAndPayAsync(2, "c");
        await WaitForHealthAsync(HealthStatus.Unhealthy);
        await Eventually.TrueAsync(() => tenants.App.FindStored<PrefixWatchState>(Key)!.Behind.SequenceEqual([Tenant(2)]));
        tenants.Log.Lines.Clear();
        tenants.App.StorageRequests.Clear();

        await PurgeAsync(2);
        await WaitForHealthAsync(HealthStatus.Healthy);
        Assert.Contains(tenants.Log.Lines, line => line.Text.Contains("read-heads", StringComparison.Ordinal));
        Assert.DoesNotContain(tenants.Log.Lines, line => line.Text.Contains("tenant-1", StringComparison.Ordinal));
        Assert.DoesNotContain($"{Key}:tenant-1", tenants.App.StorageRequests);

        await PurgeAsync(1);

        Task WaitForHealthAsync(HealthStatus status) =>
            Eventually.ReadAsync(() => Subscribers.HealthAsync(silo.ServiceProvider, Key), health => health.Status == status);

        async Task PurgeAsync(int tenant)
        {
            await tenants.Client.DeleteLedgerAsync(Tenant(tenant));
            await tenants.Client.PurgeLedgerAsync(Tenant(tenant));
            await Eventually.TrueAsync(() => tenants.App.FindStored<LedgerPosition>($"{Key}:{Tenant(tenant)}") is null
                && tenants.App.FindStored<PrefixWatchState>(Key)!.Behind is []);
        }
    }

    [Fact]
    public void Wrong_arguments_and_a_second_subscription_of_one_name_are_refused() =>
        Host.CreateEmptyApplicationBuilder(null).UseOrleans(silo =>
        {
            silo.AddSynodSubscriptions<IWatcher>("tenant-").AddSynodSubscription<IWatcher>("tenant-");

            Assert.Throws<InvalidOperationException>(() => silo.AddSynodSubscriptions<IWatcher>("tenant-"));
            Assert.Throws<ArgumentException>(() => silo.AddSynodSubscriptions<IWatcher>("tenant-*"));
            Assert.Throws<ArgumentException>(() => silo.AddSynodSubscriptions<WatcherGrain>("shop-"));
            Assert.Throws<ArgumentException>(() => silo.AddSynodSubscriptions<IWatcher>("shop-", new() { After = "a-cursor" }));
        });

    [Fact]
    public void A_grain_key_has_the_ledger_before_its_first_slash()
    {
        Assert.Equal("tenant-1/orders/7", SubscriberKey.Of(Tenant(1), "orders/7"));
        Assert.Equal((Tenant(1), "orders/7"), SubscriberKey.Parse("tenant-1/orders/7"));
        Assert.Throws<FormatException>(() => SubscriberKey.Parse("wallets:ada"));
        Assert.Throws<FormatException>(() => SubscriberKey.Parse("wallets:ada/1"));
        Assert.Throws<ArgumentException>(() => SubscriberKey.Of(default, "till"));
    }
}
