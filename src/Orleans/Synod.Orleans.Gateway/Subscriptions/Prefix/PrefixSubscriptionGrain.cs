using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Placement;
using Orleans.Storage;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>Runs the <see cref="PrefixWatch"/> and the <see cref="PrefixBacklog"/> of a subscription, and saves its state.</summary>
/// <remarks>
/// Two activations can overlap until the storage's ETag stops one. Each delivers in order from saved cursors, so they only cause repeats.
/// </remarks>
[SuppressMessage("Reliability", "CA1001", Justification = "The source is disposed of at the deactivation.")]
internal abstract partial class PrefixSubscriptionGrain : Grain, IPrefixSubscriptionGrain, IEventSender
{
    public const string TypeName = IEventSender.OfPrefix;

    // The state must fit in a record of Azure's tables. With more ledgers behind, the older state stays, and still leads to all of them.
    private const int MaxSavedBehind = 4_000;
    private const int MaxNamedLedgers = 10;

    private readonly PrefixSubscription _subscription;
    private readonly SubscriptionPace _pace;
    private readonly SynodClient _client;
    private readonly PrefixStorage _storage;
    private readonly ILogger _log;
    private readonly DeliveryPass _pass;
    private readonly CancellationTokenSource _stop;

    private Task? _loop;
    private PrefixBacklog? _backlog;

    // A failure of the watch, which concerns all ledgers.
    private DeliveryFailure? _failure;

    private PrefixSubscriptionGrain(IGrainContext context)
    {
        var services = context.ActivationServices;
        var key = context.GrainId.Key.ToString();
        _subscription = services.GetServices<Subscription>().OfType<PrefixSubscription>().SingleOrDefault(one => one.Key == key)
            ?? throw new InvalidOperationException($"This silo does not have the subscription '{key}'.");
        _pace = services.GetRequiredService<SubscriptionPace>();
        _client = (SynodClient)services.GetRequiredService<ISynodClient>();
        _storage = new PrefixStorage(_subscription, services);
        _log = services.GetRequiredService<ILogger<PrefixSubscriptionGrain>>();
        _pass = new DeliveryPass(context.GrainId);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(
            services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
    }

    /// <inheritdoc cref="SubscriptionGrain.Class"/>
    public static Type Class => typeof(Hosted);

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _subscription.Cause = null;
        await _stop.CancelAsync();
        await (_loop ?? Task.CompletedTask).WaitAsync(cancellationToken);
        _stop.Dispose();
    }

    public Task<SubscriptionStatus> KeepAsync()
    {
        _loop ??= RunAsync(_stop.Token);
        return Task.FromResult(UpdateStatus().With(_backlog?.Deliveries ?? []));
    }

    public async Task<bool> ResumeAsync(LedgerName ledger)
    {
        var backlog = _backlog ?? throw new InvalidOperationException($"The subscription '{_subscription.Key}' is starting.");
        var stored = await _storage.ReadPositionAsync(ledger, _stop.Token);
        var events = new LedgerEvents(_client, ledger, _subscription.Options.Query);
        if (stored.State.Cursor is { } cursor && await events.FindCommonCursorAsync(cursor, _stop.Token) is { } common)
        {
            await stored.SaveAsync(new LedgerPosition { Cursor = common }, _stop.Token);
        }
        else if (backlog.StateOf(ledger) != DeliveryState.HistoryLost)
        {
            return false;
        }

        // Also if only the feed's cursor is lost, which may be ahead of the stored one.
        backlog.Resume(ledger);
        return true;
    }

    public Task<bool> ConfirmAsync(DeliveryPass pass) => Task.FromResult(_pass.IsSameAs(pass));

    // The caller needs no key, and a cause may name accounts and transactions. So it stays on this silo.
    private SubscriptionStatus UpdateStatus()
    {
        var where = $"on the silo {RuntimeIdentity}, whose log and health check say why.";
        var failures = _backlog?.Failures.ToList() ?? [];
        var stopped = failures.FindAll(one => !one.Failure.IsPassing);
        if (_failure is not null && (!_failure.IsPassing || stopped.Count == 0))
        {
            _subscription.Cause = _failure.Problem;
            return new SubscriptionStatus(IsResting: false, $"It fails {where}", _failure.IsPassing);
        }

        var shown = stopped.Count > 0 ? stopped : failures;
        var first = shown.OrderBy(one => one.Ledger.Value, StringComparer.Ordinal).Take(MaxNamedLedgers).ToList();
        if (first.Count == 0)
        {
            _subscription.Cause = null;
            return new SubscriptionStatus();
        }

        var names = string.Join(", ", first.Select(one => $"'{one.Ledger}'"));
        var more = shown.Count > first.Count ? $" and {shown.Count - first.Count} more" : "";
        _subscription.Cause = $"It fails for {names}{more}. For '{first[0].Ledger}': {first[0].Failure.Problem}";
        return new SubscriptionStatus(IsResting: false, $"It fails for {names}{more} {where}", IsPassing: stopped.Count == 0);
    }

    private async Task RunAsync(CancellationToken stop)
    {
        // The loop outlives the call that starts it. Nothing of that call may reach the application's grains.
        RequestContext.Clear();
        BackgroundTrace.Begin();
        try
        {
            StoredRecord<PrefixWatchState>? stored = null;
            await RepeatAsync(async () => stored = await OpenAsync(stop), until: () => stored is not null, stop);

            var context = new FeedContext(_subscription, _client, _storage, GrainFactory, _pass, stored!.State.SkipsUntil);
            _backlog = new PrefixBacklog(context, _pace, _log);
            await Task.WhenAll(_backlog.RunAsync(stop), WatchAsync(_backlog, stored, stop));
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The grain or its silo ends.
        }
    }

    private async Task<StoredRecord<PrefixWatchState>> OpenAsync(CancellationToken stop)
    {
        var stored = await _storage.ReadWatchAsync(stop);
        if (stored.State.DirectoryHeight is null)
        {
            await stored.SaveAsync(await PrefixWatch.BeginAsync(_client, _subscription, stop), stop);
        }

        return stored;
    }

    private Task WatchAsync(PrefixBacklog backlog, StoredRecord<PrefixWatchState> stored, CancellationToken stop)
    {
        var watch = new PrefixWatch(_client, _subscription, backlog, stored.State);
        var isSaveDue = false;
        return RepeatAsync(TurnAsync, until: () => false, stop);

        async Task TurnAsync()
        {
            isSaveDue |= await watch.TurnAsync(stop);
            if (isSaveDue && backlog.Behind.Count <= MaxSavedBehind && watch.Snapshot() is var state && !state.IsSameAs(stored.State))
            {
                await stored.SaveAsync(state, stop);
            }

            isSaveDue = false;
        }
    }

    /// <summary>Runs a step once in each period, and reports its failures.</summary>
    private async Task RepeatAsync(Func<Task> step, Func<bool> until, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(_pace.Period);
        do
        {
            var polls = _subscription.Failures.Polls;
            try
            {
                await step();
                _failure = null;
            }
            catch (InconsistentStateException)
            {
                // Another activation has saved the state, or an earlier write that seemed to fail. The next activation reads it.
                DeactivateOnIdle();
                await Task.Delay(Timeout.Infinite, stop);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                Report(e, polls);
            }
        }
        while (!until() && await timer.WaitForNextTickAsync(stop));
    }

    private void Report(Exception e, long pollsAtStart)
    {
        var failure = DeliveryFailure.Count(_subscription, e);
        if (e is SynodProblemException { Status: 403 })
        {
            failure = failure with { Problem = $"A subscription with a prefix needs a key that may read all ledgers. {e.Message}" };
        }

        if (!failure.IsPassing && !failure.IsLostCall)
        {
            _subscription.Failures.Post(failure.Cause, pollsAtStart);
        }

        if (failure.Problem != _failure?.Problem)
        {
            LogFailure(_log, failure.Level, _subscription.Key, failure.Problem, e);
        }

        _failure = failure;
    }

    /// <summary>It is a warning while the ledger is unavailable, and otherwise an error.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-subscription-or-an-event-handler-fails"/>
    [LoggerMessage(EventId = 2513, Message = "The subscription '{Subscription}' cannot watch its ledgers, and tries again. {Problem}")]
    private static partial void LogFailure(ILogger log, LogLevel level, string subscription, string problem, Exception exception);

    // It stays on a silo that has called it, because other silos may have only other subscriptions.
    [GrainType(TypeName), PreferLocalPlacement, Immovable]
    private sealed class Hosted(IGrainContext context) : PrefixSubscriptionGrain(context);
}
