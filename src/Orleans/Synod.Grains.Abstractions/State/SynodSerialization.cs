using Orleans.Serialization;
using Synod.Grains;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Lets grain state hold Synod's types.</summary>
public static class SynodSerialization
{
    /// <summary>
    /// Lets Orleans' default storage serializer read metadata, commands and the client's models. A silo with <c>AddSynodLedger</c> or
    /// <c>AddSynodClient</c> has this already, and a second call changes nothing.
    /// </summary>
    /// <param name="services">The silo's services.</param>
    public static IServiceCollection AddSynodSerialization(this IServiceCollection services) =>
        services.PostConfigure<OrleansJsonSerializerOptions>(options =>
        {
            var settings = options.JsonSerializerSettings;
            if (settings.ContractResolver is not StateContracts)
            {
                settings.ContractResolver = new StateContracts(settings.ContractResolver, settings.Converters);
            }
        });
}
