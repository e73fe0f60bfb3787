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
    /// <exception cref="SynodException">See the derived types.</exception>
    public ConfiguredTaskAwaitable<ApiAnswer> SendAsync(ApiRequest request, CancellationToken cancellationToken) =>
        SendWithRetriesAsync(request, cancellationToken).ConfigureAwait(ResumesInContext);

    /// <summary>Sends a request, and reads the body of the answer.</summary>
    /// <exception cref="SynodException">See the derived types.</exception>
    public ConfiguredTaskAwaitable<T> AskAsync<T>(ApiRequest request, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class
    {
        return ReadAsync().ConfigureAwait(ResumesInContext);

        async Task<T> ReadAsync() => (await SendAsync(request, cancellationToken)).Read(type);
    }

    protected abstract Task<ApiAnswer> SendWithRetriesAsync(ApiRequest request, CancellationToken cancellationToken);
}
