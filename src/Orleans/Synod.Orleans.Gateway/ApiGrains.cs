using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Synod.Client;
using Synod.Gateway;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>Hosts <see cref="IApiGrain"/>. Its class is private for the reason given at <see cref="RouterClasses"/>.</summary>
internal static class ApiGrains
{
    public static void AddApiGrain(this ISiloBuilder silo, Func<IServiceProvider, GatewayPipeline> gateway)
    {
        silo.Services.TryAddSingleton(gateway);
        silo.Services.Configure<GrainTypeOptions>(types => types.Classes.Add(typeof(ApiGrain)));
    }

    [GrainType("synod.api")]
    private sealed class ApiGrain(
        GatewayPipeline gateway, ClusterPorts ports, KeylessCalls keyless, AwaitDeclarations? declarations = null)
        : RouterGrain, IApiGrain
    {
        public async Task<ApiReply> SendAsync(ApiCall call, CancellationToken cancellationToken)
        {
            if (declarations is not null)
            {
                await declarations(cancellationToken);
            }

            var sender = new BufferedRequest(IsTrusted: false, KeylessRefusal: keyless.FindRefusal(ports.Access));
            return await gateway.SendAsync(call, sender, cancellationToken);
        }
    }
}
