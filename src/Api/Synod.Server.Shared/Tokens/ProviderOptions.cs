using Microsoft.Extensions.DependencyInjection;
using Synod.Gateway;

namespace Synod.Server.Shared;

/// <summary>The OpenID Connect provider whose tokens callers may send beside keys.</summary>
/// <param name="Issuer">Its address: its discovery document is at <c>/.well-known/openid-configuration</c> below it.</param>
/// <param name="Audience">This service's name at the provider. Tokens for other audiences are refused.</param>
/// <param name="Claim">
/// The claim that names permissions, in the words of <see cref="Runtime.Permission"/>. Dots lead into nested claims, unless a claim has
/// exactly this name.
/// </param>
public sealed record ProviderOptions(string Issuer, string Audience, string Claim)
{
    /// <summary>The id of the public client as which the console signs people in; null if the console takes only pasted keys.</summary>
    public string? ConsoleClientId { get; init; }

    /// <summary>The scopes that the console asks for, with blanks between them.</summary>
    public string ConsoleScope { get; init; } = "openid";

    /// <summary>Why users may be able to choose their own permissions, for an operator; null if the claim is not one of scopes.</summary>
    public string? Warning => Claim is "scope" or "scp"
        ? $"Permissions are read from the claim '{Claim}', and many providers give every user each scope that is asked for. Name a claim "
            + "that only the provider's administrators fill, such as --permissions-claim roles (docs/operate/access.md, \"Tokens\")."
        : null;

    /// <summary>Reads the options of the provider, with those of the console; null if no provider is configured.</summary>
    /// <exception cref="FormatException">An option is missing or invalid.</exception>
    public static ProviderOptions? Read(string? issuer, string? audience, string? claim, string? consoleClientId, string? consoleScope) =>
        (Read(issuer, audience, claim), consoleClientId) switch
        {
            (_, null) when consoleScope is not null => throw new FormatException("--console-scope needs --console-client-id."),
            (null, not null) => throw new FormatException("--console-client-id needs --issuer."),
            (null, null) => null,
            ({ } provider, _) => provider with { ConsoleClientId = consoleClientId, ConsoleScope = consoleScope ?? provider.ConsoleScope },
        };

    /// <summary>Reads the options of the provider; null if none is configured.</summary>
    /// <exception cref="FormatException">An option is missing or invalid.</exception>
    public static ProviderOptions? Read(string? issuer, string? audience, string? claim)
    {
        if (issuer is null)
        {
            return audience is null && claim is null ? null : throw new FormatException(
                "--audience and --permissions-claim need --issuer.");
        }

        // The list of the keys that sign tokens must come from the provider itself, so it is read over HTTPS only.
        if (!Uri.TryCreate(issuer, UriKind.Absolute, out var address)
            || (address.Scheme != Uri.UriSchemeHttps && !(address.Scheme == Uri.UriSchemeHttp && address.IsLoopback)))
        {
            throw new FormatException($"--issuer must be an HTTPS URL, not '{issuer}'.");
        }

        if (audience is null)
        {
            throw new FormatException(
                "--issuer needs --audience. Without it, tokens that were issued for other services would be accepted here.");
        }

        return new ProviderOptions(issuer, audience, claim ?? throw new FormatException(
            "--issuer needs --permissions-claim. Name a claim that only the provider's administrators fill, such as roles. "
            + "Name scope only if the provider controls who gets each scope: many give a user every scope that is asked for."));
    }
}

/// <summary>Registers the verifier of tokens.</summary>
public static class ProviderServices
{
    /// <summary>Makes the gateway accept a provider's tokens as well as keys.</summary>
    public static IServiceCollection AddSynodTokens(this IServiceCollection services, ProviderOptions options) => services
        .AddSingleton(options)
        .AddSingleton(_ => new SignIn(
            options.Issuer, options.Audience, options.ConsoleClientId,
            options.ConsoleScope.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        .AddSingleton<TokenVerifier>()
        .AddSingleton<ITokenVerifier>(provider => provider.GetRequiredService<TokenVerifier>())
        .AddHostedService(provider => provider.GetRequiredService<TokenVerifier>());
}
