using System.Text.Json;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Hosting;

/// <summary>Asks the routes that a read replica or a service answers without a key.</summary>
/// <param name="timeout">How long a request may take; null for the three seconds of a process that serves.</param>
public sealed class HttpReplicaProbe(TimeSpan? timeout = null) : IReplicaProbe
{
    private const int MaxAnswer = 1 << 20;

    // No redirects: any reader can name an address. Lazy, since most stores have no read replicas.
    private static readonly Lazy<HttpClient> Http = new(() => new HttpClient(
        new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, PooledConnectionLifetime = TimeSpan.FromMinutes(1) })
    {
        MaxResponseContentBufferSize = MaxAnswer,
    });

    /// <inheritdoc/>
    public async Task<ReplicaReport> AskAsync(string address, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(
            GetAsync(address + "/health/timeline", cancellationToken), GetAsync(address + "/health/key-changes", cancellationToken));
        return new ReplicaReport(address, answers[0] is { } role ? ReadRole(role) : null, answers[1]);
    }

    /// <summary>The text at a URL; null if there is no answer in time, or an error.</summary>
    public async Task<string?> GetAsync(string url, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout ?? Timeouts.ReplicaProbe);
        try
        {
            return await Http.Value.GetStringAsync(new Uri(url), limit.Token);
        }
        catch (Exception e)
            when (e is HttpRequestException or OperationCanceledException or UriFormatException or InvalidOperationException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    // Origin and key go into the log, so they must be what they claim to be.
    private static ServiceRole? ReadRole(string json)
    {
        try
        {
            return JsonSerializer.Deserialize<RoleText>(json, NodeJson.Options) is { Role: "follower" or "service", Key.Length: 8 } text
                && StoreOptions.IsOrigin(text.Origin) && text.Key.All(char.IsAsciiHexDigitLower)
                && Timestamp.TryParse(text.NewestBlock, out var newest)
                    ? new ServiceRole(text.Role == "follower", text.Origin, text.Key, newest)
                    : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed record RoleText(string Role, string Origin, string Key, string NewestBlock);
}
