using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>Reloads the keys periodically, since other processes create and revoke keys.</summary>
internal sealed class AccessRefresh(AccessControl access, TimeProvider time, ILogger<AccessRefresh> log) : BackgroundService
{
    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => access.KeepRefreshingAsync(time, log, stoppingToken);
}
