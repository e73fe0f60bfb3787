using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Synod.Grains.Tests;

/// <summary>What a balancer is told of a silo.</summary>
[Trait("Tier", "Thorough")]
public class ReadinessTests
{
    [Theory]
    [Trait("Tier", "Long")]
    [OnEachStore]
    public async Task A_silo_is_starting_until_it_is_active_and_draining_once_it_leaves(StoreKind store)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        var seen = new ConcurrentQueue<string>();
        await using (var cluster = await LedgerCluster.StartAsync(disks, silos: 1, configure: silo => silo.Services
            .AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(services => new LifecycleWitness(services, seen))))
        {
            Assert.Equal(["before: Starting", "after: ready"], seen);
            await cluster.StopAsync(cluster.Silos[0]);
        }

        Assert.Equal(["before: Starting", "after: ready", "leaving: Draining", "left: Draining"], seen);
    }

    [Theory]
    [OnEachStore(IsSlow = true)]
    public async Task A_silo_that_is_told_to_stop_says_so_at_once_and_still_answers(StoreKind store)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        await using var cluster = await LedgerCluster.StartAsync(disks);
        await using var leaving = await SiloGateway.StartAsync(cluster.Silos[0]);
        await using var staying = await SiloGateway.StartAsync(cluster.Silos[1]);
        using var http = new HttpClient();
        await UntilReadyAsync(http, leaving);

        cluster.Silos[0].ServiceProvider.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        var answer = await http.GetAsync(leaving.Url + "/health/ready");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
        Assert.Contains("urn:synod:problem:draining", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync(leaving.Url + "/v1/ledgers")).StatusCode);
        await UntilReadyAsync(http, staying);
    }

    // A silo that was starved for some seconds is not ready until its next beat. One that drains is never ready again.
    private static Task<HttpStatusCode> UntilReadyAsync(HttpClient http, SiloGateway silo) => Eventually.ReadAsync(
        async () => (await http.GetAsync(silo.Url + "/health/ready")).StatusCode, status => status == HttpStatusCode.OK);
}
