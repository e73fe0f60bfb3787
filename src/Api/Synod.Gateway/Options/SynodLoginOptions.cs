namespace Synod.Gateway;

/// <summary>
/// How the routes of <c>MapSynodGateway</c> use the application's login (docs/guides/logins.md). Set them with
/// <c>services.Configure&lt;SynodLoginOptions&gt;</c>. They are read once, when the routes are mapped.
/// </summary>
public sealed class SynodLoginOptions
{
    /// <summary>
    /// The request header with which the console marks a request that no user has asked for. A login with an idle timeout should not
    /// count such a request as activity.
    /// </summary>
    public const string PollHeader = "Synod-Poll";

    /// <summary>
    /// The origins whose pages may use a user's login, such as <c>https://app.example.com</c>. The application's CORS policy must allow
    /// them too. An embedded ledger checks origins only if this list has one.
    /// </summary>
    public IList<string> TrustedOrigins { get; } = [];

    /// <summary>The authentication schemes that count beside those of the application's default or fallback policy.</summary>
    public IList<string> Schemes { get; } = [];

    /// <summary>
    /// The application's page that the console's <i>Sign out</i> opens, such as <c>/logout</c>. If it is null, that button deletes the
    /// user's authentication cookie, and leaves a session at an identity provider as it is.
    /// </summary>
    public string? SignOutPath { get; set; }

    /// <summary>Refuses the options that have no effect unless the application's users are callers.</summary>
    /// <exception cref="InvalidOperationException">One of them is set.</exception>
    internal void RequireOnlyOrigins()
    {
        if (Schemes.Count > 0 || SignOutPath is not null)
        {
            throw new InvalidOperationException(
                "SynodLoginOptions.Schemes and SignOutPath need MapSynodGateway(user => ...) in an Orleans silo. Without that argument, "
                + "name the schemes in the policy of MapSynodGateway().RequireAuthorization(policy).");
        }
    }
}
