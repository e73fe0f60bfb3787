using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Grains;
using static Synod.Orleans.Tests.TenantCluster;

namespace Synod.Orleans.Tests;

/// <summary>Operators see a subscription that has stopped or lags, and developers one that mixes the events of two ledgers.</summary>
public sealed class SubscriptionWarningTests
{
    private const string SharedKeysWarning = "use the same grain keys";

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_stopped_subscription_is_a_warning_on_every_silo_even_one_without_it_until_it_goes_on()
    {
        await using var tenants = new TenantCluster();
        tenants.Subscribe += silo => silo.AddSynodSubscription<IWatcher>(Tenant(1), OfWallets);
        await tenants.StartSiloAsync();
        tenants.Subscribe = _ => { };
        await tenants.StartSiloAsync();

        tenants.App.Poison = "odd";
        await tenants.SignUpAndPayAsync(1, "odd");

        string[] expected =
        [
            "The subscription 'tenant-1:IWatcher' has stopped. It fails on the silo",
            "The subscription 'tenant-*:IWatcher' has stopped. It fails for 'tenant-1' on the silo",
        ];
        foreach (var silo in tenants.Silos)
        {
            await Eventually.ReadAsync(() => ReadHealthAsync(silo, "ready"), HasBoth);
            Assert.True(HasBoth(await ReadHealthAsync(silo, "whole")));
            Assert.True(HasBoth(string.Concat((await ClientOf(silo).ReadStatusAsync()).Warnings)));
        }

        tenants.App.Poison = null;
        await Eventually.ReadAsync(
            () => tenants.Client.ReadStatusAsync(),
            status => !status.Warnings.Any(warning => warning.Contains("subscription", StringComparison.Ordinal)));

        bool HasBoth(string text) => expected.All(warning => text.Contains(warning, StringComparison.Ordinal));
    }

    [Fact]
    public void A_problem_that_should_pass_is_a_warning_only_after_a_minute_and_a_flood_is_counted()
    {
        var clock = new FakeTimeProvider();
        var warnings = new SubscriptionWarnings(clock);
        var waiting = new Dictionary<string, SubscriptionStatus> { ["shop:IInbox"] = new(Problem: "It waits.", IsPassing: true) };

        warnings.Update(waiting);
        clock.Advance(SubscriptionWarnings.PassingFor / 2);
        warnings.Update(waiting);
        Assert.Empty(warnings.Stopped);
        clock.Advance(SubscriptionWarnings.PassingFor / 2);
        warnings.Update(waiting);
        Assert.Equal(["The subscription 'shop:IInbox' has stopped. It waits."], warnings.Stopped);

        warnings.Update([]);
        warnings.Update(waiting);
        Assert.Empty(warnings.Stopped);

        warnings.Update(Enumerable.Range(0, 25).ToDictionary(number => $"{number}", _ => new SubscriptionStatus(Problem: "It fails.")));
        Assert.Equal((11, "Further subscriptions that have stopped: 15."), (warnings.Stopped.Count, warnings.Stopped[^1]));
    }

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData("subject", 1)]
    [InlineData("source", 0)]
    public async Task Subscriptions_by_name_with_keys_of_their_own_warn_once_if_two_ledgers_share_them(string keys, int warnings)
    {
        var options = OfWallets with { Keys = happened => [keys == "subject" ? happened.Subject : happened.Source] };
        await using var tenants = new TenantCluster
        {
            Subscribe = silo => silo.AddSynodSubscription<IWatcher>(Tenant(1), options).AddSynodSubscription<IWatcher>(Tenant(2), options),
        };
        await tenants.StartSiloAsync();
        Assert.Equal(0, CountWarnings());

        await tenants.SignUpAndPayAsync(1, "order");
        await tenants.SignUpAndPayAsync(2, "order");
        await tenants.WaitForEventsAsync();

        Assert.Equal(warnings, CountWarnings());
        Assert.Equal(2 - warnings, tenants.App.Calls.DistinctBy(call => call.Key).Count());

        int CountWarnings() => tenants.Log.Lines.Count(line => line.Text.Contains(SharedKeysWarning, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_silo_does_not_start_if_one_grain_would_get_the_events_of_two_ledgers_by_default()
    {
        await AssertRefusedAsync<IWatcher, IWatcher>();
        await AssertRefusedAsync<IBatchWatcher, IBatchAuditor>();

        // Other grains, other accounts, and the same ledger.
        await using var innocent = await TheirSilo.StartAsync(null, silo => new Subscribers().AddTo(silo).AddSynodClient()
            .AddSynodSubscription<IWatcher>("north", OfWallets)
            .AddSynodSubscription<IBatchWatcher>("south", OfWallets)
            .AddSynodSubscription<IWatcher>("south", new() { Query = new() { Prefix = "cards:" } })
            .AddSynodSubscription<IWatcher>("north", OfWallets with { Name = "second" }));

        static async Task AssertRefusedAsync<TNorth, TSouth>()
            where TNorth : ISynodSubscriber
            where TSouth : ISynodSubscriber
        {
            var refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => TheirSilo.StartAsync(
                null,
                silo => new Subscribers().AddTo(silo).AddSynodClient()
                    .AddSynodSubscription<TNorth>("north", OfWallets).AddSynodSubscription<TSouth>("south")));
            Assert.Contains($"'north:{typeof(TNorth).Name}' and 'south:{typeof(TSouth).Name}'", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData("tenant-*:IBatchWatcher")]
    [InlineData("tenant-1:IBatchWatcher")]
    public async Task A_lag_shows_in_the_list_the_status_the_log_and_a_metric_until_the_grain_has_caught_up(string name)
    {
        await using var tenants = new TenantCluster { Subscribe = silo => silo.Services.AddSingleton<TimeProvider>(new AnHourAgo()) };
        var earlier = await tenants.StartSiloAsync();
        await tenants.SignUpAndPayAsync(1, "old");
        await tenants.SignUpAndPayAsync(2, "old");
        await tenants.Cluster.StopSiloAsync(earlier);
        var slowGrain = new TaskCompletionSource();
        var slowCall = new TaskCompletionSource();
        tenants.App.BeforeBatch = (key, _) =>
        {
            // If the second tenant caught up before the first is known to be behind, there would be two lags, each with a line in the log.
            if (key.StartsWith("tenant-2", StringComparison.Ordinal))
            {
                return slowCall.Task;
            }

            slowCall.TrySetResult();
            return slowGrain.Task;
        };
        tenants.Subscribe = silo => _ = name.Contains('*', StringComparison.Ordinal)
            ? silo.AddSynodSubscriptions<IBatchWatcher>("tenant-", OfWallets)
            : silo.AddSynodSubscription<IBatchWatcher>("tenant-1", OfWallets);
        await tenants.StartSiloAsync();

        // The second tenant is behind too, until its one call is made.
        var late = await Eventually.ReadAsync(
            ListAsync, one => one is { LagSeconds: >= 3_600, LedgersBehind: 1, Ledgers: [var only] } && only.Ledger == Tenant(1));
        Assert.Equal((name, "behind", null), (late.Name, late.Status, late.Problem));
        Assert.Equal([new(Tenant(1), "behind", late.LagSeconds)], late.Ledgers);
        await Eventually.ReadAsync(ReadWarningsAsync, text => text.Contains("behind the ledger 'tenant-1'", StringComparison.Ordinal));
        await Eventually.TrueAsync(() => ReadLagMetric(name) >= 3_600);
        Assert.Single(tenants.Log.Lines, line => line.Text.Contains("seconds behind the ledger", StringComparison.Ordinal));

        slowGrain.SetResult();

        await Eventually.ReadAsync(ListAsync, one => one is { Status: "current", LagSeconds: 0, Ledgers: [] });
        await Eventually.ReadAsync(ReadWarningsAsync, text => !text.Contains("subscription", StringComparison.Ordinal));
        await Eventually.TrueAsync(() => ReadLagMetric(name) == 0);

        async Task<SubscriptionDetails> ListAsync() => Assert.Single(await ((SynodClient)tenants.Client).ListSubscriptionsAsync(default));

        async Task<string> ReadWarningsAsync() => string.Concat((await tenants.Client.ReadStatusAsync()).Warnings);
    }

    [Fact]
    public void A_status_has_the_worst_ledgers_of_each_state_and_counts_the_others()
    {
        var behind = Enumerable.Range(0, 300)
            .Select(lag => new LedgerDelivery(Tenant(lag), DeliveryState.Behind, TimeSpan.FromSeconds(lag)));
        var lost = new LedgerDelivery(Tenant(999), DeliveryState.HistoryLost, TimeSpan.Zero);

        var status = new SubscriptionStatus().With([.. behind, lost]);

        Assert.Equal((296, 101, lost), (status.LedgersBehind, status.Ledgers.Length, status.Ledgers[0]));
        Assert.Equal((DeliveryState.HistoryLost, 299, Tenant(299)), (status.State, status.Lag.TotalSeconds, status.Late?.Ledger));
    }

    private static double? ReadLagMetric(string subscription)
    {
        double? lag = null;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "synod.subscription.lag")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) => lag = subscription.Equals(tags[0].Value) ? value : lag);
        listener.Start();
        listener.RecordObservableInstruments();
        return lag;
    }

    private static async Task<string> ReadHealthAsync(InProcessSiloHandle silo, string route)
    {
        var call = new ApiCall("GET", $"/health/{route}", Authorization: null, "application/json", ContentType: null, []);
        var reply = await silo.ServiceProvider.GetRequiredService<GatewayPipeline>().SendAsync(call, new(IsTrusted: true), default);
        return reply.Status == 200 ? Encoding.UTF8.GetString(reply.Body).Replace("\\u0027", "'", StringComparison.Ordinal) : "";
    }
}
