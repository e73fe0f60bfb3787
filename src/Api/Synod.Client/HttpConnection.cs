namespace Synod.Client;

/// <summary>
/// What the injected clients of one registration share. Each injection gets a new client. They share the address in use, so that only the
/// first waits for a hung node, and the limit of calls in flight.
/// </summary>
internal sealed class HttpConnection
{
    private readonly SynodClientOptions? _options;
    private readonly ServiceAddresses? _nodes;
    private readonly CallLimiter _limiter;

    /// <param name="address">The service's address, or several separated by commas.</param>
    /// <exception cref="ArgumentException">The address is not a URL, or the limit of calls is below 1.</exception>
    public HttpConnection(string? address, SynodClientOptions? options)
    {
        var servers = Array.ConvertAll(
            (address ?? "").Split(',', StringSplitOptions.TrimEntries),
            one => Uri.TryCreate(one, UriKind.Absolute, out var server) && ServiceAddresses.IsOfService(server)
                ? server
                : throw new ArgumentException(
                    $"The service's address must be a URL such as http://127.0.0.1:5080, not '{one}'.", nameof(address)));
        BaseAddress = servers[0];
        _options = options;
        _nodes = (options?.Addresses is { Count: > 0 } given ? given : servers.Length > 1 ? servers : null) is { } several
            ? new ServiceAddresses(several)
            : null;
        _limiter = SynodClient.CreateLimiter(options);
    }

    public Uri BaseAddress { get; }

    public SynodClient CreateClient(HttpClient http, ClientDeclarations? declarations) =>
        new(HttpTransport.Of(http, _options), _options, _nodes ?? ServiceAddresses.Of(http, _options), _limiter, declarations);
}
