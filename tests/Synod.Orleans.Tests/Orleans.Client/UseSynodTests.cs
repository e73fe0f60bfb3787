using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Synod.Client;
using Synod.Storage.AzureTables;

namespace Synod.Orleans.Tests;

/// <summary>The setup of a client app.</summary>
public class UseSynodTests
{
    private const string Store = "UseDevelopmentStorage=true";

    [Fact]
    public void Machines_take_other_ids()
    {
        using var app = Build(client => client.UseSynod(o => (o.Machines, o.ClusterId) = ([new(new Uri("http://127.0.0.1:1"))], "blue")));

        var cluster = app.Services.GetRequiredService<IOptions<ClusterOptions>>().Value;
        Assert.Equal(("blue", "synod"), (cluster.ClusterId, cluster.ServiceId));
    }

    [Fact]
    public void Options_that_cannot_be_meant_are_refused()
    {
        Assert.Throws<AzureTablesStoreException>(() => Build(client => client.UseSynod("./data")));
        AssertRefused("either a Store", options => options.Store = null);
        AssertRefused("either a Store", options => options.Machines = [new(new Uri("http://127.0.0.1:1"))]);
        AssertRefused("either a Store", options => options.Gateways = ["127.0.0.1:1"]);
        AssertRefused("must not be negative", options => options.StartTimeout = TimeSpan.FromSeconds(-1));
        AssertRefused("needs TlsHost", options => options.ValidateCertificate = (_, _, _, _) => false);
        AssertRefused("'AB:CD' is not a certificate's hash", options => options.CertificateHashes = ["AB:CD"]);
        AssertRefused("only to the HTTP client", options => options.Client = new() { Addresses = [new Uri("http://127.0.0.1:1")] });

        static void AssertRefused(string words, Action<SynodClusterOptions> configure) =>
            Assert.Matches(words, Assert.Throws<ArgumentException>(() => Build(client => client.UseSynod(Store, configure))).Message);
    }

    [Theory]
    [InlineData("")]
    [InlineData("a.lan")]
    [InlineData(":30000")]
    [InlineData("a.lan:0")]
    [InlineData("a.lan:65536")]
    [InlineData("0.0.0.0:30000")]
    [InlineData("http://a.lan:30000")]
    [InlineData("@a.lan:30000")]
    [InlineData("abcd@a.lan:30000")]
    [InlineData("a.lan:30000,b.lan:30000")]
    public void A_gateway_is_one_host_and_port(string gateway) => Assert.StartsWith(
        $"'{gateway}' is not a gateway address.",
        Assert.Throws<ArgumentException>(() => Build(client => client.UseSynod(o => o.Gateways = ["[::1]:1", gateway]))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void An_app_keeps_its_own_retry_filter()
    {
        var own = new NoRetries();
        using var before = Build(client => client.UseConnectionRetryFilter(own).UseSynod(Store));
        using var byType = Build(client => client.UseConnectionRetryFilter<NoRetries>().UseSynod(Store));
        using var after = Build(client => client.UseSynod(Store).UseConnectionRetryFilter(own));
        using var without = Build(client => client.UseSynod(Store));

        Assert.All([before, byType, after], app => Assert.IsType<NoRetries>(app.Services.GetService<IClientConnectionRetryFilter>()));
        Assert.IsType<StartRetries>(without.Services.GetService<IClientConnectionRetryFilter>());
    }

    [Fact]
    public void The_package_brings_no_storage_engine()
    {
        using var assets = JsonDocument.Parse(
            File.ReadAllText(Checkout.PathOf("src/Orleans/Synod.Orleans.Client/obj/project.assets.json")));
        var restored = assets.RootElement.GetProperty("libraries").EnumerateObject().Select(package => package.Name).ToArray();

        Assert.Contains(restored, package => package.StartsWith("Azure.Data.Tables/", StringComparison.Ordinal));
        Assert.All(restored, package => Assert.DoesNotMatch(@"(?i)sqlite|KeyVault|Storage\.Blobs|Synod\.(Hosting|Engine)", package));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Silos_that_do_not_offer_the_client_are_named_as_the_cause()
    {
        await using var silo = await TheirSilo.StartAsync(null, _ => { });
        using var app = Build(client => client.UseLocalhostClustering(silo.Details.GatewayAddress.Endpoint.Port).AddSynodClient());
        await app.StartAsync();

        var e = await Assert.ThrowsAsync<NotSupportedException>(
            () => app.Services.GetRequiredService<ISynodClient>().FindLedgersAsync().ToListAsync().AsTask());

        Assert.Matches("call AddSynodClient", e.Message);
        await app.StopAsync();
    }

    private static IHost Build(Action<IClientBuilder> configure) => new HostBuilder().UseOrleansClient(configure).Build();

    private sealed class NoRetries : IClientConnectionRetryFilter
    {
        public Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken) => Task.FromResult(false);
    }
}
