using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Configuration;

namespace Synod.Gateway;

/// <summary>
/// Protects a service without keys, and an application's signed-in users, from pages of other web sites. A browser sends any request that
/// a page asks for, and adds its cookies.
/// </summary>
internal sealed class WebPageGuard(IConfiguration configuration, GatewayOptions options)
{
    private const string FetchSite = "Sec-Fetch-Site";

    // No site can have a name in these domains: RFC 6761, RFC 6762, RFC 8375, ICANN's .internal, and that of services in Kubernetes.
    private static readonly string[] PrivateDomains = [".localhost", ".test", ".local", ".home.arpa", ".internal", ".svc"];

    private readonly HashSet<string> _names = new(
        $"{configuration[WebHostDefaults.ServerUrlsKey]};{options.PublicUrl}".Split(';').Select(HostOf).OfType<string>(),
        StringComparer.OrdinalIgnoreCase);

    // If AllowedHosts is set, the web server has already refused all other host names.
    private readonly bool _hasAllowedHosts = !string.IsNullOrEmpty(configuration["AllowedHosts"]);

    /// <summary>Says why a request is refused; null if no page of another site can have sent it, or if it is harmless.</summary>
    /// <param name="writes">True if it can change something.</param>
    public Problem? Refusal(HttpRequest request, bool writes) =>
        writes && IsFromOtherSite(request) ? new Problem(
            ProblemType.OtherSite,
            "This request came from a page of another web site, and a service without API keys refuses such writes. "
            + "Send it from a program, or create a key (synod key create).")
        : !IsOwnName(request) ? new Problem(
            ProblemType.OtherSite,
            $"The host name '{request.Host.Host}' is not allowed: a service without API keys guards against DNS rebinding. "
            + (options.IsInOwnSilo
                ? "Name it in the application's setting AllowedHosts, where * does not count, "
                : $"Start it with the environment variable AllowedHosts='{request.Host.Host};localhost;127.0.0.1', ")
            + "or create a key (synod key create).")
        : null;

    /// <summary>Says why a signed-in user's request is refused. Reads count too, since a CORS policy may let the page see them.</summary>
    /// <remarks>A bearer token is no exemption: a proxy may have put it in place of the browser's cookie.</remarks>
    public Problem? RefusalOfUser(HttpRequest request)
    {
        if (!IsFromOtherSite(request))
        {
            return null;
        }

        if (!HasFetchSite(request) && IsOriginOf(request, request.Headers["X-Forwarded-Host"].ToString().Split(',')[0].Trim()))
        {
            return new Problem(
                ProblemType.OtherSite,
                "This request seems to come from a page of another origin, because a proxy has replaced its Host header. "
                + "Let the proxy keep that header, or call UseForwardedHeaders with ForwardedHeaders.XForwardedHost in the application.");
        }

        return new Problem(
            ProblemType.OtherSite,
            "This request came from a page of another origin, which cannot use your login. "
            + "If that page is the application's own, add its origin to SynodLoginOptions.TrustedOrigins.");
    }

    private static bool HasFetchSite(HttpRequest request) => request.Headers.ContainsKey(FetchSite);

    private static bool IsOriginOf(HttpRequest request, string? host) =>
        request.Headers.Origin.ToString().EndsWith("://" + host, StringComparison.OrdinalIgnoreCase);

    private bool IsFromOtherSite(HttpRequest request)
    {
        string? origin = request.Headers.Origin;
        if (request.HttpContext.Features.Get<TrustedOrigins>()?.Contains(origin) == true)
        {
            return false;
        }

        // Browsers send Sec-Fetch-Site, but over plain http only to localhost. Otherwise a write at least has an Origin header.
        if (HasFetchSite(request))
        {
            return request.Headers[FetchSite].ToString() is not ("same-origin" or "none");
        }

        return origin is not null && origin != options.PublicUrl && !IsOriginOf(request, request.Host.Value);
    }

    // A site can resolve its name to any address (DNS rebinding). Its pages then share the service's origin, and can read all answers.
    // Https is safe, since the browser requires a certificate for that name.
    private bool IsOwnName(HttpRequest request) =>
        _hasAllowedHosts || !IsPublic(request.Host.Host) || _names.Contains(request.Host.Host)
        || request.HttpContext.Features.Get<ITlsConnectionFeature>() is not null;

    private static bool IsPublic(string host)
    {
        var name = host.TrimEnd('.');
        return name.Contains('.', StringComparison.Ordinal) && !IPAddress.TryParse(name, out _)
            && !PrivateDomains.Any(domain => name.EndsWith(domain, StringComparison.OrdinalIgnoreCase));
    }

    // A listening address may have an asterisk for its name, which is not a URI.
    private static string? HostOf(string url) => Uri.TryCreate(url.Trim(), UriKind.Absolute, out var uri) ? uri.Host : null;
}
