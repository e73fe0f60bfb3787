using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>The caller's own name and permissions, and where to sign in (docs/reference/api/keys.md).</summary>
internal static class CallerEndpoints
{
    private const string Tag = "Keys";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/caller", Read).Produces<CallerDetails>().Document(new()
        {
            Id = "GetCaller",
            Tag = Tag,
            Summary = "Shows the name, the permissions and the author id of the caller",
        }).WithMetadata(new ForEveryCaller());
        routes.MapGet("/.well-known/oauth-protected-resource", ReadProvider).Produces<ProtectedResourceBody>().Document(new()
        {
            Id = "GetProtectedResource",
            Tag = Tag,
            Summary = "Shows where callers get tokens; needs no key",
            IsLocal = true,
            Problems = [ProblemType.NotFound],
        });
    }

    private static IResult Read(HttpContext http, GatewayOptions options)
    {
        var caller = http.Features.Get<Caller>() ?? Caller.Anyone;
        string[] may = [.. caller.Permissions.Select(permission => permission.ToString())];
        http.Response.Headers.CacheControl = "no-store";
        if (caller == Caller.Anyone)
        {
            return Answers.Json(new CallerDetails("anyone", null, may));
        }

        // A replica derives the id of a token from its own signing key, so no entry has that id.
        var author = options.IsFollower && caller.Kind == CallerKind.Token ? null : Authorship.Current.ToString();
        var kind = caller.Kind switch { CallerKind.Token => "token", CallerKind.User => "user", _ => "key" };
        return Answers.Json(new CallerDetails(kind, caller.Name, may) { Author = author });
    }

    private static IResult ReadProvider(HttpContext http, GatewayOptions options)
    {
        if (http.RequestServices.GetService<SignIn>() is not { } signIn)
        {
            return Answers.NotFound(ProblemType.NotFound, "This service does not accept tokens. A server or silo does with --issuer.");
        }

        var own = options.PublicUrl ?? $"{http.Request.Scheme}://{http.Request.Host}";
        var body = new ProtectedResourceBody(own, [signIn.Issuer], ["header"], signIn.Audience)
        {
            ConsoleClientId = signIn.ClientId,
            ScopesSupported = signIn.ClientId is null ? null : signIn.Scopes,
        };
        return Answers.Json(body);
    }
}
