using System.Net.Http.Headers;

namespace Synod.Storage.AzureTables;

/// <summary>Lets a request that was sent to an emulator finish after its caller has given up, so that its connection survives.</summary>
/// <remarks>
/// Cancelling a request closes its connection. A busy Azurite accepts one connection in each round of its loop, and closed ones stay in its
/// queue. Each time-out would lengthen that queue, until no new connection is accepted in time.
/// </remarks>
/// <param name="network">Sends the requests.</param>
/// <param name="connections">How many are sent at once. The others wait here, where a cancellation costs no connection.</param>
/// <param name="grace">How long a request goes on without its caller.</param>
internal sealed class EmulatorHandler(HttpMessageHandler network, int connections, TimeSpan grace) : DelegatingHandler(network)
{
    private readonly SemaphoreSlim _free = new(connections);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // The caller disposes of its request when it gives up, so a copy is sent.
        var copy = await CopyAsync(request, cancellationToken);
        return await ExchangeAsync(copy, cancellationToken).WaitAsync(cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _free.Dispose();
        }

        base.Dispose(disposing);
    }

    private static async Task<HttpRequestMessage> CopyAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var copy = new HttpRequestMessage(request.Method, request.RequestUri);
        CopyHeaders(request.Headers, copy.Headers);
        if (request.Content is { } content)
        {
            copy.Content = new ByteArrayContent(await content.ReadAsByteArrayAsync(cancellationToken));
            CopyHeaders(content.Headers, copy.Content.Headers);
        }

        return copy;
    }

    private static void CopyHeaders(HttpHeaders from, HttpHeaders to)
    {
        foreach (var (name, values) in from.NonValidated)
        {
            to.TryAddWithoutValidation(name, values);
        }
    }

    private async Task<HttpResponseMessage> ExchangeAsync(HttpRequestMessage request, CancellationToken caller)
    {
        await _free.WaitAsync(caller);
        try
        {
            // A cancelled wait may still get a connection that becomes free just then.
            caller.ThrowIfCancellationRequested();
            using var limit = new CancellationTokenSource();
            await using var abandoned = caller.Register(() => limit.CancelAfter(grace));
            var response = await base.SendAsync(request, limit.Token);

            // Reading the body frees the connection, so a response without a caller holds only memory.
            await response.Content.LoadIntoBufferAsync(limit.Token);
            return response;
        }
        finally
        {
            _free.Release();
        }
    }
}
