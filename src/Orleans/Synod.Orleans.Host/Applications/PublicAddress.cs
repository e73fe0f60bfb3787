using Microsoft.Extensions.Options;
using Synod.Gateway;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>
/// Gives each request the scheme and host of <c>--public-url</c>. A proxy may replace <c>Host</c> with a silo's private name, and the
/// application's login would then send the browser there.
/// </summary>
/// <remarks>It runs behind ASP.NET Core's check of <c>AllowedHosts</c>, and before the application's authentication.</remarks>
internal sealed class PublicAddress(GatewayOptions gateway, AccessControl access, IOptions<SynodHostOptions> options) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        if (gateway.PublicUrl is { } text && !options.Value.KeepRequestHost)
        {
            var url = new Uri(text);
            var host = HostString.FromUriComponent(url.Authority);
            app.Use((http, rest) =>
            {
                Apply(http.Request, url.Scheme, host);
                return rest(http);
            });
        }

        next(app);
    };

    private void Apply(HttpRequest request, string scheme, HostString host)
    {
        // An open service without keys needs the real host name to refuse DNS rebinding.
        if (access is { Keys: null, Keyless: KeylessCallers.Everyone })
        {
            return;
        }

        request.Scheme = scheme;
        request.Host = host;
    }
}
