namespace Synod.Gateway;

/// <summary>The feature of a request that a silo hands to the gateway in memory. Its response is returned whole, so it must end.</summary>
/// <param name="IsTrusted">True if code of this process sends it on its own behalf: it needs no key. Never taken from a message.</param>
/// <param name="OnBehalfOf">
/// The caller of the grain that sends it; null if none is known. It is the author, even if the silo's client has a key of its own.
/// </param>
/// <param name="KeylessRefusal">Why its sender is refused while the service has no keys; null if the sender is admitted then.</param>
internal sealed record BufferedRequest(bool IsTrusted, AuthorId? OnBehalfOf = null, string? KeylessRefusal = null)
{
    /// <summary>True if the sender is in this process, so that a payment's response may stay an object.</summary>
    public bool TakesModel { get; init; }
}
