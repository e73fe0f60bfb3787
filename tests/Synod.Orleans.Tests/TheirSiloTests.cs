using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.GrainDirectory;
using Orleans.Runtime.Hosting;
using Synod.Engine.Hosts;
using Synod.Gateway;
using Synod.Gateway.Tests;
using Synod.Grains;
using Synod.Runtime;
using GatewayOptions = Synod.Gateway.GatewayOptions;

namespace Synod.Orleans.Tests;

/// <summary>Adding the ledger to a team's silo leaves the silo's own behaviour unchanged.</summary>
public sealed class TheirSiloTests : IDisposable
{
    private readonly Scratch _scratch = new();

    [Fact]
    public async Task Their_grains_may_have_the_names_of_ours()
    {
        await using var silo = await TheirSilo.WithLedgerAsync(_scratch.Data);
        await Bank.OpenAsync(silo.Grains);

        foreach (var name in new[] { "Ledger", "Directory", "Shard", "Slot", "Standby", "Silo" })
        {
            var theirs = silo.Grains.GetGrain<INamesake>(GrainId.Create(name.ToLowerInvariant(), "bank/0"));
            Assert.Equal(name + "Grain", await theirs.ClassAsync());
        }

        Assert.Equal(Bank.Name, Assert.Single(await silo.Ledgers.ListLedgersAsync(default)).Name);
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task The_last_silo_stops_without_errors_though_its_background_work_calls_a_shard()
    {
        using var log = new LogSink();
        await using (var silo = await TheirSilo.StartAsync(null, builder => builder
            .AddSynodLedger(options => options.Data = _scratch.Data).AddSynodClient().ConfigureLogging(logs => logs.AddProvider(log))
            .Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, LateCaller>()))
        {
            await Bank.OpenAsync(silo.Grains);
        }

        Assert.Equal([], log.Lines.Where(line => line.Level >= LogLevel.Error).Select(line => line.Text));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Grains_in_their_directory_are_where_it_says_and_their_places_are_cached()
    {
        var directory = new TheirDirectory();
        await using var first = await TheirSilo.WithLedgerAsync(_scratch.Data, null, AddDirectory);
        await using var second = await TheirSilo.WithLedgerAsync(_scratch.Data, first, AddDirectory);
        string[] keys = [.. Enumerable.Range(0, 20).Select(number => $"bank/{number}")];

        await AssertOnFirstAsync(first);
        await AssertOnFirstAsync(second);
        var lookups = directory.Lookups;
        await AssertOnFirstAsync(second);
        Assert.Equal(lookups, directory.Lookups);

        void AddDirectory(ISiloBuilder silo) => silo.AddGrainDirectory(TheirDirectory.Name, (_, _) => directory);

        async Task AssertOnFirstAsync(TheirSilo caller) => Assert.All(
            await Task.WhenAll(keys.Select(key => caller.Grains.GetGrain<IListedGrain>(key).SiloAsync())),
            place => Assert.Equal(first.Details.SiloAddress, place));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Their_cache_of_places_gets_their_grains_and_none_of_ours()
    {
        var cache = new TheirCache();
        await using var silo = await TheirSilo.WithLedgerAsync(_scratch.Data, null, own => own
            .AddGrainDirectory(TheirDirectory.Name, (_, _) => new TheirDirectory())
            .Services.AddSingleton<IGrainDirectoryCache>(cache));

        await Bank.OpenAsync(silo.Grains);
        await silo.Grains.GetGrain<IListedGrain>("one").SiloAsync();

        Assert.Equal(["listed"], cache.Asked.Distinct());
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Calls_to_their_grains_carry_no_secret()
    {
        await using var silo = await TheirSilo.WithLedgerAsync(_scratch.Data);
        await Bank.OpenAsync(silo.Grains);
        var till = silo.Grains.GetGrain<ITillGrain>("one");
        RequestContext.Set("tenant", "theirs");

        Assert.Equal(["tenant"], await till.ContextAsync());
        Assert.Equal(["tenant"], await till.PayAndCallAsync("t-1"));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Name_probes_and_collection_of_the_silo_stay_as_they_were()
    {
        await using var plain = await TheirSilo.StartAsync(null, Name);
        await using var silo = await TheirSilo.WithLedgerAsync(_scratch.Data, null, Name);

        Assert.Equal("theirs", silo.Details.Name);
        AssertSame<ClusterOptions>();
        AssertSame<ClusterMembershipOptions>();
        AssertSame<GrainCollectionOptions>();
        AssertSame<GrainDirectoryOptions>();

        static void Name(ISiloBuilder own) => own.Configure<SiloOptions>(options => options.SiloName = "theirs");

        void AssertSame<T>()
            where T : class => Assert.Equivalent(OptionsOf<T>(plain), OptionsOf<T>(silo), strict: true);

        static T OptionsOf<T>(TheirSilo own)
            where T : class => own.Services.GetRequiredService<IOptions<T>>().Value;
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Their_grains_need_no_key_and_a_client_app_needs_one_only_for_the_ledger()
    {
        await using var silo = await TheirSilo.WithLedgerAsync(_scratch.Data);
        await Bank.OpenAsync(silo.Grains);
        using var app = await silo.ConnectAsync();
        var outside = app.Services.GetRequiredService<IGrainFactory>();
        Assert.Equal(0, await Bank.TillAsync(outside));

        var created = await CliRun.Of(["key", "create", "ops", "--may", "administer", "--data", _scratch.Data]);
        while (await Record.ExceptionAsync(() => Bank.TillAsync(outside)) is not UnauthorizedAccessException)
        {
            // The silo reads the keys once a second.
        }

        await outside.GetGrain<ITillGrain>("one").PayAsync("t-1");
        Assert.NotEmpty(await outside.GetGrain<IManagementGrain>(0).GetHosts());
        Assert.Equal(1, await Bank.TillAsync(silo.Grains));

        RequestContext.Set(SynodKey.ContextName, created.Out.Split().First(word => word.StartsWith("synod_", StringComparison.Ordinal)));
        Assert.Equal(1, await Bank.TillAsync(outside));
        await app.StopAsync();
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_startup_task_of_each_silo_may_call_the_ledger()
    {
        await using var first = await TheirSilo.WithLedgerAsync(_scratch.Data, null, OpenAtStart);
        await using var second = await TheirSilo.WithLedgerAsync(_scratch.Data, first, OpenAtStart);

        Assert.Equal(0, await Bank.TillAsync(second.Grains));

        static void OpenAtStart(ISiloBuilder silo) =>
            silo.AddStartupTask((services, _) => Bank.OpenAsync(services.GetRequiredService<IGrainFactory>(), shards: 4));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_silo_that_adds_the_gateway_sends_webhooks()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await using var silo = await TheirSilo.WithLedgerAsync(
            _scratch.Data, null, own => own.Services.AddSynodGateway(new GatewayOptions { IsGuest = true, AllowsPrivateWebhooks = true }));
        await Bank.OpenAsync(silo.Grains);
        var webhook = new Webhook("shop", receiver.Url, new EventFilter("", EventKinds.All), HasReceipts: false);
        await Bank.Of(silo.Grains).CreateWebhookAsync(webhook, default);

        await Bank.SubmitAsync(silo.Grains, Bank.Pay("order-17"));

        Assert.Contains("order-17", (await receiver.NextAsync()).Json.GetRawText(), StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();

    /// <summary>Calls a shard when the silo is no longer active, and its background work still runs. It waits for a few attempts.</summary>
    private sealed class LateCaller(IServiceProvider services) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle observer) =>
            observer.Subscribe(nameof(LateCaller), ServiceLifecycleStage.ApplicationServices + 2, _ => Task.CompletedTask, async _ =>
            {
                using var patience = new CancellationTokenSource(TimeSpan.FromMilliseconds(300));
                await ((Task)services.GetRequiredService<ILedgerService>().ListLedgersAsync(patience.Token).AsTask())
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            });
    }
}
