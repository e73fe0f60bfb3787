namespace Synod.Gateway;

/// <summary>The provider at which people sign in. A service that takes tokens has it among its services.</summary>
/// <param name="Issuer">The provider's address.</param>
/// <param name="Audience">This service's name at the provider.</param>
/// <param name="ClientId">The console's name at the provider; null if it has none.</param>
/// <param name="Scopes">The scopes that the console asks for.</param>
internal sealed record SignIn(string Issuer, string Audience, string? ClientId, IReadOnlyList<string> Scopes);
