using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Client.Tests;
using Synod.Engine.Hosts;
using Synod.Storage.Memory;

namespace Synod.Grains.Tests;

/// <summary>When a silo says that it takes part in the cluster.</summary>
public class SiloReadinessTests
{
    [Fact]
    public async Task A_silo_that_stood_still_is_ready_again_once_it_can_read_the_members()
    {
        var (clock, members) = (new ManualTimeProvider(), new Members());
        using var signer = new TestSigner();
        var none = Engine.Votes.StoreAcceptors.Fixed([]);
        var host = new HostPorts(none, new MemoryShardIndex(), signer, new SeededEntropy(1), clock, "test");
        var ports = new ClusterPorts(host) { Store = "test" };
        using var readiness = new SiloReadiness(new Host(), members, ports, NullLogger<SiloReadiness>.Instance);
        readiness.Join();
        Assert.Null(readiness.Unavailable);

        members.AreReadable = false;
        await clock.Waits.ReadAsync();
        clock.Advance(4 * Engine.Ports.Timeouts.Standstill);
        await clock.Waits.WaitToReadAsync();
        Assert.NotNull(readiness.Unavailable);

        members.AreReadable = true;
        await clock.Waits.ReadAsync();
        clock.Advance(TimeSpan.FromSeconds(1));
        await clock.Waits.WaitToReadAsync();
        Assert.Null(readiness.Unavailable);
    }

    private sealed class Members : IClusterMembershipService
    {
        public volatile bool AreReadable = true;

        public ClusterMembershipSnapshot CurrentSnapshot => throw new NotSupportedException();

        public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => throw new NotSupportedException();

        public ValueTask Refresh(MembershipVersion minimumVersion, CancellationToken cancellationToken) =>
            AreReadable ? default : throw new TimeoutException("The table does not answer.");

        public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();
    }

    private sealed class Host : IHostApplicationLifetime
    {
        public CancellationToken ApplicationStarted => default;

        public CancellationToken ApplicationStopping => default;

        public CancellationToken ApplicationStopped => default;

        public void StopApplication()
        {
        }
    }
}
