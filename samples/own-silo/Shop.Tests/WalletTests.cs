using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Client;
using Xunit;

namespace Shop.Tests;

public class WalletTests
{
    [Fact]
    public async Task A_reservation_outlives_a_silo()
    {
        await using var cluster = new TestClusterBuilder(initialSilosCount: 3).AddSynodLedger().Build();
        await cluster.DeployAsync();
        await Books.OpenAsync(cluster.ServiceProvider.GetRequiredService<ISynodClient>());
        var wallet = cluster.GrainFactory.GetGrain<IWallet>("wallets:ada");
        await wallet.TopUpAsync("top-up-1", 25m);
        await wallet.ReserveAsync("order-1", 10m);

        await cluster.KillSiloAsync(cluster.SecondarySilos[0]);

        while (await Record.ExceptionAsync(CaptureAsync) is OrleansException or TimeoutException)
        {
            // Orleans may lose a call to the dead silo. The id makes a retry safe.
        }

        await CaptureAsync();
        Assert.Equal(17_00, (await wallet.ReadAsync()).Balance);

        Task CaptureAsync() => wallet.CaptureAsync("parcel-1", "order-1", 8m);
    }
}
