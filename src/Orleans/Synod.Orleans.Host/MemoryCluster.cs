using System.Net;
using Orleans.Configuration;
using Synod.Orleans;
using Synod.Storage.Memory;

namespace Synod.Silo;

/// <summary>A cluster of one silo on an empty store in memory. It has no fixed port, so any number of them can run side by side.</summary>
/// <param name="origin">The prefix of its checkpoints' origins; null to derive one.</param>
internal sealed class MemoryCluster(string? origin) : IClusterKind
{
    // Orleans needs a port in the silo's address. No message goes there, since the silo is alone.
    private const int NominalPort = 1;

    public SiloStore SiloStore { get; } = new(new MemoryStoreView(new MemoryStore(origin: origin))) { HasSlotGrains = false };

    public string ServiceId => ServiceIds.Default;

    public string? NodeId => null;

    public string Describe() => "Data in memory";

    public void UseMembership(ISiloBuilder silo, TimeSpan probeTimeout, TimeProvider clock)
    {
        silo.UseDevelopmentClustering(primarySiloEndpoint: null);
        silo.Configure<SiloMessagingOptions>(messaging => messaging.WaitForMessageToBeQueuedForOutboundTime = TimeSpan.Zero);

        // After the application's own configuration. The port that the silo listens on admits only its own key.
        silo.Services.PostConfigure<EndpointOptions>(endpoints =>
        {
            endpoints.AdvertisedIPAddress = IPAddress.Loopback;
            endpoints.SiloPort = NominalPort;
            endpoints.SiloListeningEndpoint = new IPEndPoint(IPAddress.Loopback, 0);
            endpoints.GatewayPort = 0;
            endpoints.GatewayListeningEndpoint = null;
        });
    }

    public Task<bool> ServesWithAsync(int others, CancellationToken cancellationToken) => Task.FromResult(false);
}
