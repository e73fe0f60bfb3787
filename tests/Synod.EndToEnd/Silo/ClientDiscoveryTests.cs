using System.Collections.Concurrent;
using Azure.Core;
using Azure.Core.Pipeline;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Clustering.AzureStorage;
using Orleans.Runtime.Messaging;
using Synod.Azurite;
using Synod.Client;
using Synod.Gateway.Tests;
using Synod.Ledger;
using Synod.Orleans;
using Synod.Storage.AzureTables;

namespace Synod.Silo.Tests;

/// <summary>Client apps find a real silo, since the columns of the membership table are those of Orleans.</summary>
[Trait("Tier", "Long")]
public sealed class ClientDiscoveryTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly LogSink _log = new();
    private readonly Methods _methods = new();

    public void Dispose()
    {
        _log.Dispose();
        _scratch.Dispose();
    }

    [FactIf(Has.Azurite)]
    public async Task An_app_waits_for_its_silo_and_only_reads_the_table()
    {
        var azurite = await SharedAzurite.NewTablesAsync();
        var (store, shop) = (azurite.ConnectionString, LedgerName.Parse("shop"));
        using var reader = App(options => (options.Store, options.ClusterId, options.StartTimeout) = (store, "bank", TimeSpan.MaxValue));
        var start = reader.StartAsync();
        await LoggedAsync("/SynodMembers. The table does not exist.");

        await using var silo = await SiloProcess.StartAsync(store, _scratch["signing.key"], "--cluster-id", "bank");
        await start;
        await reader.Services.GetRequiredService<ISynodClient>().CreateLedgerAsync(shop);

        string[] gateways = [silo.Gateway.Replace("127.0.0.1", "localhost", StringComparison.Ordinal)];
        using var direct = App(options => (options.Gateways, options.ClusterId) = (gateways, "bank"));
        await direct.StartAsync();
        Assert.Single(await direct.Services.GetRequiredService<ISynodClient>().FindLedgersAsync().ToListAsync());
        await direct.StopAsync();

        using var otherId = App(options => (options.Store, options.StartTimeout) = (store, TimeSpan.Zero));
        var error = await Assert.ThrowsAsync<SiloUnavailableException>(() => otherId.StartAsync());
        Assert.Contains("No silo has the cluster id 'synod'. The table has 'bank'.", error.Message, StringComparison.Ordinal);

        using var otherIdDirect = App(options => (options.Gateways, options.StartTimeout) = (gateways, TimeSpan.Zero));
        await Assert.ThrowsAsync<ConnectionFailedException>(() => otherIdDirect.StartAsync());
        await LoggedAsync("that ClusterId is theirs");

        await silo.StopAsync();
        await LoggedAsync("All silos of the cluster 'bank' have stopped.");
        await reader.StopAsync();
        Assert.Equal([RequestMethod.Get], _methods.Sent.Distinct());
    }

    private Task LoggedAsync(string words) =>
        Eventually.TrueAsync(() => _log.Lines.Any(line => line.Text.Contains(words, StringComparison.Ordinal)), words);

    private IHost App(Action<SynodClusterOptions> configure) => new HostBuilder()
        .ConfigureLogging(logging => logging.AddProvider(_log))
        .UseOrleansClient(client => client.UseSynod(options =>
        {
            configure(options);
            client.Services.PostConfigure<AzureStorageGatewayOptions>(
                table => table.TableServiceClient = TableServices.Connect(options.Store!, _methods, transport: null));
        }))
        .Build();

    private sealed class Methods : HttpPipelineSynchronousPolicy
    {
        public ConcurrentQueue<RequestMethod> Sent { get; } = new();

        public override void OnSendingRequest(HttpMessage message) => Sent.Enqueue(message.Request.Method);
    }
}
