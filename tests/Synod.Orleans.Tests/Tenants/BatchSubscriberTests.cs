using Microsoft.Extensions.DependencyInjection;
using static Synod.Orleans.Tests.TenantCluster;

namespace Synod.Orleans.Tests;

/// <summary>Grains that take many events in one call.</summary>
[Trait("Tier", "Thorough")]
public sealed class BatchSubscriberTests
{
    private const string Ada = "tenant-1/wallets:ada";

    [Fact]
    public async Task A_grain_gets_its_events_of_a_page_in_one_call_and_only_from_the_subscription()
    {
        await using var tenants = await StartAsync();
        string[] ids = [.. Enumerable.Range(0, 1_500).Select(number => $"pay-{number}")];

        await tenants.Client.SubmitManyAsync(Tenant(1), [Pay("other", to: "wallets:bob"), .. ids.Select(id => Pay(id))]);
        await tenants.WaitForEventsAsync();

        Assert.Equal(ids, tenants.App.EventsOf(Ada).Select(happened => happened.Subject));
        Assert.Equal([999, 501], tenants.App.Batches.Where(batch => batch.Key == Ada).Select(batch => batch.Events.Count));
        var grain = tenants.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<IBatchWatcher>(Ada);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => grain.OnEventsAsync(tenants.App.EventsOf(Ada)));
    }

    [Fact]
    public async Task A_batch_that_fails_is_halved_until_the_event_at_fault_is_named_and_none_is_skipped()
    {
        await using var tenants = await StartAsync();
        string[] ids = [.. Enumerable.Range(0, 20).Select(number => $"pay-{number}")];
        tenants.App.BeforeBatch = (_, events) => events.Any(happened => happened.Subject == "pay-13")
            ? throw new InvalidOperationException("Out of order.")
            : Task.CompletedTask;

        await tenants.Client.SubmitManyAsync(Tenant(1), [.. ids.Select(id => Pay(id))]);

        await Eventually.TrueAsync(() => tenants.Log.Lines.Any(line => line.Text.Contains("(pay-13)", StringComparison.Ordinal)));
        Assert.Equal(ids[..13], tenants.App.EventsOf(Ada).Select(happened => happened.Subject));
        tenants.App.BeforeBatch = (_, _) => Task.CompletedTask;
        await Eventually.TrueAsync(() => tenants.App.EventsOf(Ada).Length >= ids.Length);
        Assert.Equal(ids, tenants.App.EventsOf(Ada).Select(happened => happened.Subject));
    }

    [Fact]
    public async Task A_grain_that_takes_batches_also_takes_the_single_events_of_an_older_deployment()
    {
        await using var tenants = await StartAsync(silo => silo.AddSynodSubscriptions<IGrowingWatcher>("tenant-", OfWallets));

        await tenants.SignUpAndPayAsync(1, "a", "b");
        await tenants.WaitForEventsAsync();

        Assert.Equal([["a"], ["b"]], tenants.App.Batches.Select(batch => batch.Events.Select(happened => happened.Subject).ToArray()));
    }

    private static async Task<TenantCluster> StartAsync(Action<ISiloBuilder>? subscribe = null)
    {
        var tenants = new TenantCluster
        {
            Subscribe = subscribe ?? (silo => silo.AddSynodSubscriptions<IBatchWatcher>("tenant-", OfWallets)),
        };
        await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1);
        return tenants;
    }
}
