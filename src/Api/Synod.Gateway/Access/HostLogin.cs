using Microsoft.Extensions.Primitives;

namespace Synod.Gateway;

/// <summary>The feature of every HTTP request to an application whose users are Synod's callers. It needs a user or a key.</summary>
/// <param name="IsSignedIn">True if the application has authenticated the request.</param>
/// <param name="User">The signed-in user, with at least one permission; null otherwise.</param>
/// <param name="Author">The author of that user's entries.</param>
internal sealed record HostLogin(bool IsSignedIn, Caller? User = null, AuthorId Author = default)
{
    /// <summary>Reads the <c>WWW-Authenticate</c> values with which the application asks for a login; null if it has a user.</summary>
    public Func<Task<StringValues>>? ReadChallengesAsync { get; init; }
}

/// <summary>The feature of a request for the console's page in an application with a login. The page gets these values.</summary>
/// <param name="HasSignIn">True if the console can send a visitor to the application's sign-in.</param>
/// <param name="SignOut">The address of the application's sign-out page, or <see cref="ByCookie"/>; null if there is no sign-out.</param>
internal sealed record ConsoleLogin(bool HasSignIn, string? SignOut)
{
    /// <summary>The console signs the user out with a request that deletes the cookie.</summary>
    public const string ByCookie = "cookie";
}
