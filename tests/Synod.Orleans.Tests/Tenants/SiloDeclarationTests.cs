using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Orleans.Tests.TenantCluster;

namespace Synod.Orleans.Tests;

/// <summary>Declarations in an application's own silo and in its client apps.</summary>
[Trait("Tier", "Thorough")]
public sealed class SiloDeclarationTests
{
    private static readonly LedgerDeclaration Declared = new() { Chart = FirstChart, TimeZone = "Europe/Berlin" };

    [Fact]
    public async Task A_route_sets_the_chart_for_a_user_who_may_only_write_and_for_nobody_who_is_refused()
    {
        const string Payment = "POST /v1/ledgers/tenant-1/transactions "
            + """{"id":"a","transfers":[{"debit":"bank","credit":"wallets:ada","amount":"1"}]}""";
        using var scratch = new Scratch();
        await using var host = await LoginHost.StartAsync(scratch.Data, addLogin: services => services
            .DeclareSynodLedgers("tenant-", Declared).AddAuthentication(LoginHost.Cookies).AddCookie());
        var client = host.Services.GetRequiredService<ISynodClient>();
        var owner = await host.CookieAsync("ann", "tenant-1/write");

        var created = await host.SendAsync("PUT /v1/ledgers/tenant-1", await host.CookieAsync("ops", "administer"));
        Assert.Equal("UTC", created.Json["timeZone"]!.ToString());
        Assert.Equal(401, (await host.SendAsync(Payment)).Status);
        Assert.Equal(403, (await host.SendAsync(Payment, await host.CookieAsync("bob", "tenant-2/write"))).Status);
        Assert.Equal(403, (await host.SendAsync(Payment, owner, "Origin: https://other.example")).Status);
        Assert.Equal(0, (await client.ReadChartAsync(Tenant(1))).Revision);

        Assert.Equal(201, (await host.SendAsync(Payment, owner)).Status);
        Assert.Equal(1, (await client.ReadChartAsync(Tenant(1))).Revision);
        Assert.Equal("Europe/Berlin", (await client.CreateLedgerAsync(Tenant(2))).Value.TimeZone);
        Assert.Equal(1, (await client.ReadChartAsync(Tenant(2))).Revision);
    }

    [Fact]
    public async Task A_client_app_creates_tenants_as_declared_and_its_first_call_waits_for_the_declarations()
    {
        var shop = Declared with { Name = LedgerName.Parse("shop") };
        var builder = new InProcessTestClusterBuilder(1);
        builder.ConfigureClientHost(host => host.Services.DeclareSynodLedgers("tenant-", Declared).DeclareSynodLedger(shop));
        builder.ConfigureClient(app => app.Services.AddHostedService(services => new Payer(services, shop.Name)));
        await using var cluster = builder.AddSynodLedger().Build();
        await cluster.DeployAsync();
        var client = cluster.Client.ServiceProvider.GetRequiredService<ISynodClient>();

        Assert.Equal(1, (await client.ReadAccountAsync(shop.Name, AccountId.Parse("wallets:ada"))).Balance);
        Assert.Equal("Europe/Berlin", (await client.CreateLedgerAsync(Tenant(1))).Value.TimeZone);
        await ClientOf(cluster.Silos[0]).CreateLedgerAsync(Tenant(2));
        Assert.True((await client.SubmitAsync(Tenant(2), Pay("a"))).IsNew);
    }

    [Fact]
    public async Task The_ledgers_grain_writes_under_the_declared_chart_and_refuses_an_edit()
    {
        await using var tenants = new TenantCluster();
        var grains = (await tenants.StartSiloAsync()).ServiceProvider.GetRequiredService<IGrainFactory>();
        var paying = grains.GetGrain<ILedgerGrain>("tenant-1");
        var edited = grains.GetGrain<ILedgerGrain>("tenant-2");
        await paying.CreateAsync(1, default);
        await edited.CreateAsync(1, default);

        Assert.IsType<CommandResult.Done>(Assert.Single(await paying.SubmitAsync([Pay("a")], default)));
        await Assert.ThrowsAsync<RefusedException>(() => edited.SetChartAsync([], null, default));

        await tenants.StartSiloAsync();
        Assert.NotNull((await ClientOf(tenants.Silos[1]).ReadChartAsync(Tenant(1))).Declaration);
        Assert.NotNull((await ClientOf(tenants.Silos[0]).ReadChartAsync(Tenant(2))).Declaration);
    }

    [Fact]
    public async Task In_a_build_the_silo_does_not_start_and_opens_no_store()
    {
        using var scratch = new Scratch();
        await using var app = BuildInTool(scratch["data"], _ => { });

        await app.StartAsync();

        Assert.False(Directory.Exists(scratch["data"]));
        await app.StopAsync();
    }

    [Fact]
    public async Task In_a_build_a_hosted_service_that_needs_Orleans_fails_with_advice()
    {
        using var scratch = new Scratch();
        await using var app = BuildInTool(scratch["data"], services => services.AddHostedService<GrainCaller>());

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => app.StartAsync());

        Assert.Contains("The build tool GetDocument.Insider runs this application", refused.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(scratch["data"]));
    }

    private static WebApplication BuildInTool(string data, Action<IServiceCollection> add)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(BuildTool.Named("GetDocument.Insider")!);
        builder.UseOrleans(silo => silo.UseLocalhostClustering(FreePort(), FreePort()).AddMemoryGrainStorageAsDefault()
            .AddSynodLedger(ledger => ledger.Data = data).AddSynodClient().AddSynodSubscriptions<IWatcher>("tenant-"));
        add(builder.Services.DeclareSynodLedger(Declared with { Name = LedgerName.Parse("shop") }));
        var app = builder.Build();
        app.MapSynodGateway();
        return app;

        static int FreePort() => int.Parse(Ports.Free(), CultureInfo.InvariantCulture);
    }

    private sealed class Payer(IServiceProvider services, LedgerName ledger) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) =>
            services.GetRequiredService<ISynodClient>().SubmitAsync(ledger, Pay("early"), cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class GrainCaller(IGrainFactory grains) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Bank.TillAsync(grains);
    }
}
