using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Access keys (docs/reference/api/keys.md).</summary>
internal static class KeyEndpoints
{
    private const string Tag = "Keys";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/keys", List).Produces<KeyList>().Document(new()
        {
            Id = "ListKeys",
            Tag = Tag,
            Summary = "Lists the keys, without their secrets",
            Right = Right.Administer,
        });
        routes.MapPut("/v1/keys/{name}", CreateAsync).Produces<KeyDetails>(201).Document(new()
        {
            Id = "CreateKey",
            Tag = Tag,
            Summary = "Makes a key, and shows its secret, once",
            Body = typeof(KeyRequestBody),
            Problems = [ProblemType.KeyConflict],
        });
        routes.MapDelete("/v1/keys/{name}", RevokeAsync).Produces<KeyList>().Document(new()
        {
            Id = "RevokeKey",
            Tag = Tag,
            Summary = "Revokes a key, and lists those that are left",
            Problems = [ProblemType.KeyNotFound],
        });
        routes.MapDelete("/v1/authors/{name}", ForgetAsync).Produces<KeyList>().Document(new()
        {
            Id = "EraseAuthor",
            Tag = Tag,
            Summary = "Permanently erases the name that a revoked key had, and lists the keys",
            Problems = [ProblemType.KeyNotFound, ProblemType.KeyConflict],
        });
    }

    private static IResult List(GatewayCall call) =>
        Answers.Json(new KeyList([.. (AccessOf(call).Keys?.Keys ?? []).Select(Details.Of)]));

    private static async Task<IResult> CreateAsync(string name, GatewayCall call)
    {
        var (access, key) = (AccessOf(call), call.Path.Key(name));
        var may = await call.ReadObjectAsync(KeyInput.Read);
        if (access.Keys is null)
        {
            // Otherwise the first caller from the network would own the service.
            return new ProblemAnswer(new Problem(
                ProblemType.Forbidden, "The first key is made on the machine: synod key create NAME --may administer --data DIR."));
        }

        if (await access.CreateAsync(key, may, call.Http.RequestAborted) is not { } made)
        {
            return new ProblemAnswer(new Problem(ProblemType.KeyConflict, $"There is a key '{key}', or there are too many."));
        }

        call.Http.Response.Headers.CacheControl = "no-store";
        return Answers.Json(Details.Of(made.Key) with { Secret = made.Secret }, 201);
    }

    private static async Task<IResult> RevokeAsync(string name, GatewayCall call)
    {
        var (access, key) = (AccessOf(call), call.Path.Key(name));
        call.Errors.ThrowIfAny();
        return access.Keys is not null && await access.RevokeAsync(key, call.Http.RequestAborted)
            ? List(call)
            : Answers.NotFound(ProblemType.KeyNotFound, $"There is no key '{key}'.");
    }

    private static async Task<IResult> ForgetAsync(string name, GatewayCall call)
    {
        var (access, key) = (AccessOf(call), call.Path.Key(name));
        call.Errors.ThrowIfAny();
        if (access.Keys is not null && await access.ForgetAsync(key, call.Http.RequestAborted))
        {
            return List(call);
        }

        return access.Keys?.Keys.Any(other => other.Name == key) == true
            ? new ProblemAnswer(new Problem(ProblemType.KeyConflict, $"The key '{key}' counts. Revoke it, then erase its name."))
            : Answers.NotFound(ProblemType.KeyNotFound, $"There was no key '{key}', or its name is erased.");
    }

    private static AccessControl AccessOf(GatewayCall call) => call.Http.RequestServices.GetRequiredService<AccessControl>();
}
