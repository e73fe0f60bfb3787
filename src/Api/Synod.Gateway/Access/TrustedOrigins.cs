using System.Text;
using Microsoft.AspNetCore.Builder;

namespace Synod.Gateway;

/// <summary>The origins of <see cref="SynodLoginOptions.TrustedOrigins"/>. It is a feature of each request to an application.</summary>
internal sealed class TrustedOrigins
{
    private readonly HashSet<string> _origins;

    /// <exception cref="InvalidOperationException">A text is not an origin.</exception>
    public TrustedOrigins(IEnumerable<string> origins) => _origins = new HashSet<string>(origins.Select(Normalize), StringComparer.Ordinal);

    /// <param name="origin">The value of an <c>Origin</c> header; null for none.</param>
    public bool Contains(string? origin) => origin is not null && _origins.Contains(origin);

    // A browser sends an origin in lower case, and without a default port or a slash.
    private static string Normalize(string? text)
    {
        if (Uri.TryCreate(text, UriKind.Absolute, out var url) && Ascii.IsValid(text)
            && url is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" })
        {
            return url.GetLeftPart(UriPartial.Authority);
        }

        throw new InvalidOperationException(
            $"'{text}' in SynodLoginOptions.TrustedOrigins is not an origin. Give a scheme, a host in ASCII and an optional port, such as "
            + "https://app.example.com, without a path or a wildcard.");
    }
}

/// <summary>Applies <see cref="TrustedOrigins"/> to endpoints.</summary>
internal static class OriginConventions
{
    /// <summary>Tells the <see cref="WebPageGuard"/> of these endpoints' requests which origins to admit.</summary>
    public static void Trust(this IEndpointConventionBuilder endpoints, TrustedOrigins origins) => endpoints.Finally(endpoint =>
    {
        var next = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = http =>
        {
            http.Features.Set(origins);
            return next(http);
        };
    });

    /// <summary>Refuses the pages of all other origins, on endpoints that have no <see cref="AccessMiddleware"/>.</summary>
    public static void AdmitOnly(this IEndpointConventionBuilder endpoints, TrustedOrigins origins, WebPageGuard guard) =>
        endpoints.Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = http =>
            {
                http.Features.Set(origins);
                return guard.RefusalOfUser(http.Request) is { } foreign ? new ProblemAnswer(foreign).ExecuteAsync(http) : next(http);
            };
        });
}
