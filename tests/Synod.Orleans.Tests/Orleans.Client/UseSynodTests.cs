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
        AssertRefused("needs TlsHost", options => options.ValidateCertificate = (_, _, _, _) => false);
        AssertRefused("over HTTP", options => options.Client = new() { Addresses = [new Uri("http://127.0.0.1:1")] });

        static void AssertRefused(string words, Action<SynodClusterOptions> configure) =>
            Assert.Matches(words, Assert.Throws<ArgumentException>(() => Build(client => client.UseSynod(Store, configure))).Message);
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Silos_that_do_not_offer_the_client_are_named_as_the_cause()
    {
        await using var silo = await TheirSilo.StartAsync(null, _ => { });
        using var app = Build(client => client.UseLocalhostClustering(silo.Details.GatewayAddress.Endpoint.Port).AddSynodClient());
        await app.StartAsync();

        var e = await Assert.ThrowsAsync<NotSupportedException>(() => app.Services.GetRequiredService<ISynodClient>().ListLedgersAsync());

        Assert.Matches("Update the silos", e.Message);
        await app.StopAsync();
    }

    private static IHost Build(Action<IClientBuilder> configure) => new HostBuilder().UseOrleansClient(configure).Build();
}
