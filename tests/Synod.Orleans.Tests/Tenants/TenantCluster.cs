using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Engine.Hosts;
using Synod.Gateway.Tests;
using Synod.Ledger;

namespace Synod.Orleans.Tests;

/// <summary>Silos of an application with a ledger for each tenant. A silo gets the settings that there are when it starts.</summary>
internal sealed class TenantCluster : IAsyncDisposable
{
    public const string Key = "tenant-*:IWatcher";

    public static readonly ChartRule[] FirstChart =
    [
        new("bank") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited },
        new("wallets:*") { Asset = Asset.Parse("EUR/2") },
    ];

    public static readonly SynodSubscriptionOptions OfWallets = new() { Query = new() { Prefix = "wallets:", Types = [EventType.Posted] } };

    private readonly InProcessTestCluster _cluster;

    /// <param name="sleepAfter">Null if ledgers do not sleep.</param>
    public TenantCluster(TimeSpan? sleepAfter = null)
    {
        var builder = new InProcessTestClusterBuilder(0).AddSynodLedger();
        builder.ConfigureSiloHost((_, host) => host.Logging.ClearProviders().AddProvider(Log));
        builder.ConfigureSilo((_, silo) =>
        {
            App.AddTo(silo).AddSynodLedger(ledger =>
            {
                ledger.SleepAfter = sleepAfter;
                ledger.DeletionGrace = TimeSpan.Zero;
            });
            silo.AddSynodClient(new SynodClientOptions { Retry = Patient.Retry with { MaxAttempts = int.MaxValue } });

            // The oldest ledger never sleeps.
            silo.Services.DeclareSynodLedger(new(LedgerName.Parse("oldest"))).DeclareSynodLedgers("tenant-", Declaration);
            Subscribe(silo);
        });
        _cluster = builder.Build();
    }

    public Subscribers App { get; } = new();

    public LogSink Log { get; } = new();

    public LedgerDeclaration Declaration { get; set; } = new() { Chart = FirstChart };

    public Action<ISiloBuilder> Subscribe { get; set; } = silo => silo.AddSynodSubscriptions<IWatcher>("tenant-", OfWallets);

    public InProcessTestCluster Cluster => _cluster;

    public InProcessSiloHandle[] Silos => [.. _cluster.GetActiveSilos()];

    public ISynodClient Client => ClientOf(Silos[0]);

    public static LedgerName Tenant(int number) => LedgerName.Parse($"tenant-{number}");

    public static ISynodClient ClientOf(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<ISynodClient>();

    public static SubmitTransaction Pay(string id, string to = "wallets:ada") =>
        new(TransactionId.Parse(id), new Transfer(AccountId.Parse("bank"), AccountId.Parse(to), new Amount(1)));

    public Task<InProcessSiloHandle> StartSiloAsync() => _cluster.StartAdditionalSiloAsync();

    public async Task SignUpAndPayAsync(int tenant, params string[] ids)
    {
        await Client.CreateLedgerAsync(Tenant(tenant));
        foreach (var id in ids)
        {
            await Client.SubmitAsync(Tenant(tenant), Pay(id));
        }
    }

    /// <summary>The subjects that the wallet of a tenant has got.</summary>
    public string[] SubjectsOf(int tenant) => App.SubjectsOf($"{Tenant(tenant)}/wallets:ada");

    public bool IsAsleep(int tenant) => Silos.All(silo =>
        silo.ServiceProvider.GetRequiredService<SiloShards>().ListRecent().Heads.All(head => head.Key.Ledger != Tenant(tenant)));

    public Task WaitForEventsAsync() => _cluster.WaitForSynodEventsAsync(Timeout.InfiniteTimeSpan);

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        Log.Dispose();
    }
}

/// <summary>The clock of a silo whose events are an hour old.</summary>
internal sealed class AnHourAgo : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(-1);
}
