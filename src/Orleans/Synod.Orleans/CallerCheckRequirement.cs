using Microsoft.Extensions.DependencyInjection;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>Fails the start of a silo that is to check its callers and has no ledger. It would have no keys to check them by.</summary>
internal sealed class CallerCheckRequirement(IServiceProviderIsService services) : IConfigurationValidator
{
    public void ValidateConfiguration()
    {
        if (!services.IsService(typeof(ClusterPorts)))
        {
            throw new OrleansConfigurationException("CheckSynodCallers needs the store's API keys. Call AddSynodLedger on this silo too.");
        }
    }
}
