using System.Net;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>
/// Fails the start of an application's own silo whose grains any machine could call, until the application has decided who may. Those
/// grains need no key for the ledger, so they would be a way around its keys.
/// </summary>
/// <remarks>
/// The check of callers cannot be the default. It would stop the clients of grains that never use the ledger, and it needs the ledger on
/// every silo of the cluster.
/// </remarks>
internal sealed class CallerDecisionRequirement(
    IOptions<GrainAccessOptions> access, IOptions<SynodHostOptions> host, IOptions<EndpointOptions> endpoints,
    IOptions<GrainTypeOptions> types, IHostEnvironment environment) : IConfigurationValidator
{
    public void ValidateConfiguration()
    {
        var isDecided = access.Value.KnowsCallers || !host.Value.RequireApiKeyForGrains;
        if (isDecided || environment.IsDevelopment() || !HasReachableGateway(endpoints.Value))
        {
            return;
        }

        if (types.Value.Classes.Any(GrainClasses.IsForeign))
        {
            throw new OrleansConfigurationException(
                $"Any machine that reaches the gateway port {endpoints.Value.GatewayPort} could call this silo's grains, which need no key "
                + "for the ledger. Call silo.CheckSynodCallers() to require an API key from client apps. If you have no client apps, set "
                + "EndpointOptions.GatewayPort to 0. If your grains or your network keep strangers out, set "
                + "SynodHostOptions.RequireApiKeyForGrains to false.");
        }
    }

    private static bool HasReachableGateway(EndpointOptions endpoints) =>
        endpoints.GatewayPort != 0 && !IPAddress.IsLoopback(endpoints.GatewayListeningEndpoint?.Address ?? endpoints.AdvertisedIPAddress);
}
