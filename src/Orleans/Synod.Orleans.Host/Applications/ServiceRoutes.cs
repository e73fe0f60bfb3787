using Synod.Gateway;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>Gives the gateway of an application's silo the metrics, tokens and warnings that <c>synod silo</c> has.</summary>
/// <param name="tokens">Null without <c>--issuer</c>, as is <paramref name="signIn"/>.</param>
/// <param name="certificate">Null without <c>--certificate</c>.</param>
internal sealed class ServiceRoutes(
    ScrapeEndpoint metrics, ITokenVerifier? tokens = null, SignIn? signIn = null, CertificateWarning? certificate = null)
    : IGatewayAdditions
{
    public IReadOnlyList<string> RootPaths => [ScrapeEndpoint.Path];

    public void AddServices(IServiceCollection gateway)
    {
        if (tokens is not null && signIn is not null)
        {
            gateway.AddSingleton(tokens).AddSingleton(signIn);
        }

        if (certificate is not null)
        {
            gateway.AddSingleton(certificate);
        }
    }

    public void Map(WebApplication gateway) => metrics.Map(gateway);
}
