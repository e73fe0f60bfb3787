namespace Synod.Gateway;

/// <summary>The feature of a request that a silo hands to the gateway in memory. Its response is returned whole, so it must end.</summary>
/// <param name="IsTrusted">True if code of this process sends it on its own behalf: it needs no key. Never taken from a message.</param>
internal sealed record BufferedRequest(bool IsTrusted);
