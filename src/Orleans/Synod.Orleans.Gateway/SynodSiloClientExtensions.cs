using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Synod.Client;
using Synod.Gateway;
using Synod.Grains;
using Synod.Orleans;

namespace Orleans.Hosting;

/// <summary>Puts <see cref="ISynodClient"/> into a silo.</summary>
public static class SynodSiloClientExtensions
{
    /// <summary>
    /// Lets the silo's grains inject <see cref="ISynodClient"/>. Call it after <c>AddSynodLedger</c>: the silo then also answers the
    /// <see cref="ISynodClient"/> of client apps, and sends webhooks. A silo without the ledger calls the others, as a client app does.
    /// </summary>
    /// <param name="options">How the client behaves. In a silo with the ledger it needs no key; a key limits it to its rights.</param>
    public static ISiloBuilder AddSynodClient(this ISiloBuilder silo, SynodClientOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        silo.Services.AddSynodSerialization();
        GrainAccess.AddTo(silo.Services);
        if (!silo.Services.Any(service => service.ServiceType == typeof(ClusterPorts)))
        {
            silo.Services.AddSingleton<ISynodClient>(services => new ApiConnection().CreateClient(services, options));
            LedgerDeclarations.AddLastTo(silo.Services);
            return silo;
        }

        PrivateGateway.AddTo(silo);
        silo.Services.AddSingleton<ISynodClient>(services => PrivateGateway.CreateClient(services, options));
        silo.Services.TryAddSingleton(new GatewayOptions());
        if (BuildTool.Of(silo.Services) is null)
        {
            silo.Services.AddHostedService<WebhookService>();
        }

        return silo;
    }
}
