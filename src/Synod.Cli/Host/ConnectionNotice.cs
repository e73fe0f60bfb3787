namespace Synod.Cli;

/// <summary>Says at once that the service cannot be reached. The client keeps retrying, since a server may be starting.</summary>
/// <param name="reportsOutages">Returns true to say it once for each outage, and not only before the first response.</param>
internal sealed class ConnectionNotice(IReadOnlyList<Uri> addresses, CommandOutput output, Func<bool> reportsOutages) : DelegatingHandler
{
    private readonly HashSet<string> _untried = [.. addresses.Select(address => address.Authority)];
    private readonly Lock _lock = new();
    private volatile bool _hasConnected;
    private bool _isUnavailable;

    private bool IsReported => !_hasConnected || reportsOutages();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            _hasConnected = true;
            lock (_lock)
            {
                _untried.UnionWith(addresses.Select(address => address.Authority));
                NoteUnavailable(response);
            }

            return response;
        }
        catch (HttpRequestException exception) when (IsReported && AdviceOn(exception.HttpRequestError) is { } advice)
        {
            lock (_lock)
            {
                if (_untried.Remove(request.RequestUri!.Authority) && _untried.Count == 0)
                {
                    output.Note($"Cannot connect to {string.Join(", ", addresses)}. {advice} Retrying; press Ctrl+C to stop.");
                }
            }

            throw;
        }
    }

    // Behind a proxy, an outage is a response. So is a service that has stopped.
    private void NoteUnavailable(HttpResponseMessage response)
    {
        var status = (int)response.StatusCode;
        var wasUnavailable = _isUnavailable;
        _isUnavailable = status is 502 or 503 or 504;
        if (_isUnavailable && !wasUnavailable && reportsOutages())
        {
            output.Note($"The service is unavailable (HTTP {status}). 'synod status' may say why. Retrying; press Ctrl+C to stop.");
        }
    }

    private static string? AdviceOn(HttpRequestError error) => error switch
    {
        HttpRequestError.ConnectionError => $"Start a server with 'synod serve', or check --server and {CommonOptions.ServerVariable}.",
        HttpRequestError.NameResolutionError => $"The host name is unknown: check --server and {CommonOptions.ServerVariable}.",
        HttpRequestError.SecureConnectionError => "TLS failed: check that the server uses HTTPS, and that its certificate is trusted.",
        _ => null,
    };
}
