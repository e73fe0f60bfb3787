using System.Net;

namespace Synod.Grains;

/// <summary>Turns the messages of a client into <see cref="ApiCall"/>s. It opens no connection.</summary>
internal sealed class ApiHandler(Func<ApiCall, CancellationToken, Task<ApiReply>> send) : HttpMessageHandler
{
    // SynodClient sets this option of each message.
    private static readonly HttpRequestOptionsKey<TimeSpan> AttemptTimeKey = new("Synod.AttemptTime");

    /// <summary>A client on this handler. Its address only appears in error messages.</summary>
    public HttpClient CreateClient() => new(this) { BaseAddress = new Uri("http://orleans"), Timeout = Timeout.InfiniteTimeSpan };

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var call = new ApiCall(
            request.Method.Method, request.RequestUri!.PathAndQuery, request.Headers.Authorization?.ToString(),
            request.Headers.Accept.ToString(), request.Content?.Headers.ContentType?.ToString(),
            request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken),
            request.Options.TryGetValue(AttemptTimeKey, out var attemptTime) ? attemptTime : null);
        var reply = await send(call, cancellationToken).WaitAsync(cancellationToken);

        // The gateway answers a cancelled request too, with a status for its logs.
        cancellationToken.ThrowIfCancellationRequested();
        var response = new HttpResponseMessage((HttpStatusCode)reply.Status) { Content = new ByteArrayContent(reply.Body) };
        response.Headers.TryAddWithoutValidation("Retry-After", reply.RetryAfter);
        response.Headers.TryAddWithoutValidation("Link", reply.Link);
        return response;
    }
}
