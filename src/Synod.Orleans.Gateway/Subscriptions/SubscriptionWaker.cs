using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>
/// Calls the grain of each subscription periodically, unless it rests and its ledger has not grown. Every silo does so. A grain therefore
/// comes back after the end of its silo, without reminders.
/// </summary>
internal sealed partial class SubscriptionWaker(
    IEnumerable<Subscription> subscriptions, SubscriptionPace pace, IServiceProvider services, IGrainFactory grains,
    ILogger<SubscriptionWaker> log) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Not injected: the host creates this service before the silo can explain that the client is missing.
        var client = services.GetRequiredService<ISynodClient>();
        var heads = new HeadWatch(client, subscriptions.Select(one => one.Ledger).ToHashSet(), log);
        var calls = subscriptions.ToDictionary(one => one, _ => Task.FromResult(true));
        var grown = new HashSet<Subscription>();
        using var timer = new PeriodicTimer(pace.Period);
        do
        {
            var ledgers = await heads.FindGrownAsync(stoppingToken);
            grown.UnionWith(subscriptions.Where(one => ledgers.Contains(one.Ledger)));

            // A call to a dead silo hangs, and must not hold up the other subscriptions.
            foreach (var one in subscriptions.Where(one => calls[one].IsCompleted))
            {
                // A failed call may not have arrived, so its news is sent again.
                var hasGrown = grown.Remove(one) || !await calls[one];
                if (hasGrown || !one.Status.IsResting)
                {
                    calls[one] = TryWakeAsync(one, hasGrown, stoppingToken);
                }
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task<bool> TryWakeAsync(Subscription subscription, bool hasGrown, CancellationToken stop)
    {
        try
        {
            subscription.Status = await grains.GetGrain<ISubscriptionGrain>(subscription.Key).WakeAsync(hasGrown);
            return true;
        }
        catch (Exception e)
        {
            var problem = $"Its grain does not respond, or cannot read its position: {e.Message}";
            if (subscription.Status.Problem is null && !stop.IsCancellationRequested)
            {
                LogSilent(log, subscription.Key, problem);
            }

            subscription.Status = new SubscriptionStatus(IsResting: false, problem, IsPassing: true);
            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The subscription '{Subscription}' delivers nothing. {Problem}")]
    private static partial void LogSilent(ILogger log, string subscription, string problem);
}
