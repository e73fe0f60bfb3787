using System.Diagnostics;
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

/// <summary>Reads a page of events, delivers it, and then saves its cursor. A failed step is repeated, so no event is skipped.</summary>
/// <remarks>
/// Two activations can overlap until the storage's ETag stops one. Each delivers in order from a saved cursor, so they only cause repeats.
/// </remarks>
[SuppressMessage("Reliability", "CA1001", Justification = "The source is disposed of at the deactivation.")]
internal abstract partial class SubscriptionGrain : Grain, ISubscriptionGrain, IEventSender
{
    // A narrow query has many empty pages, and after a crash they are only read again.
    private static readonly TimeSpan SaveEmptyAfter = TimeSpan.FromMinutes(1);

    private readonly LedgerSubscription _subscription;
    private readonly SharedKeys _sharedKeys;
    private readonly SubscriptionPace _pace;
    private readonly LedgerEvents _events;
    private readonly LagClock _lag = new();
    private readonly ILogger _log;
    private readonly IPersistentState<SubscriptionPosition> _position;
    private readonly DeliveryPass _pass;
    private readonly CancellationTokenSource _stop;

    private Task? _loop;
    private bool _isResting;
    private DeliveryFailure? _failure;
    private long _grownAt = Stopwatch.GetTimestamp();
    private long? _savedAt;
    private bool _hasGrownDuringRead;
    private bool _hasCheckedKeys;

    // The end of the last page that is done, which may be ahead of the saved cursor; and the page after it.
    private string _cursor = "";
    private PageDelivery? _delivery;

    private SubscriptionGrain(IGrainContext context)
    {
        var services = context.ActivationServices;
        var key = context.GrainId.Key.ToString();
        _subscription = services.GetServices<Subscription>().OfType<LedgerSubscription>().SingleOrDefault(one => one.Key == key)
            ?? throw new InvalidOperationException($"This silo does not have the subscription '{key}'.");
        _sharedKeys = services.GetRequiredService<SharedKeys>();
        _pace = services.GetRequiredService<SubscriptionPace>();
        var client = (SynodClient)services.GetRequiredService<ISynodClient>();
        _events = new LedgerEvents(client, _subscription.Ledger, _subscription.Options.Query);
        _log = services.GetRequiredService<ILogger<SubscriptionGrain>>();
        _position = services.GetRequiredService<IPersistentStateFactory>()
            .Create<SubscriptionPosition>(context, new PersistentStateAttribute("synodposition", _subscription.Options.StorageName));
        _pass = new DeliveryPass(context.GrainId);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(
            services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
    }

    /// <summary>The grain's class. It is private, so that Orleans hosts it only on silos that have a subscription.</summary>
    public static Type Class => typeof(Hosted);

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _cursor = _position.State.Cursor ?? _subscription.Options.After;
        if (_position.State.Cursor is { } saved)
        {
            _subscription.Progress.Reach(saved);
        }

        return Task.CompletedTask;
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _subscription.Cause = null;
        await _stop.CancelAsync();
        await (_loop ?? Task.CompletedTask).WaitAsync(cancellationToken);
        _stop.Dispose();
    }

    public Task<SubscriptionStatus> WakeAsync(bool hasGrown)
    {
        if (hasGrown)
        {
            _grownAt = Stopwatch.GetTimestamp();
            _hasGrownDuringRead = true;
        }

        if (_loop is null || (hasGrown && _isResting))
        {
            _isResting = false;
            _loop = RunAsync(_stop.Token);
        }

        // The caller needs no key, and a cause may name accounts and transactions. So it stays on this silo.
        _subscription.Cause = _failure?.Problem;
        var problem = _failure is null ? null : $"It fails on the silo {RuntimeIdentity}, whose log and health check say why.";
        var ledger = new LedgerDelivery(_subscription.Ledger, _failure?.State ?? DeliveryState.Behind, _lag.Lag);
        return Task.FromResult(new SubscriptionStatus(_isResting, problem, _failure?.IsPassing ?? false).With([ledger]));
    }

    public async Task<bool> ResumeAsync()
    {
        if (await _events.FindCommonCursorAsync(_cursor, _stop.Token) is not { } common)
        {
            return false;
        }

        // The next activation begins at the saved cursor.
        DeactivateOnIdle();
        await _stop.CancelAsync();
        if (_loop is not null)
        {
            await _loop;
        }

        await SaveAsync(common);
        return true;
    }

    public Task<bool> ConfirmAsync(DeliveryPass pass) => Task.FromResult(_pass.IsSameAs(pass));

    private async Task RunAsync(CancellationToken stop)
    {
        // The loop outlives the call that starts it. Nothing of that call may reach the application's grains.
        RequestContext.Clear();
        BackgroundTrace.Begin();
        var failures = 0;
        var failedAt = (Cursor: "", EventsLeft: default(int?));
        while (!_isResting && !stop.IsCancellationRequested)
        {
            try
            {
                await StepAsync(stop);
                failures = 0;
            }
            catch (InconsistentStateException)
            {
                // Another activation has saved a cursor, or an earlier write that seemed to fail. The next activation reads it.
                DeactivateOnIdle();
                return;
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                Report(e);

                // The wait grows while nothing is delivered. Many applications create their ledger just after they have started.
                var at = (_cursor, _delivery?.EventsLeft);
                failures = at == failedAt && !IsMissingLedger(e) ? failures + 1 : 1;
                failedAt = at;
                var delay = _pace.Retries.DelayAfter(failures, TimeSpan.Zero, Random.Shared.NextDouble());
                await _subscription.Progress.PauseAsync(delay, TimeProvider.System, stop);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private async Task StepAsync(CancellationToken stop)
    {
        var isIdle = _delivery is null && Stopwatch.GetElapsedTime(_grownAt) >= _pace.RestAfter;
        if (_delivery is null)
        {
            // A new subscription does not wait: until "now" is saved as a cursor, a crash would lose events. Nor does one that lags,
            // since only an empty page shows that it has caught up.
            var waits = !isIdle && _position.State.Cursor is not null && _failure is null && _lag.Lag < SubscriptionStatus.MinLag;
            if (waits)
            {
                _lag.Stop();
            }

            _hasGrownDuringRead = false;
            var read = await _events.ReadPageAsync(_cursor, waits, stop);
            _lag.Begin(read);
            _delivery = new PageDelivery(_subscription.Subscribers, read, _subscription.KeysOf);
            if (!_hasCheckedKeys && read.Events is [var first, ..])
            {
                _hasCheckedKeys = true;
                _sharedKeys.Check(_subscription, first);
            }
        }

        await _delivery.DeliverAsync(GrainFactory, _pass, stop);

        // An empty page may have more behind it. Only one that does not move the cursor is the end.
        var page = _delivery.Page;
        var mayRest = isIdle && page.Next == _cursor;
        if (page.Events.Count > 0 || mayRest || _savedAt is not { } savedAt || Stopwatch.GetElapsedTime(savedAt) >= SaveEmptyAfter)
        {
            await SaveAsync(page.Next);
        }

        _cursor = page.Next;
        _delivery = null;
        _failure = null;
        _lag.End(page);
        _subscription.Progress.Reach(_cursor);
        _isResting = mayRest && !_hasGrownDuringRead;
    }

    private async Task SaveAsync(string cursor)
    {
        var saved = _position.State.Cursor;
        if (cursor == saved)
        {
            return;
        }

        try
        {
            _position.State.Cursor = cursor;
            await _position.WriteStateAsync();
            saved = cursor;
            _savedAt = Stopwatch.GetTimestamp();
        }
        catch (Exception e) when (e is not InconsistentStateException)
        {
            throw new PositionException("saved", e);
        }
        finally
        {
            _position.State.Cursor = saved;
        }
    }

    private void Report(Exception e)
    {
        var failure = DeliveryFailure.Count(_subscription, e);
        if (!failure.IsPassing && !failure.IsLostCall)
        {
            _subscription.Progress.Fail(failure.Cause);
        }

        if (failure.Problem != _failure?.Problem)
        {
            var level = IsMissingLedger(e) ? LogLevel.Information : failure.Level;
            LogFailure(_log, level, _subscription.Key, failure.Problem, e, _subscription.Ledger);
        }

        _failure = failure;
        _lag.Start();
    }

    private static bool IsMissingLedger(Exception e) => e is SynodProblemException { Problem.Code: ProblemCodes.LedgerNotFound };

    /// <summary>It is a warning while the ledger is unavailable, and otherwise an error. A missing ledger is information.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-subscription-or-an-event-handler-fails"/>
    [LoggerMessage(EventId = 2514, Message = "The subscription '{Subscription}' has failed, and tries again. {Problem}")]
    private static partial void LogFailure(
        ILogger log, LogLevel level, string subscription, string problem, Exception exception, LedgerName Ledger);

    // It stays on a silo that has called it, because other silos may have only other subscriptions.
    [GrainType(IEventSender.OfLedger), PreferLocalPlacement, Immovable]
    private sealed class Hosted(IGrainContext context) : SubscriptionGrain(context);
}
