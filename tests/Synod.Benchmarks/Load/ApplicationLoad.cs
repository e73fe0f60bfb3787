using System.Net.Http.Json;
using Synod.OverloadApp;

namespace Synod.Benchmarks;

/// <summary>A load that processes of the benchmarks' application make themselves, through <c>ISynodClient</c>.</summary>
/// <param name="apps">The processes. The load's connections are dealt to them, and each pays into all ledgers.</param>
/// <param name="plan">Single real payments, on ledgers with one shard.</param>
/// <param name="ledgers">The names of the ledgers.</param>
internal sealed class ApplicationLoad(IReadOnlyList<ServerProcess> apps, LoadPlan plan, IReadOnlyList<string> ledgers) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
    private readonly string[] _accounts = [.. plan.Mix().Accounts.Names.Select(name => name.Value)];
    private int _offers;

    /// <summary>Prepares a part of the load.</summary>
    /// <param name="first">The number of its first transaction.</param>
    public ILoadPhase Begin(long first, TimeSpan duration) => new Phase(this, first, duration);

    public void Dispose() => _http.Dispose();

    private Task<TenantResult[]> OfferAsync(TimeSpan duration, CancellationToken stop) => Task.WhenAll(apps.Select((app, number) =>
    {
        // Each process begins with other ledgers, so that few payments share a block.
        var skipped = number * ledgers.Count / apps.Count;
        var callers = (plan.Connections + number) / apps.Count;
        var offer = new TenantOffer(
            [.. ledgers.Skip(skipped), .. ledgers.Take(skipped)], _accounts, callers, duration.TotalSeconds, Seed: _offers++);
        return SendAsync(app, offer, stop);
    }));

    private async Task<TenantResult> SendAsync(ServerProcess app, TenantOffer offer, CancellationToken stop)
    {
        using var response = await _http.PostAsJsonAsync(new Uri(app.Address.Url, "tenants"), offer, stop);
        return response.IsSuccessStatusCode
            ? (await response.Content.ReadFromJsonAsync<TenantResult>(stop))!
            : throw new BenchmarkException($"A payment of the application has failed:\n{app.LastLines}");
    }

    private sealed class Phase(ApplicationLoad load, long first, TimeSpan duration) : ILoadPhase
    {
        public long Next => first + Tally.Created;

        public LatencyHistogram Latencies { get; } = new();

        public Tally Tally { get; private set; }

        public async Task RunAsync(CancellationToken cancellationToken)
        {
            foreach (var result in await load.OfferAsync(duration, cancellationToken))
            {
                Tally += new Tally(result.LatenciesMs.Length, result.Amount, Refused: 0, Example: null);
                Array.ForEach(result.LatenciesMs, latency => Latencies.Add(TimeSpan.FromMilliseconds(latency)));
            }
        }
    }
}
