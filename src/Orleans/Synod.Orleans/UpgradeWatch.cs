using Microsoft.Extensions.Hosting;

namespace Synod.Orleans;

/// <summary>Fails when the store was upgraded under this silo, which then has no plan. By default, the host then stops.</summary>
internal sealed class UpgradeWatch(HostedStore hosted) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (hosted.Store.Upgraded is { } upgraded)
        {
            throw new StoreException(await upgraded.WaitAsync(stoppingToken));
        }
    }
}
