namespace Synod.Client;

/// <summary>Carries one attempt of a request to a gateway: over HTTP, through a grain, or in a silo's own memory.</summary>
internal interface IApiTransport
{
    /// <summary>Sends a request, and returns its response, whatever the status is.</summary>
    /// <param name="server">One of the client's addresses.</param>
    /// <param name="apiKey">The caller's key or token; null for none.</param>
    /// <param name="attemptTime">The time after which the client cancels the attempt.</param>
    /// <exception cref="HttpRequestException">There is no response.</exception>
    Task<ApiAnswer> SendAsync(Uri server, ApiRequest request, string? apiKey, TimeSpan attemptTime, CancellationToken cancellationToken);
}
