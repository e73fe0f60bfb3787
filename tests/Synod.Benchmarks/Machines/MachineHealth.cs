using System.Net;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>Asks machines for their state.</summary>
/// <param name="urls">The address of each machine's HTTP API.</param>
internal sealed class MachineHealth(IReadOnlyList<Uri> urls) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(5) };

    /// <summary>True if <c>/health/whole</c> is 200 on all machines.</summary>
    /// <remarks>A version without that route must be ready, and each machine's status must show all processes and acceptors.</remarks>
    public async Task<bool> AreWholeAsync(CancellationToken cancellationToken)
    {
        for (var machine = 0; machine < urls.Count; machine++)
        {
            var answer = await AskAsync(machine, "health/whole", cancellationToken);
            var isWhole = answer == HttpStatusCode.NotFound
                ? await AskAsync(machine, "health/ready", cancellationToken) == HttpStatusCode.OK
                    && await ReadStatusAsync(machine, cancellationToken) is { } status && IsWhole(status)
                : answer == HttpStatusCode.OK;
            if (!isWhole)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The ledgers of which a machine leads a shard, by its own status. Empty if it does not answer.</summary>
    public async Task<IReadOnlyList<LedgerName>> FindLedAsync(int machine, CancellationToken cancellationToken) =>
    [
        .. ((await ReadStatusAsync(machine, cancellationToken))?.Shards ?? [])
            .Where(shard => shard.Leader?.StartsWith($"{urls[machine].Host}:", StringComparison.Ordinal) == true)
            .Select(shard => shard.Ledger),
    ];

    public void Dispose() => _http.Dispose();

    private bool IsWhole(ServiceDetails status) =>
        status.Processes.Count(process => process.Status == "ready" && process.Acceptors.All(one => one.Answers)) == urls.Count
        && !status.Warnings.Any(warning => warning.Contains("Acceptor", StringComparison.Ordinal));

    private async Task<HttpStatusCode?> AskAsync(int machine, string path, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri(urls[machine], path), cancellationToken);
            return answer.StatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task<ServiceDetails?> ReadStatusAsync(int machine, CancellationToken cancellationToken)
    {
        try
        {
            var options = new SynodClientOptions { Addresses = [urls[machine]], Retry = new RetryPolicy { MaxAttempts = 1 } };
            return await new SynodClient(_http, options).ReadStatusAsync(cancellationToken);
        }
        catch (SynodException)
        {
            return null;
        }
    }
}
