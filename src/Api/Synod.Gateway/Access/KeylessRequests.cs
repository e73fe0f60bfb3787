using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Decides which requests a service without keys answers (docs/operate/access.md, "A service without keys").</summary>
internal static class KeylessRequests
{
    private const string Undecided =
        "Outside Development, MapSynodGateway() refuses every caller until the application has decided who may call. ";

    private const string NotOwnMachine =
        $"Until the application has decided who may call, MapSynodGateway() serves only {AccessControl.OwnCallers} ";

    private const string PolicyAdvice =
        "To give some users full access, call RequireAuthorization(policy) on its result, with a policy that asks for more than a login. ";

    private const string EmbeddedAdvice = PolicyAdvice + "If the application guards these routes in another way, call AllowAnonymous().";

    // ASP.NET Core's UseForwardedHeaders removes each X-Forwarded- header that it applies, and leaves an X-Original- header in its place.
    private static readonly string[] ForwardingHeaders =
    [
        "Forwarded", "Via", "X-Real-IP",
        "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Forwarded-Prefix",
        "X-Original-For", "X-Original-Host", "X-Original-Proto", "X-Original-Prefix",
    ];

    /// <summary>Says why a request is refused while the service has no keys; null if it is admitted.</summary>
    public static Problem? FindRefusal(HttpContext http, AccessControl access) => ProblemOf(FindReason(http, access));

    /// <summary>The same for an embedded ledger, which never has keys.</summary>
    public static Problem? FindEmbeddedRefusal(HttpContext http) => ProblemOf(AccessDecisions.Of(http) switch
    {
        AccessDecision.Policy or AccessDecision.Anonymous => null,
        AccessDecision.NoneInDevelopment => IsFromOwnMachine(http) ? null : NotOwnMachine + EmbeddedAdvice,
        _ => Undecided + EmbeddedAdvice,
    });

    /// <summary>True unless the request's connection is known to come from a user other than this process's and root.</summary>
    public static bool IsFromOwnUser(HttpContext http) =>
        http.Features.Get<IConnectionSocketFeature>() is not { Socket: { } socket } || OwnMachine.IsOwnUserAt(socket);

    private static string? FindReason(HttpContext http, AccessControl access)
    {
        if (HasKey(http))
        {
            return access.UnexpectedKeyRefusal;
        }

        if (http.Features.Get<BufferedRequest>() is { } inMemory)
        {
            return inMemory.KeylessRefusal;
        }

        if (access.Keyless == KeylessCallers.Everyone)
        {
            return null;
        }

        return AccessDecisions.Of(http) switch
        {
            AccessDecision.Policy => null,
            AccessDecision.None =>
                $"{Undecided}{access.FirstKeyAdvice} To give users their own permissions, pass a function to MapSynodGateway. "
                + PolicyAdvice.TrimEnd(),
            _ => access.FindKeylessRefusal(IsFromOwnMachine(http)),
        };
    }

    private static bool HasKey(HttpContext http)
    {
        var sent = AccessMiddleware.SentBy(http);
        if (string.IsNullOrEmpty(sent))
        {
            return false;
        }

        // A first key may lack the prefix. But such a text may also be a token for the application or a proxy before the service.
        return sent.StartsWith(AccessKey.Prefix, StringComparison.Ordinal)
            || (AccessMiddleware.LooksLikeKey(sent) && http.User.Identity?.IsAuthenticated != true
                && AccessDecisions.Of(http) != AccessDecision.Policy);
    }

    private static bool IsFromOwnMachine(HttpContext http) =>
        !IsForwarded(http) && OwnMachine.IsSourceOf(http.Connection.RemoteIpAddress, http.Connection.LocalIpAddress) && IsFromOwnUser(http);

    private static bool IsForwarded(HttpContext http)
    {
        // nginx with a bare proxy_pass adds no header, but speaks this version.
        if (HttpProtocol.IsHttp10(http.Request.Protocol))
        {
            return true;
        }

        var headers = http.Request.Headers;
        foreach (var name in ForwardingHeaders)
        {
            if (headers.ContainsKey(name))
            {
                return true;
            }
        }

        return false;
    }

    private static Problem? ProblemOf(string? reason) => reason is null ? null : new Problem(ProblemType.Unauthorized, reason);
}
