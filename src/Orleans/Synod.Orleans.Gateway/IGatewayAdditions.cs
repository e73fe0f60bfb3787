using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Orleans;

/// <summary>The services and routes that Synod's host adds to a <see cref="PrivateGateway"/>.</summary>
internal interface IGatewayAdditions
{
    /// <summary>The paths of those routes that the application serves at its root too.</summary>
    IReadOnlyList<string> RootPaths { get; }

    void AddServices(IServiceCollection gateway);

    void Map(WebApplication gateway);
}
