using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Synod.Client;
using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>The callers of grains in an application's own silo.</summary>
[Trait("Tier", "Thorough")]
public sealed class OwnSiloCallerTests : IDisposable
{
    private const string Unknown = "user '' may ";

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Without_the_check_grains_are_open_but_see_no_key_and_get_no_made_up_event()
    {
        await using var first = await TheirSilo.WithLedgerAsync(_scratch.Data, null, silo => silo.AddSynodClient());
        await using var second = await TheirSilo.StartAsync(first, silo => silo.AddSynodClient());
        using var app = await first.ConnectAsync();
        RequestContext.Set(SynodKey.ContextName, "synod_secret");

        // Some of these are on the silo without the ledger.
        for (var i = 0; i < 10; i++)
        {
            var clerk = app.Services.GetRequiredService<IGrainFactory>().GetGrain<IClerk>($"clerk-{i}");
            Assert.Empty(await clerk.ReadContextsAsync());
            await Assert.ThrowsAsync<UnauthorizedAccessException>(() => clerk.OnEventAsync(null!));
        }

        await app.StopAsync();
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("listening on all addresses", true)]
    [InlineData("loopback", false)]
    [InlineData("no gateway", false)]
    [InlineData("development", false)]
    [InlineData("no grains", false)]
    [InlineData("check", false)]
    [InlineData("no check", false)]
    public async Task A_silo_whose_gateway_other_machines_reach_must_decide_who_may_call(string choice, bool isRefused)
    {
        var environment = choice == "development" ? Environments.Development : Environments.Production;
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = environment });
        builder.Services.ShrinkDirectoryCaches();
        builder.UseOrleans(silo =>
        {
            silo.UseLocalhostClustering().AddSynodLedger(ledger => ledger.Data = _scratch.Data).Configure<EndpointOptions>(endpoints =>
            {
                var isLoopback = choice is "loopback" or "listening on all addresses";
                endpoints.AdvertisedIPAddress = isLoopback ? IPAddress.Loopback : IPAddress.Parse("203.0.113.7");
                endpoints.GatewayListeningEndpoint = choice == "listening on all addresses" ? new(IPAddress.Any, 30_000) : null;
                endpoints.GatewayPort = choice == "no gateway" ? 0 : 30_000;
            });
            _ = choice switch
            {
                "no grains" => silo.Configure<GrainTypeOptions>(types => types.Classes.RemoveWhere(GrainClasses.IsForeign)),
                "check" => silo.CheckSynodCallers(),
                "no check" => silo.Configure<SynodHostOptions>(host => host.RequireApiKeyForGrains = false),
                _ => silo,
            };
        });

        // The silo is never started, so it opens no port.
        await using var host = (IAsyncDisposable)builder.Build();
        var requirement = ((IHost)host).Services.GetServices<IConfigurationValidator>().OfType<CallerDecisionRequirement>().Single();
        var refusal = Record.Exception(requirement.ValidateConfiguration);

        Assert.Equal(isRefused ? typeof(OrleansConfigurationException) : null, refusal?.GetType());
    }

    [Fact]
    public async Task The_check_needs_the_ledger()
    {
        var refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(
            () => TheirSilo.StartAsync(null, silo => silo.CheckSynodCallers()));

        Assert.Contains("Call AddSynodLedger", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_signed_in_user_is_the_caller_behind_the_applications_route()
    {
        await using var host = await LoginHost.StartAsync(_scratch.Data, map: MapRoutes, configure: silo => silo.CheckSynodCallers());
        await Bank.OpenAsync(host.Services.GetRequiredService<IGrainFactory>());
        var ada = await host.CookieAsync("ada", "bank/read");

        Assert.Equal("user 'ada' may bank/read", (await host.SendAsync("GET /caller", ada)).Text);
        Assert.Equal("user 'bob' may ", (await host.SendAsync("GET /caller", await host.CookieAsync("bob"))).Text);
        Assert.Equal(Unknown, (await host.SendAsync("GET /caller")).Text);
        Assert.Equal("nobody", (await host.SendAsync("GET /callback")).Text);
        Assert.Equal(Unknown, (await host.SendAsync("GET /caller", await host.CookieAsync("stranger", "administer"))).Text);

        // The route admits this user, but the fallback policy does not.
        Assert.Equal(Unknown, (await host.SendAsync("GET /caller", await host.CookieAsync("blocked", "administer"))).Text);

        // Only this route names the scheme of tokens.
        Assert.Equal(Unknown, (await host.SendAsync("GET /by-token", await host.TokenAsync("eve", "administer"))).Text);

        Assert.Equal(200, (await host.SendAsync("GET /pay", ada)).Status);
        var found = await host.SendAsync("GET /v1/ledgers/bank/transactions?author=ada", ada);
        Assert.Equal(["t-1", "t-2"], found.Json["transactions"]!.AsArray().Select(one => (string)one!["id"]!).Order());

        static void MapRoutes(WebApplication app)
        {
            app.MapGet("/caller", (IGrainFactory grains) => grains.GetGrain<IClerk>("front").AskAsync("back")).AllowAnonymous();
            app.MapGet("/callback", (IGrainFactory grains) => grains.GetGrain<IClerk>("front").DescribeCallerAsync())
                .AllowAnonymous()
                .CallGrainsAsApplication();
            app.MapGet("/by-token", (IGrainFactory grains) => grains.GetGrain<IClerk>("front").DescribeCallerAsync())
                .RequireAuthorization(users => users.AddAuthenticationSchemes(LoginHost.Tokens).RequireAuthenticatedUser());
            app.MapGet("/pay", (IGrainFactory grains) => grains.GetGrain<IClerk>("bank/till").PayAsync("t-1", "t-2"));
            app.MapSynodGateway(LoginHost.CallerOf);
        }
    }

    [Fact]
    public async Task The_caller_is_the_author_even_if_the_silos_client_has_a_key()
    {
        const string OwnKey = "synod_own";
        await using var silo = await TheirSilo.StartAsync(null, own => own
            .AddSynodLedger(ledger => ledger.Data = _scratch.Data).AddSynodClient(new() { ApiKey = OwnKey }).CheckSynodCallers());
        await Bank.OpenAsync(silo.Grains);
        var access = silo.Services.GetRequiredService<ClusterPorts>().Access!;
        await access.EnsureFirstAsync(Engine.Access.AccessKey.HashOf(OwnKey), default);
        var ledger = silo.Services.GetRequiredService<ISynodClient>();
        var tenant = await ledger.CreateKeyAsync(new NewKey("tenant", ["bank/call"]));
        using var app = await silo.ConnectAsync();
        var clerk = app.Services.GetRequiredService<IGrainFactory>().GetGrain<IClerk>("bank/till");

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => clerk.PayAsync("t-1", "t-2"));
        RequestContext.Set(SynodKey.ContextName, tenant.Secret!);
        await clerk.PayAsync("t-1", "t-2");

        Assert.Equal("tenant", (await ledger.ReadAuthorAsync(Bank.Name, Bank.Pay("t-1").Id)).Name);
        await app.StopAsync();
    }
}
