using System.Net.Http.Json;
using Synod.Client;
using Synod.Ledger;
using Synod.OverloadApp;

namespace Synod.Benchmarks;

/// <summary>Measures a cluster while it is calm, and then offers it more than it can serve.</summary>
internal sealed class OverloadBench(OverloadCluster cluster, CallWay way, OverloadPlan plan, CancellationToken stop) : IDisposable
{
    // Each application's callers for the calm rate: as many as its client, or a silo, lets run at once.
    private const int CalmCallers = 1_024;
    private const double RampSeconds = 5;
    private const double CalmSeconds = 12;
    private const double LatencySeconds = 3;

    private static readonly TimeSpan SamplePeriod = TimeSpan.FromSeconds(1);
    private static readonly LedgerName Ledger = LedgerName.Parse(Offer.Ledger);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = cluster.Silos[0].Address.Url,
        Timeout = Timeout.InfiniteTimeSpan,
    };

    private int _payees;

    /// <summary>The payments that it acknowledges in a second, if all callers wait for their responses.</summary>
    private double CalmRate { get; set; }

    /// <summary>The median latency of a lone payment.</summary>
    private double CalmMs { get; set; }

    private SynodClient Client => field ??= new SynodClient(_http);

    /// <summary>Opens the ledger, warms the processes up, slows the votes, and measures the calm figures.</summary>
    public async Task PrepareAsync()
    {
        await Client.CreateLedgerAsync(Ledger, cancellationToken: stop);
        await Client.OpenAccountAsync(Ledger, BenchAccount.Open(AccountId.Parse(Offer.Payer)), stop);
        var payee = await OpenPayeeAsync();
        await OfferAsync(new Offer(payee, LatencySeconds) { Callers = 64 });
        await cluster.SlowVotesAsync(plan.VoteDelay);
        CalmMs = await MeasureLatencyAsync(payee);

        // The first seconds open the connections and fill the queues.
        var calm = await OfferAsync(new Offer(payee, RampSeconds + CalmSeconds) { Callers = CalmCallers });
        CalmRate = CountBetween(calm, RampSeconds, RampSeconds + CalmSeconds) / CalmSeconds;
        if (CalmRate == 0 || calm.Any(result => result.Refused + result.Unknown > 0))
        {
            throw new BenchmarkException("The cluster does not serve a calm load. Use a shorter --vote-ms.");
        }
    }

    /// <summary>Offers a multiple of the calm rate.</summary>
    /// <param name="times">The multiple.</param>
    /// <param name="outage">For how long the database is frozen first, while the payments arrive already.</param>
    /// <exception cref="BenchmarkException">A process has ended, or the ledger contradicts what its callers were told.</exception>
    public async Task<OverloadResult> RunAsync(double times, TimeSpan outage)
    {
        var payee = await OpenPayeeAsync();
        var earlierDemotions = ListDemotions();
        var seconds = (outage + plan.Duration).TotalSeconds;
        var offering = OfferAsync(new Offer(payee, seconds) { Rate = CalmRate * times / cluster.Apps.Count });
        await FreezeDatabaseAsync(outage);
        var memory = await WatchMemoryAsync(offering);
        var results = await offering;
        await Pause.ForAsync(OverloadPlan.Recovery, stop);
        var laterMs = await MeasureLatencyAsync(await OpenPayeeAsync());

        var acknowledged = results.Sum(result => result.AcknowledgedAt.Length);
        var refused = results.Sum(result => result.Refused);
        var unknown = results.Sum(result => result.Unknown);
        await CheckBalanceAsync(payee, acknowledged, unknown);
        return new OverloadResult(way, outage.TotalSeconds, CalmRate, CalmMs)
        {
            Offered = (acknowledged + refused + unknown) / seconds / CalmRate,
            Served = CountBetween(results, outage.TotalSeconds, seconds) / plan.Duration.TotalSeconds / CalmRate,
            Acknowledged = acknowledged,
            Refused = refused,
            Unknown = unknown,
            SiloMib = memory >> 20,
            Demotions = [.. ListDemotions().Skip(earlierDemotions.Length)],
            LaterMs = laterMs,
        };
    }

    public void Dispose() => _http.Dispose();

    private static int CountBetween(OfferResult[] results, double fromSecond, double toSecond) =>
        results.Sum(result => result.AcknowledgedAt.Count(at => at > fromSecond && at <= toSecond));

    private async Task<string> OpenPayeeAsync()
    {
        var payee = $"shop:{++_payees}";
        await Client.OpenAccountAsync(Ledger, BenchAccount.Open(AccountId.Parse(payee)), stop);
        return payee;
    }

    private Task<OfferResult[]> OfferAsync(Offer offer) => Task.WhenAll(cluster.Apps.Select(app => OfferAsync(app, offer)));

    private async Task<OfferResult> OfferAsync(ServerProcess app, Offer offer)
    {
        try
        {
            using var response = await _http.PostAsJsonAsync(new Uri(app.Address.Url, "offer"), offer, stop);
            return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<OfferResult>(stop))!;
        }
        catch (HttpRequestException e)
        {
            throw new BenchmarkException($"The application has failed: {e.Message}\n{app.LastLines}");
        }
    }

    private async Task<double> MeasureLatencyAsync(string payee)
    {
        var result = await OfferAsync(cluster.Apps[0], new Offer(payee, LatencySeconds) { Callers = 1 });
        return result.Refused + result.Unknown == 0 ? result.MedianMs : throw new BenchmarkException("A lone payment has failed.");
    }

    private async Task FreezeDatabaseAsync(TimeSpan outage)
    {
        if (outage == TimeSpan.Zero)
        {
            return;
        }

        await cluster.Postgres.FreezeAsync();
        await Pause.ForAsync(outage, stop);
        await cluster.Postgres.ThawAsync();
    }

    /// <returns>The most resident memory of a silo.</returns>
    private async Task<long> WatchMemoryAsync(Task offering)
    {
        var most = 0L;
        do
        {
            if (cluster.Silos.FirstOrDefault(silo => silo.HasEnded) is { } ended)
            {
                throw new BenchmarkException($"A silo has ended:\n{ended.LastLines}");
            }

            most = Math.Max(most, cluster.Silos.Max(silo => silo.Usage().Memory));
        }
        while (await Task.WhenAny(offering, Pause.ForAsync(SamplePeriod, CancellationToken.None)) != offering);

        var full = cluster.Silos.FirstOrDefault(silo => silo.Output.Contains(nameof(OutOfMemoryException), StringComparison.Ordinal));
        return full is null ? most : throw new BenchmarkException($"A silo has run out of memory:\n{full.LastLines}");
    }

    // Each silo logs each demotion that it learns of.
    private string[] ListDemotions() => cluster.Silos
        .Select(silo => Array.FindAll(silo.Lines, line => line.Contains(" is demoted, ", StringComparison.Ordinal)))
        .MaxBy(lines => lines.Length)!;

    private async Task CheckBalanceAsync(string payee, long acknowledged, long unknown)
    {
        var account = await Client.ReadAccountAsync(Ledger, AccountId.Parse(payee), cancellationToken: stop);
        var booked = (long)account.CreditsPosted.Value;
        if (booked < acknowledged || booked > acknowledged + unknown)
        {
            throw new BenchmarkException($"{booked:N0} payments are booked, but {acknowledged:N0} acknowledged and {unknown:N0} unknown.");
        }
    }
}
