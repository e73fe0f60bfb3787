using Synod.Gateway;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>Gives the gateway of an application's silo the metrics and the tokens that <c>synod silo</c> has.</summary>
/// <param name="tokens">Null without <c>--issuer</c>, as is <paramref name="signIn"/>.</param>
internal sealed class ServiceRoutes(ScrapeEndpoint metrics, ITokenVerifier? tokens = null, SignIn? signIn = null) : IGatewayAdditions
{
    public IReadOnlyList<string> RootPaths => [ScrapeEndpoint.Path];

    public void AddServices(IServiceCollection gateway)
    {
        if (tokens is not null && signIn is not null)
        {
            gateway.AddSingleton(tokens).AddSingleton(signIn);
        }
    }

    public void Map(WebApplication gateway) => metrics.Map(gateway);
}
