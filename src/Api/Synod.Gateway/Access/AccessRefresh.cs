using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>Reloads the keys periodically, since other processes create and revoke keys.</summary>
/// <remarks>Keys age by the system's clock. If the reloads followed a test's stopped clock, all keys could lapse after a minute.</remarks>
internal sealed class AccessRefresh(AccessControl access, ILogger<AccessRefresh> log) : BackgroundService
{
    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        access.KeepRefreshingAsync(TimeProvider.System, log, stoppingToken);
}
