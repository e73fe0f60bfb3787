using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Synod.Client;

/// <summary>Takes a client's requests to the routes of the API, and retries them: over HTTP, or to an embedded ledger.</summary>
internal abstract class ApiSender
{
    /// <summary>How long a request for events may wait for the first one.</summary>
    public abstract int EventWaitSeconds { get; }

    /// <summary>True if code that awaits a request resumes in its synchronization context.</summary>
    protected abstract bool ResumesInContext { get; }

    /// <summary>True if a stream of events should outlast this failure of one read.</summary>
    public abstract bool IsOutage(SynodException failure);

    /// <summary>Sends a request, and returns the first successful answer.</summary>
    /// <param name="method">The client's method, which names the span.</param>
    /// <exception cref="SynodException">See the derived types.</exception>
    public ConfiguredTaskAwaitable<ApiAnswer> SendAsync(
        ApiRequest request, CancellationToken cancellationToken, [CallerMemberName] string method = "")
    {
        var sending = ClientTracing.CreateCall(method, request) is { } span
            ? SendInAsync(span, request, cancellationToken)
            : SendWithRetriesAsync(request, cancellationToken);
        return sending.ConfigureAwait(ResumesInContext);
    }

    /// <summary>Sends a request, and reads the body of the answer.</summary>
    /// <exception cref="SynodException">See the derived types.</exception>
    public ConfiguredTaskAwaitable<T> AskAsync<T>(
        ApiRequest request, JsonTypeInfo<T> type, CancellationToken cancellationToken, [CallerMemberName] string method = "")
        where T : class
    {
        return ReadAsync().ConfigureAwait(ResumesInContext);

        async Task<T> ReadAsync() => (await SendAsync(request, cancellationToken, method)).Read(type);
    }

    protected abstract Task<ApiAnswer> SendWithRetriesAsync(ApiRequest request, CancellationToken cancellationToken);

    // A method of its own, so that a call without a span allocates no closure.
    private Task<ApiAnswer> SendInAsync(Activity span, ApiRequest request, CancellationToken cancellationToken) =>
        ClientTracing.RunInAsync(span, () => SendWithRetriesAsync(request, cancellationToken));
}
