using System.Net;
using System.Runtime.ExceptionServices;
using Azure;

namespace Synod.Storage.AzureTables;

/// <summary>
/// Sends the first try of an insert past the SDK, which takes longer to build, sign and copy a small request than the network takes to
/// send it. It lies under the SDK's client of one table, as the handler of that client's requests.
/// </summary>
/// <remarks>
/// <para>
/// It has no credentials. For a second, it reuses the address and the headers of an insert that the SDK has sent. That is valid because
/// neither a token nor the signature of Shared Key Lite depends on the body: the signature covers the date and the table.
/// </para>
/// <para>
/// It has no retries and no errors either. If a try does not succeed, the SDK is called, and gets that response or exception as the outcome
/// of its own first try. So the service gets as many requests as without the shortcut, and the caller gets the same result.
/// </para>
/// </remarks>
/// <param name="tryTimeout">The SDK's limit for one try.</param>
internal sealed class InsertShortcut(HttpMessageHandler network, TimeSpan tryTimeout, TimeProvider time) : DelegatingHandler(network)
{
    private const string RequestId = "x-ms-client-request-id";

    // The service accepts a date for 15 minutes, and the SDK replaces a token minutes before it expires.
    private static readonly TimeSpan ModelLifetime = TimeSpan.FromSeconds(1);

    // The headers that belong to a single request.
    private static readonly HashSet<string> OwnHeaders =
        new([RequestId, "traceparent", "tracestate", "baggage"], StringComparer.OrdinalIgnoreCase);

    private readonly AsyncLocal<FirstTry?> _insertOfSdk = new();
    private volatile Model? _model;

    /// <summary>Inserts an entity.</summary>
    /// <param name="body">The entity's JSON.</param>
    /// <param name="insertBySdk">The SDK's insert of the same entity, which must send its requests through this handler.</param>
    public async Task<Response> InsertAsync(ReadOnlyMemory<byte> body, Func<Task<Response>> insertBySdk)
    {
        if (_model is not { } model || time.GetElapsedTime(model.SentAt) >= ModelLifetime)
        {
            return await ContinueInSdkAsync(new FirstTry(), insertBySdk).ConfigureAwait(false);
        }

        FirstTry failed;
        var id = Guid.NewGuid().ToString();
        using (var request = model.RequestWith(id, body))
        using (var limit = new CancellationTokenSource(tryTimeout, time))
        {
            try
            {
                var response = await base.SendAsync(request, limit.Token).ConfigureAwait(false);
                if (response.StatusCode == HttpStatusCode.NoContent && response.Headers.NonValidated.TryGetValues("ETag", out var version))
                {
                    response.Dispose();
                    return new InsertedResponse(version.ToString()) { ClientRequestId = id };
                }

                failed = new FirstTry { Response = response };
            }
            catch (Exception error)
            {
                failed = new FirstTry { Error = ExceptionDispatchInfo.Capture(error) };
            }
        }

        return await ContinueInSdkAsync(failed, insertBySdk).ConfigureAwait(false);
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (_insertOfSdk.Value is not { } firstTry)
        {
            return base.SendAsync(request, cancellationToken);
        }

        _model = Model.Of(request, time.GetTimestamp());
        return firstTry.TakeOutcome() is { } response ? Task.FromResult(response) : base.SendAsync(request, cancellationToken);
    }

    private async Task<Response> ContinueInSdkAsync(FirstTry firstTry, Func<Task<Response>> insertBySdk)
    {
        _insertOfSdk.Value = firstTry;
        try
        {
            return await insertBySdk().ConfigureAwait(false);
        }
        finally
        {
            // The SDK has not taken it if it got no token.
            firstTry.Response?.Dispose();
        }
    }

    /// <summary>The outcome of a try that the SDK has not seen yet. It is empty if no try was made.</summary>
    private sealed class FirstTry
    {
        public HttpResponseMessage? Response { get; set; }

        public ExceptionDispatchInfo? Error { get; set; }

        /// <summary>Returns the response or throws the exception, once. After that, it returns null.</summary>
        public HttpResponseMessage? TakeOutcome()
        {
            var response = Response;
            var error = Error;
            Response = null;
            Error = null;
            error?.Throw();
            return response;
        }
    }

    /// <summary>All that the inserts into a table have in common.</summary>
    private sealed record Model(Uri Address, (string Name, string Value)[] Headers, string ContentType, long SentAt)
    {
        public static Model Of(HttpRequestMessage insert, long now)
        {
            var shared = insert.Headers.NonValidated
                .Where(header => !OwnHeaders.Contains(header.Key))
                .Select(header => (header.Key, header.Value.ToString()));
            return new Model(insert.RequestUri!, [.. shared], insert.Content!.Headers.NonValidated["Content-Type"].ToString(), now);
        }

        public HttpRequestMessage RequestWith(string id, ReadOnlyMemory<byte> body)
        {
            var request = new HttpRequestMessage(HttpMethod.Post, Address) { Content = new ReadOnlyMemoryContent(body) };
            request.Content.Headers.TryAddWithoutValidation("Content-Type", ContentType);
            request.Headers.TryAddWithoutValidation(RequestId, id);
            foreach (var (name, value) in Headers)
            {
                request.Headers.TryAddWithoutValidation(name, value);
            }

            return request;
        }
    }
}
