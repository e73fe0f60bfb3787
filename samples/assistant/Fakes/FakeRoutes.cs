using System.Security.Claims;

namespace Assistant.Fakes;

/// <summary>Stands in for an identity provider, and for the payment provider's dashboard.</summary>
public static class FakeRoutes
{
    public static void MapFakes(this IEndpointRouteBuilder app)
    {
        app.MapPost("/fake/login", SignIn);
        app.MapPost("/fake/provider", SendAsync);
    }

    private static IResult SignIn(string user, int? business, string role = "member")
    {
        List<Claim> claims = [new(ClaimTypes.NameIdentifier, user), new(ClaimTypes.Role, role)];
        if (business is not null)
        {
            claims.Add(new Claim(Caller.BusinessClaim, $"{business}"));
        }

        return Results.SignIn(new ClaimsPrincipal(new ClaimsIdentity(claims, authenticationType: "fake")));
    }

    private static Task SendAsync(ProviderEvent happened, FakeProvider provider, CancellationToken stop) =>
        provider.SendAsync(happened, stop);
}
