using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>
/// Calls the <see cref="WatchGrain"/> of this silo's subscriptions periodically, and takes their statuses from it. Every silo does so. The
/// grain therefore comes back after the end of its silo, without reminders.
/// </summary>
internal sealed partial class SubscriptionWaker(
    IEnumerable<Subscription> subscriptions, SubscriptionPace pace, IGrainFactory grains, ILogger<SubscriptionWaker> log)
    : BackgroundService
{
    private static readonly SubscriptionStatus Resting = new(IsResting: true);

    private bool _hasFailed;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var key = WatchGrain.KeyOf(subscriptions);
        using var timer = new PeriodicTimer(pace.Period);
        do
        {
            var working = await AskAsync(key, stoppingToken);
            foreach (var one in subscriptions)
            {
                one.Status = working.GetValueOrDefault(one.Key, Resting);
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task<Dictionary<string, SubscriptionStatus>> AskAsync(string key, CancellationToken stop)
    {
        try
        {
            var working = await grains.GetGrain<IWatchGrain>(key).KeepAsync().WaitAsync(stop);
            _hasFailed = false;
            return working;
        }
        catch (Exception e)
        {
            if (!_hasFailed && !stop.IsCancellationRequested)
            {
                LogSilent(log, e.Message);
            }

            _hasFailed = true;
            var problem = $"The grain that wakes it does not respond: {e.Message}";
            return subscriptions.ToDictionary(one => one.Key, _ => new SubscriptionStatus(IsResting: false, problem, IsPassing: true));
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-subscription-or-an-event-handler-fails"/>
    [LoggerMessage(
        EventId = 2516, Level = LogLevel.Warning,
        Message = "The grain that wakes the subscriptions does not respond: {Problem}")]
    private static partial void LogSilent(ILogger log, string problem);
}
