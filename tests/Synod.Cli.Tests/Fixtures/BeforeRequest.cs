namespace Synod.Cli.Tests;

/// <summary>Does something once, before the first request whose path has a given part.</summary>
internal sealed class BeforeRequest(string path, Func<Task> work) : DelegatingHandler(new SocketsHttpHandler())
{
    private Func<Task>? _work = work;

    /// <summary>The method that the request must have; null for any.</summary>
    public HttpMethod? Method { get; init; }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var hasMethod = Method is null || request.Method == Method;
        if (hasMethod && request.RequestUri!.AbsolutePath.Contains(path, StringComparison.Ordinal) && _work is { } now)
        {
            _work = null;
            await now();
        }

        return await base.SendAsync(request, cancellationToken);
    }
}
