using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Embedded;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans.Tests;

/// <summary>Events reach an application's grains once for the cluster.</summary>
public sealed class SubscriptionTests
{
    private const int Wallets = 50;
    private const int Payments = 1_000;
    private const int Batch = 250;

    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private static readonly SynodSubscriptionOptions OfWallets =
        new() { Query = new() { Prefix = "wallets:", Types = [EventType.Posted] } };

    private readonly Subscribers _app = new();

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_event_comes_once_without_faults_and_none_has_the_secret_of_the_silos(bool sleeps)
    {
        await using var cluster = await StartAsync(3, sleeps);
        await OpenAsync(cluster);

        for (var first = 0; first < Payments; first += Batch)
        {
            await PayAndWaitAsync(cluster, first, sleeps);
        }

        Assert.All(Enumerable.Range(0, Wallets), wallet => Assert.Equal(PaymentsTo(wallet), _app.SubjectsOf($"wallets:{wallet}")));
        Assert.Equal(Payments, _app.Calls.Count);
        Assert.All(_app.Calls, call => Assert.Empty(call.Context));
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task First_arrivals_are_whole_and_in_order_though_the_delivering_silo_is_killed_twice(bool sleeps)
    {
        await using var cluster = await StartAsync(3, sleeps);
        await OpenAsync(cluster);
        await PayAndWaitAsync(cluster, 0, sleeps);
        await cluster.KillSiloAsync(FindSender());
        await PayAndWaitAsync(cluster, Batch, sleeps);

        // The sender's 101st call hangs. The batch is one block, and so one page.
        var (calls, never) = (0, new TaskCompletionSource().Task);
        _app.BeforeCall = () => Interlocked.Increment(ref calls) == 101 ? never : Task.CompletedTask;
        await PayAsync(cluster, 2 * Batch, Batch);
        await Eventually.TrueAsync(() => calls > 100 && CountArrived() > 2 * Batch);
        Assert.True(CountArrived() < 3 * Batch);
        await cluster.KillSiloAsync(FindSender());
        await PayAndWaitAsync(cluster, 3 * Batch, sleeps);

        Assert.All(
            Enumerable.Range(0, Wallets), wallet => Assert.Equal(PaymentsTo(wallet), _app.SubjectsOf($"wallets:{wallet}").Distinct()));
        Assert.True(_app.Calls.Count > Payments, "The interrupted page has come again.");
        Assert.Single(_app.Calls, call => call.Subject == $"pay-{(2 * Batch) - 1}");

        InProcessSiloHandle FindSender() => cluster.Silos.Single(silo => silo.SiloAddress.Equals(_app.Sender));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_missing_ledger_a_failing_grain_and_a_failing_storage_show_in_the_health_and_lose_nothing()
    {
        await using var cluster = await StartAsync(1, sleeps: false);
        await WaitForHealthAsync(HealthStatus.Degraded, "It waits for the ledger");
        await OpenAsync(cluster);
        await WaitForHealthAsync(HealthStatus.Healthy, "");

        _app.Poison = "pay-7";
        await PayAsync(cluster, 0, 2 * Wallets);
        await WaitForHealthAsync(HealthStatus.Unhealthy, "The grain 'wallets:7' fails at the event");
        var shown = await cluster.Client.GetGrain<ISubscriptionGrain>("shop:IWatcher").WakeAsync(hasGrown: false);
        Assert.DoesNotMatch("wallets:7|pay-7", Assert.IsType<string>(shown.Problem));
        Assert.Empty(_app.SubjectsOf("wallets:7"));
        Assert.Equal((2 * Wallets) - 2, _app.Calls.Count);

        (_app.IsStorageDown, _app.Poison) = (true, null);
        await WaitForHealthAsync(HealthStatus.Unhealthy, "The position cannot be saved");
        _app.IsStorageDown = false;
        await WaitForHealthAsync(HealthStatus.Healthy, "");
        Assert.Equal(["pay-7", "pay-57"], _app.SubjectsOf("wallets:7"));
        Assert.Equal(2 * Wallets, _app.Calls.Count);

        Task<HealthReportEntry> WaitForHealthAsync(HealthStatus status, string text) => Eventually.ReadAsync(
            () => Subscribers.HealthAsync(cluster.Silos[0].ServiceProvider, "shop:IWatcher"),
            health => health.Status == status && (health.Description ?? "").StartsWith(text, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_subscription_from_now_on_keeps_its_start_and_may_choose_its_keys()
    {
        var options = OfWallets with { After = SynodClient.Now, Keys = happened => [happened.Subject, happened.Subject] };
        var subscribes = false;
        var builder = new InProcessTestClusterBuilder(1).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => _app.AddTo(subscribes ? silo.AddSynodSubscription<IWatcher>(Shop, options) : silo));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await OpenAsync(cluster);
        await PayAsync(cluster, 0, 1);

        subscribes = true;
        var first = await cluster.StartAdditionalSiloAsync();
        await Eventually.TrueAsync(() => _app.HasPosition);
        await cluster.KillSiloAsync(first);
        await PayAsync(cluster, 1, 1);
        await cluster.StartAdditionalSiloAsync();

        await Eventually.TrueAsync(() => !_app.Calls.IsEmpty);
        Assert.Equal([("pay-1", "pay-1")], _app.Calls.Select(call => (call.Key, call.Subject)));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_silo_without_the_ledger_subscribes_with_a_key_for_one_account()
    {
        using var scratch = new Scratch();
        var (posted, shared) = (new SynodSubscriptionOptions { Query = new() { Prefix = "till", Types = [EventType.Posted] } }, "shared");
        await using var ledger =
            await TheirSilo.WithLedgerAsync(scratch.Data, null, silo => Subscribe(silo.AddSynodLedger().AddSynodClient()));
        await Bank.OpenAsync(ledger.Grains);
        var created = await CliRun.Of(["key", "create", "till", "--may", "bank/read:till*", "--data", scratch.Data]);
        var key = created.Out.Split().First(word => word.StartsWith("synod_", StringComparison.Ordinal));
        await Eventually.TrueAsync(() => ledger.Services.GetRequiredService<ClusterPorts>().Access!.Keys is not null);
        await Bank.SubmitAsync(ledger.Grains, Bank.Pay("t-1"));
        await Eventually.TrueAsync(() => _app.SubjectsOf(shared) is ["t-1"]);

        await using var other = await TheirSilo.StartAsync(
            ledger, silo => Subscribe(silo.AddSynodClient(new() { ApiKey = key })).AddSynodSubscription<IWatcher>(Bank.Name, posted));

        await Eventually.TrueAsync(() => _app.SubjectsOf("till") is ["t-1"]);
        Assert.Null((await other.Grains.GetGrain<ISubscriptionGrain>("bank:shared").WakeAsync(hasGrown: false)).Problem);
        Assert.All(_app.Calls, call => Assert.Empty(call.Context));

        ISiloBuilder Subscribe(ISiloBuilder silo) =>
            _app.AddTo(silo).AddSynodSubscription<IWatcher>(Bank.Name, posted with { Name = shared, Keys = _ => [shared] });
    }

    [Fact]
    public async Task A_silo_without_the_storage_or_the_client_does_not_start()
    {
        await AssertRefusedAsync("'Default'", silo => silo.AddSynodClient().AddSynodSubscription<IWatcher>("shop"));
        await AssertRefusedAsync(
            "'other'", silo => _app.AddTo(silo).AddSynodClient().AddSynodSubscription<IWatcher>("shop", new() { StorageName = "other" }));
        await AssertRefusedAsync("AddSynodClient", silo => _app.AddTo(silo).AddSynodSubscription<IWatcher>("shop"));

        // The client of an embedded ledger would read another store. The check does not call it, so it needs no ledgers.
        await AssertRefusedAsync("AddSynodClient", silo => _app.AddTo(silo).AddSynodClient().AddSynodSubscription<IWatcher>("shop")
            .Services.AddSingleton<ISynodClient>(EmbeddedClient.Create(host: null!, new(), new())));

        static async Task AssertRefusedAsync(string text, Action<ISiloBuilder> configure) => Assert.Contains(
            text, (await Assert.ThrowsAsync<OrleansConfigurationException>(() => TheirSilo.StartAsync(null, configure))).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Wrong_arguments_and_a_second_subscription_of_one_name_are_refused() =>
        Host.CreateEmptyApplicationBuilder(null).UseOrleans(silo =>
        {
            silo.AddSynodSubscription<IWatcher>("shop").AddSynodSubscription<IWatcher>("shop", new() { Name = "second" });

            Assert.Throws<InvalidOperationException>(() => silo.AddSynodSubscription<IWatcher>("shop", OfWallets));
            Assert.Throws<FormatException>(() => silo.AddSynodSubscription<IWatcher>("My Shop"));
            Assert.Throws<ArgumentException>(() => silo.AddSynodSubscription<IWatcher>(default(LedgerName)));
            Assert.Throws<ArgumentException>(() => silo.AddSynodSubscription<WatcherGrain>("shop"));
            Assert.All(
                [OfWallets with { After = "" }, OfWallets with { Name = " " }, OfWallets with { Query = null! }],
                options => Assert.Throws<ArgumentException>(() => silo.AddSynodSubscription<IWatcher>("bank", options)));
        });

    private static IEnumerable<string> PaymentsTo(int wallet) =>
        Enumerable.Range(0, Payments / Wallets).Select(round => $"pay-{(round * Wallets) + wallet}");

    private static IEnumerable<IServiceProvider> SilosOf(InProcessTestCluster cluster) =>
        cluster.Silos.Where(silo => silo.IsActive).Select(silo => silo.ServiceProvider);

    [Fact]
    public async Task The_warning_of_a_limit_reaches_the_grain_of_its_account()
    {
        var warnings = new SynodSubscriptionOptions { Query = new() { Prefix = "wallets:", Types = [EventType.LimitWarning] } };
        var builder = new InProcessTestClusterBuilder(1).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => _app.AddTo(silo, restsAtOnce: false).AddSynodSubscription<IWatcher>(Shop, warnings));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var client = SilosOf(cluster).First().GetRequiredService<ISynodClient>();
        var limit = new DebitLimit(LimitPeriod.Month, new Amount(100)) { WarnAtPercent = 80 };
        var rule = new ChartRule("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited, DebitLimits = [limit] };
        await client.CreateLedgerAsync(Shop);
        await client.SetChartAsync(Shop, [rule]);

        var rent = new Transfer(AccountId.Parse("wallets:ada"), AccountId.Parse("sales"), new Amount(90));
        await client.SubmitAsync(Shop, new SubmitTransaction(TransactionId.Parse("rent"), rent));

        await Eventually.TrueAsync(() => !_app.Calls.IsEmpty);
        Assert.Equal(["wallets:ada"], _app.SubjectsOf("wallets:ada"));
    }

    private static async Task OpenAsync(InProcessTestCluster cluster)
    {
        // The oldest ledger never sleeps.
        var client = SilosOf(cluster).First().GetRequiredService<ISynodClient>();
        await client.CreateLedgerAsync(LedgerName.Parse("oldest"));
        await client.CreateLedgerAsync(Shop);
        await client.SetChartAsync(Shop, [new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited }]);
    }

    private static async Task PayAsync(InProcessTestCluster cluster, int first, int count) =>
        await SilosOf(cluster).First().GetRequiredService<ISynodClient>().SubmitManyAsync(Shop,
        [
            .. Enumerable.Range(first, count).Select(number => new SubmitTransaction(
                TransactionId.Parse($"pay-{number}"),
                new Transfer(AccountId.Parse("bank"), AccountId.Parse($"wallets:{number % Wallets}"), new Amount(1)))),
        ]);

    private async Task PayAndWaitAsync(InProcessTestCluster cluster, int first, bool sleeps)
    {
        await PayAsync(cluster, first, Batch);
        await Eventually.TrueAsync(() => CountArrived() == first + Batch);
        await Eventually.TrueAsync(() => !sleeps || SilosOf(cluster).All(silo =>
            silo.GetRequiredService<Subscription>().Status.IsResting
            && silo.GetRequiredService<Engine.Hosts.SiloShards>().FindLed(new ShardKey(Shop, 0)) is null));
    }

    private int CountArrived() => _app.Calls.DistinctBy(call => call.Subject).Count();

    private async Task<InProcessTestCluster> StartAsync(short silos, bool sleeps)
    {
        var builder = new InProcessTestClusterBuilder(silos).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => _app.AddTo(silo, restsAtOnce: sleeps).AddSynodSubscription<IWatcher>(Shop, OfWallets)
            .AddSynodLedger(ledger => ledger.SleepAfter = sleeps ? TimeSpan.FromMilliseconds(20) : null));
        var cluster = builder.Build();
        await cluster.DeployAsync();
        return cluster;
    }
}
