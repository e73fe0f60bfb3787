using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Metadata;
using Orleans.Placement;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>
/// Calls the grain of each subscription periodically, unless it rests and its ledger has not grown. Silos with the same subscriptions share
/// one, since each read of the heads asks all silos.
/// </summary>
/// <remarks>It stores nothing: a new activation takes all ledgers as grown.</remarks>
[SuppressMessage("Reliability", "CA1001", Justification = "The source is disposed of at the deactivation.")]
internal abstract partial class WatchGrain : Grain, IWatchGrain
{
    private readonly Subscription[] _subscriptions;
    private readonly Dictionary<string, SubscriptionStatus> _statuses;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stop;
    private Task? _loop;

    private WatchGrain(IGrainContext context)
    {
        var services = context.ActivationServices;
        _subscriptions = [.. services.GetServices<Subscription>()];
        if (KeyOf(_subscriptions) != context.GrainId.Key.ToString())
        {
            throw new InvalidOperationException("This silo has other subscriptions than the caller.");
        }

        _statuses = _subscriptions.ToDictionary(one => one.Key, _ => new SubscriptionStatus());
        _log = services.GetRequiredService<ILogger<WatchGrain>>();

        // Not when the host begins to stop: the other silos rely on this activation until Orleans ends it.
        _stop = CancellationTokenSource.CreateLinkedTokenSource(
            services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped);
    }

    /// <inheritdoc cref="SubscriptionGrain.Class"/>
    public static Type Class => typeof(Hosted);

    public static string KeyOf(IEnumerable<Subscription> subscriptions) => Convert.ToHexString(
        SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', subscriptions.Select(one => one.Key).Order(StringComparer.Ordinal)))));

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await (_loop ?? Task.CompletedTask).WaitAsync(cancellationToken);
        _stop.Dispose();
    }

    public Task<Dictionary<string, SubscriptionStatus>> KeepAsync()
    {
        _loop ??= RunAsync(_stop.Token);
        return Task.FromResult(_statuses.Where(one => !one.Value.IsResting).ToDictionary());
    }

    public Task<Dictionary<string, SubscriptionStatus>> ListAsync()
    {
        _loop ??= RunAsync(_stop.Token);
        return Task.FromResult(_statuses.ToDictionary());
    }

    public async Task<string[]> ResumeAsync(LedgerName ledger)
    {
        var resumed = new List<string>();
        foreach (var subscription in _subscriptions.Where(one => one.Covers(ledger)))
        {
            if (await subscription.ResumeAsync(GrainFactory, ledger))
            {
                LogResumed(_log, subscription.Key, ledger);
                resumed.Add(subscription.Key);

                // So that the next list no longer shows the ledger as lost.
                await TryWakeAsync(subscription, hasGrown: true, _stop.Token);
            }
        }

        return [.. resumed];
    }

    private async Task RunAsync(CancellationToken stop)
    {
        // The loop outlives the call that starts it.
        RequestContext.Clear();
        BackgroundTrace.Begin();
        var client = ServiceProvider.GetRequiredService<ISynodClient>();
        var named = _subscriptions.OfType<LedgerSubscription>().ToArray();
        var heads = new HeadWatch(client, named.Select(one => one.Ledger).ToHashSet(), _log);
        var calls = _subscriptions.ToDictionary(one => one, _ => Task.FromResult(true));
        var grown = new HashSet<Subscription>();
        using var timer = new PeriodicTimer(ServiceProvider.GetRequiredService<SubscriptionPace>().Period);
        try
        {
            do
            {
                // A subscription with a prefix reads the heads itself, and never rests.
                if (named.Length > 0)
                {
                    var ledgers = await heads.FindGrownAsync(stop);
                    grown.UnionWith(named.Where(one => ledgers.Contains(one.Ledger)));
                }

                // A call to a dead silo hangs, and must not hold up the other subscriptions.
                foreach (var one in _subscriptions.Where(one => calls[one].IsCompleted))
                {
                    // A failed call may not have arrived, so its news is sent again.
                    var hasGrown = grown.Remove(one) || !await calls[one];
                    if (hasGrown || !_statuses[one.Key].IsResting)
                    {
                        calls[one] = TryWakeAsync(one, hasGrown, stop);
                    }
                }
            }
            while (await timer.WaitForNextTickAsync(stop));
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The grain or its silo ends.
        }
    }

    private async Task<bool> TryWakeAsync(Subscription subscription, bool hasGrown, CancellationToken stop)
    {
        try
        {
            var status = await subscription.WakeAsync(GrainFactory, hasGrown);
            if (status.Late is { } late && _statuses[subscription.Key].Lag < SubscriptionStatus.WarningLag)
            {
                LogLate(_log, subscription.Key, (long)late.Lag.TotalSeconds, late.Ledger);
            }

            _statuses[subscription.Key] = status;
            return true;
        }
        catch (Exception e)
        {
            var problem = $"Its grain does not respond, or cannot read its position: {e.Message}";
            if (_statuses[subscription.Key].Problem is null && !stop.IsCancellationRequested)
            {
                LogSilent(_log, subscription.Key, problem);
            }

            _statuses[subscription.Key] = new SubscriptionStatus(IsResting: false, problem, IsPassing: true);
            return false;
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-subscription-or-an-event-handler-fails"/>
    [LoggerMessage(EventId = 2515, Level = LogLevel.Warning, Message = "The subscription '{Subscription}' delivers nothing. {Problem}")]
    private static partial void LogSilent(ILogger log, string subscription, string problem);

    /// <seealso href="docs/operate/runbooks.md#a-subscription-is-behind"/>
    [LoggerMessage(
        EventId = 2518, Level = LogLevel.Warning,
        Message = "The subscription '{Subscription}' is {Seconds} seconds behind the ledger '{Ledger}'.")]
    private static partial void LogLate(ILogger log, string subscription, long seconds, LedgerName ledger);

    [LoggerMessage(
        EventId = 2519, Level = LogLevel.Information,
        Message = "The subscription '{Subscription}' has gone back to the last common event of '{Ledger}', as an operator asked.")]
    private static partial void LogResumed(ILogger log, string subscription, LedgerName ledger);

    /// <summary>Names this silo's grain in its manifest, for the <see cref="SubscriptionMonitor"/> of every silo.</summary>
    internal sealed class Publisher(IEnumerable<Subscription> subscriptions) : IGrainPropertiesProvider
    {
        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            if (grainClass == Class)
            {
                properties[SubscriptionMonitor.WatchKeyProperty] = KeyOf(subscriptions);
            }
        }
    }

    // It stays on a silo that has called it, because other silos may have other subscriptions.
    [GrainType(SubscriptionMonitor.WatchType), PreferLocalPlacement, Immovable]
    private sealed class Hosted(IGrainContext context) : WatchGrain(context);
}
