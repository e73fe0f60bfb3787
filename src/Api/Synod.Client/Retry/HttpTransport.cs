using System.Net;
using System.Net.Http.Headers;

namespace Synod.Client;

/// <summary>Sends requests over HTTP.</summary>
/// <param name="clock">Converts a date in <c>Retry-After</c> to a wait.</param>
internal sealed class HttpTransport(HttpClient http, TimeProvider clock) : IApiTransport
{
    public static HttpTransport Of(HttpClient http, SynodClientOptions? options) => new(http, options?.Clock ?? TimeProvider.System);

    public async Task<ApiAnswer> SendAsync(
        Uri server, ApiRequest request, string? apiKey, TimeSpan attemptTime, CancellationToken cancellationToken)
    {
        using var message = MessageOf(request, server, apiKey);
        using var response = await http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        if (message.Method != request.Method)
        {
            // The application's own HTTP client has followed a redirect with a GET, whose answer would pass for the write's.
            return new ApiAnswer((int)HttpStatusCode.Redirect, [], null) { Location = message.RequestUri };
        }

        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        return new ApiAnswer((int)response.StatusCode, body, RetryAfter(response))
        {
            NextPage = ApiAnswer.NextPageIn(Header(response, "Link")),
            Location = response.IsSuccessStatusCode ? null : response.Headers.Location,
            IsOfWrite = request.IsWrite,
            Silo = Header(response, LeaderHints.SiloHeader),
            Leader = Header(response, LeaderHints.LeaderHeader),
        };
    }

    private static HttpRequestMessage MessageOf(ApiRequest request, Uri server, string? apiKey)
    {
        var message = new HttpRequestMessage(request.Method, new Uri(server, request.Path));
        message.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue(request.Accept));
        if (apiKey is not null)
        {
            message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", apiKey);
        }

        if (request.Body is not null)
        {
            message.Content = new ByteArrayContent(request.Body);
            message.Content.Headers.ContentType = new MediaTypeHeaderValue(request.ContentType);
        }
        else if (request.IsWrite)
        {
            // An empty body, on purpose. The transport silently resends a request without a body when the server hangs up. If that second
            // connection were refused, the request would look unsent, although the first one may have delivered it.
            message.Content = new ByteArrayContent([]);
        }

        return message;
    }

    private static string? Header(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var values) ? values.ToString() : null;

    private TimeSpan? RetryAfter(HttpResponseMessage response)
    {
        var wanted = response.Headers.RetryAfter;
        var delay = wanted?.Delta ?? (wanted?.Date - clock.GetUtcNow());
        return delay < TimeSpan.Zero ? TimeSpan.Zero : delay;
    }
}
