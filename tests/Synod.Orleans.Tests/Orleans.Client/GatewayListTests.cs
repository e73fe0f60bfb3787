using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Synod.Orleans.Tests;

/// <summary>How often a client app reads the list of gateways, for which Orleans asks every second.</summary>
public sealed class GatewayListTests
{
    [Theory]
    [InlineData(5, 1, 60)]
    [InlineData(6, 1, 6)]
    [InlineData(6, -1, 33)]
    public async Task A_long_list_is_read_seldom_unless_a_connection_was_lost(int gateways, int change, int readsInAMinute)
    {
        var (source, time) = (new CountingSource(gateways), new FakeTimeProvider());
        var list = new GatewayList(source, new DiscoveryLog("the place", NullLogger.Instance), time);

        list.NotifyGatewayCountChanged(3 + change, 3, connectionRecovered: false);
        for (var second = 0; second < 60; second++)
        {
            Assert.Equal(gateways, (await list.GetGatewaysAsync(default)).Count);
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(readsInAMinute, source.Reads);
    }

    private sealed class CountingSource(int gateways) : IGatewaySource
    {
        public int Reads { get; private set; }

        public TimeSpan AvoidFor => TimeSpan.Zero;

        public Task<Uri[]> FindAsync(CancellationToken cancellationToken)
        {
            Reads++;
            return Task.FromResult<Uri[]>([.. Enumerable.Range(1, gateways).Select(port => new Uri($"gwy.tcp://127.0.0.1:{port}/0"))]);
        }
    }
}
