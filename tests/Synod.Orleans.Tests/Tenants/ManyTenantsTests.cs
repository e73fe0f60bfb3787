using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Engine.Hosts;
using Synod.Grains;
using Synod.Ledger;
using Xunit.Abstractions;
using static Synod.Orleans.Tests.TenantCluster;

namespace Synod.Orleans.Tests;

/// <summary>Thousands of tenants on three silos.</summary>
[Trait("Tier", "Long")]
[Collection(nameof(CountedCluster))]
public sealed class ManyTenantsTests(ITestOutputHelper output)
{
    private const int Tenants = 2_000;
    private const int Broken = 7;

    private static readonly ParallelOptions AtOnce = new() { MaxDegreeOfParallelism = 16 };

    // The silos to which the load balancer sends requests, each with the token that ends those requests.
    private readonly ConcurrentDictionary<InProcessSiloHandle, CancellationTokenSource> _serving = new();
    private int _calls;

    [Fact]
    public async Task Each_tenant_gets_its_own_events_in_order_through_a_kill_and_a_rollout_beside_one_that_fails()
    {
        await using var tenants = new TenantCluster(sleepAfter: TimeSpan.FromSeconds(2));
        tenants.App.BrokenKeys = $"{Tenant(Broken)}/";
        for (var silo = 0; silo < 3; silo++)
        {
            _serving[await tenants.StartSiloAsync()] = new();
        }

        var signedUp = 0;
        var signUps = Parallel.ForAsync(0, Tenants, AtOnce, async (tenant, _) =>
        {
            await CallAsync((client, stop) => client.CreateLedgerAsync(Tenant(tenant), cancellationToken: stop));
            await CallAsync((client, stop) => client.SubmitAsync(Tenant(tenant), Pay($"{tenant}-first"), stop));
            await CallAsync((client, stop) => client.SubmitAsync(Tenant(tenant), Pay($"{tenant}-second"), stop));
            Interlocked.Increment(ref signedUp);
        });
        await Eventually.TrueAsync(() => signUps.IsCompleted || (signedUp >= Tenants / 5 && tenants.App.Sender is not null));

        // The delivering silo is killed, and then the other two are replaced too.
        ChartRule fees = new("fees") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited };
        tenants.Declaration = new() { Chart = [.. FirstChart, fees], EarlierCharts = [FirstChart] };
        var sender = tenants.App.Sender;
        foreach (var old in tenants.Silos.OrderByDescending(silo => silo.SiloAddress.Equals(sender)).ToArray())
        {
            output.WriteLine($"A silo ends after {signedUp} sign-ups.");
            _serving.TryRemove(old, out var requests);
            await (old.SiloAddress.Equals(sender) ? tenants.Cluster.KillSiloAsync(old) : tenants.Cluster.StopSiloAsync(old));
            await requests!.CancelAsync();
            _serving[await tenants.StartSiloAsync()] = new();
        }

        await signUps;

        // Only the new chart has this account.
        var fee = new Transfer(AccountId.Parse("fees"), AccountId.Parse("wallets:ada"), new Amount(1));
        await Parallel.ForAsync(0, Tenants, AtOnce, async (tenant, _) => await CallAsync(
            (client, stop) => client.SubmitAsync(Tenant(tenant), new SubmitTransaction(TransactionId.Parse($"{tenant}-fee"), fee), stop)));

        await Eventually.TrueAsync(() => tenants.App.Calls.DistinctBy(call => call.Subject).Count() == 3 * (Tenants - 1));
        output.WriteLine($"{tenants.App.Calls.Count} calls have delivered {3 * (Tenants - 1)} events.");
        var arrived = tenants.App.Calls.ToLookup(call => call.Key, call => call.Subject);
        Assert.Equal(Tenants - 1, arrived.Count);
        Assert.All(Enumerable.Range(0, Tenants).Except([Broken]), tenant => Assert.Equal(
            [$"{tenant}-first", $"{tenant}-second", $"{tenant}-fee"], arrived[$"{Tenant(tenant)}/wallets:ada"].Distinct()));
        await Eventually.ReadAsync(
            () => tenants.Client.ReadStatusAsync(),
            status => status.Warnings.Count(text => text.Contains($"It fails for '{Tenant(Broken)}' on", StringComparison.Ordinal)) == 3);
    }

    [Fact]
    public async Task Sleeping_tenants_add_no_request_to_an_idle_minute_or_to_the_start_of_a_silo()
    {
        var few = await CountAsync(tenantsPerSilo: 67);
        var many = await CountAsync(tenantsPerSilo: 667);

        // The numbers of polls vary with the machine's speed. One request for each tenant would add 1,800.
        Assert.InRange(many.Idle, 0, few.Idle + 200);
        Assert.InRange(many.Start, 0, few.Start + 200);
    }

    // Sends a call again if its silo has ended, as the tenant's browser would.
    private async Task CallAsync(Func<ISynodClient, CancellationToken, Task> call)
    {
        while (true)
        {
            var serving = _serving.ToArray();
            var (silo, requests) = serving[Interlocked.Increment(ref _calls) % serving.Length];
            try
            {
                await call(ClientOf(silo), requests.Token);
                return;
            }
            catch (Exception) when (!_serving.ContainsKey(silo))
            {
                // Each call is idempotent.
            }
        }
    }

    private async Task<(int Idle, int Start)> CountAsync(int tenantsPerSilo)
    {
        var app = new Subscribers();
        await using var cluster = new CountedCluster(3, accounts: 1, silo => app.AddTo(silo).AddSynodClient()
            .AddSynodSubscriptions<IWatcher>("tenant-", new() { Query = new() { Prefix = "till" } })
            .Services.DeclareSynodLedgers("tenant-", new() { Chart = Bank.Chart }));
        await cluster.StartAsync(tenantsPerSilo);
        await Eventually.TrueAsync(() => app.Calls.DistinctBy(call => call.Key).Count() == cluster.Ledgers.Length);

        // The directory and the oldest ledger stay awake.
        await Eventually.TrueAsync(async () =>
        {
            await PassAsync(TimeSpan.FromHours(2));
            return cluster.All<SiloShards>().Sum(shards => shards.ListRecent().Heads.Length) == 2;
        });
        await PassAsync(TimeSpan.FromMinutes(5));
        await PassAsync(TimeSpan.FromMinutes(1));
        Take("the sign-ups");

        await PassAsync(TimeSpan.FromMinutes(1));
        var idle = Take("an idle minute");

        // The subscription starts again too.
        await cluster.KillAsync(cluster.Silos.Single(silo => silo.SiloAddress.Equals(app.Sender)));
        await cluster.ReplaceSiloAsync();
        await PassAsync(TimeSpan.FromMinutes(1));
        return (idle, Take("a start"));

        // Until the subscription has read the changes of that time, as it does once a minute.
        async Task PassAsync(TimeSpan time)
        {
            await cluster.PassAsync(time);
            await Eventually.TrueAsync(
                () => app.FindStored<PrefixWatchState>(Key) is { Behind: [] } state && state.CompleteAt >= cluster.Now);
        }

        int Take(string what)
        {
            var costs = cluster.TakeCosts();
            var counts = costs.OfLedgerClock.Where(one => !one.Key.EndsWith(".KeepAsync", StringComparison.Ordinal)).ToDictionary();
            counts["grain storage"] = app.StorageRequests.Count;

            // The other kinds count rows. A silo without an index reads the list of ledgers, many blocks with each request.
            counts[Costs.DirectoryReads] = costs.CountRequests(Costs.DirectoryReads);
            app.StorageRequests.Clear();
            output.WriteLine($"{cluster.Ledgers.Length} tenants, {what}: {counts.Values.Sum()} {string.Join(' ', counts)}");
            return counts.Values.Sum();
        }
    }
}
