using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Storage.Memory;

namespace Synod.Grains.Tests;

/// <summary>When a silo says that it takes part in the cluster.</summary>
public class SiloReadinessTests
{
    [Fact]
    public async Task A_silo_that_stood_still_is_ready_again_once_it_can_read_the_members()
    {
        var (clock, members) = (new Clock(), new Members());
        using var signer = new TestSigner();
        var none = Runtime.StoreAcceptors.Fixed([]);
        var ports = new ClusterPorts(none, new MemoryShardIndex(), signer, new SeededEntropy(1), clock, "test") { Store = "test" };
        using var readiness = new SiloReadiness(new Host(), members, ports, NullLogger<SiloReadiness>.Instance);
        readiness.Join();
        Assert.Null(readiness.Unavailable);

        members.AreReadable = false;
        await clock.PassAsync(4 * Runtime.Timeouts.Standstill);
        await clock.UntilWaitingAsync();
        Assert.NotNull(readiness.Unavailable);

        members.AreReadable = true;
        await clock.PassAsync(TimeSpan.FromSeconds(1));
        await clock.UntilWaitingAsync();
        Assert.Null(readiness.Unavailable);
    }

    /// <summary>A clock that moves when somebody waits for it.</summary>
    private sealed class Clock : TimeProvider
    {
        private readonly Channel<Action> _waits = Channel.CreateUnbounded<Action>();
        private long _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _now);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _waits.Writer.TryWrite(() => callback(state));
            return new Timer();
        }

        public async Task UntilWaitingAsync() => await _waits.Reader.WaitToReadAsync().AsTask();

        /// <summary>Ends the wait that has begun, so much later.</summary>
        public async Task PassAsync(TimeSpan time)
        {
            var end = await _waits.Reader.ReadAsync().AsTask();
            Interlocked.Add(ref _now, time.Ticks);
            end();
        }

        private sealed class Timer : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) => true;

            public void Dispose()
            {
            }

            public ValueTask DisposeAsync() => default;
        }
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
