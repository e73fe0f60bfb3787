using System.Data;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.Client;

/// <summary>Hands the events of a ledger to a handler as long as the host runs. It never throws, since .NET would stop the host.</summary>
internal sealed partial class EventService(EventSubscription subscription, IServiceProvider services, ILogger<EventService> log)
    : BackgroundService
{
    private readonly RetryPolicy _waits = new() { FirstDelay = subscription.Options.FirstDelay, MaxDelay = subscription.Options.MaxDelay };

    // The event that the handler has begun and not finished: after an exception, the one that failed.
    private LedgerEvent? _unfinished;

    private Step _step;

    // True if the last attempt has found its position lost in a setback. Only a handled event shows that the position was mended.
    private bool _isLost;

    private enum Step
    {
        ReadingPosition,
        Watching,
        Handling,
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (BuildTool.Of(services) is not null)
        {
            // The handler would get real events during a build.
            return;
        }

        BackgroundTrace.Begin();
        var time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        await StartedAsync(stoppingToken);
        var failures = 0;
        var failedAfter = default(string);
        while (!stoppingToken.IsCancellationRequested)
        {
            var handled = failedAfter;
            try
            {
                await FollowAsync(isRetry: failures > 0, id => handled = id, stoppingToken);
            }
            catch (Exception e)
            {
                if (stoppingToken.IsCancellationRequested)
                {
                    return;
                }

                Report(e);
            }

            // The delay grows while no event is handled between failures.
            failures = handled == failedAfter ? failures + 1 : 1;
            failedAfter = handled;
            var delay = _waits.DelayAfter(failures, TimeSpan.Zero, Random.Shared.NextDouble());
            await subscription.Progress.PauseAsync(delay, time, stoppingToken);
        }
    }

    // Waits for the host to start, since the first call opens an embedded ledger and takes it over from any other process.
    private async Task StartedAsync(CancellationToken stop)
    {
        if (services.GetService<IHostApplicationLifetime>() is { } lifetime)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStarted, stop);
            await Task.Delay(Timeout.Infinite, either.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        }
    }

    private async Task FollowAsync(bool isRetry, Action<string> handled, CancellationToken stop)
    {
        var ledger = subscription.Ledger;
        _step = Step.ReadingPosition;
        var position = await ReadPositionAsync(stop);

        _step = Step.Watching;
        await using var scope = services.CreateAsyncScope();
        var client = KeyedClients.RequireClient(scope.ServiceProvider, subscription.Options.ClientKey);
        if (isRetry && !_isLost && (_unfinished is null || _unfinished.PreviousCursor != position))
        {
            // No event may come for a long time, so the ledger is asked whether it is back.
            await client.ReadLedgerAsync(ledger, stop);
            _unfinished = null;
            subscription.ReportHealthy();
        }

        // Progress needs a cursor: "now" moves on, and no event is ever after it.
        var previous = position;
        var start = position;
        if (position == SynodClient.Now && client is IEventPages pages)
        {
            start = (await pages.ReadEventsAsync(ledger, position, subscription.Progress.Query, stop)).Next;
        }

        subscription.Progress.Reach(start ?? SynodClient.Start);
        var query = subscription.Progress.Query with { EndsAtOutage = true };
        await foreach (var happened in client.WatchAsync(ledger, start, query, stop))
        {
            stop.ThrowIfCancellationRequested();
            _unfinished = happened with { PreviousCursor = previous };
            _step = Step.Handling;
            var isOvertaken = !await TryHandleAsync(_unfinished, position, stop);
            _step = Step.Watching;
            _unfinished = null;
            previous = happened.Cursor;
            handled(happened.Id);
            subscription.Progress.Reach(happened.Cursor);
            subscription.ReportHealthy();
            if (isOvertaken)
            {
                return;
            }
        }
    }

    // False if another instance has moved the position. A conflict without such a move is a failure, since it would recur forever.
    private async Task<bool> TryHandleAsync(LedgerEvent happened, string? start, CancellationToken stop)
    {
        try
        {
            await ClientTracing.DeliverAsync(
                subscription.Handler, [happened], () => CallAsync(handler => handler.HandleAsync(subscription.Ledger, happened, stop)));
            return true;
        }
        catch (DBConcurrencyException)
        {
            var stored = await ReadPositionAsync(stop);
            if (stored == happened.PreviousCursor || stored == start)
            {
                throw;
            }

            return false;
        }
    }

    private async Task<string?> ReadPositionAsync(CancellationToken stop)
    {
        // The application's code is no background work. This call creates the handler's singletons, whose timers keep their context.
        Activity.Current = null;
        string? position = null;
        await CallAsync(async handler => position = await handler.ReadPositionAsync(subscription.Ledger, stop));
        return position;
    }

    private async Task CallAsync(Func<ISynodEventHandler, Task> call)
    {
        await using var scope = services.CreateAsyncScope();
        await call((ISynodEventHandler)scope.ServiceProvider.GetRequiredService(subscription.Handler));
    }

    private void Report(Exception e)
    {
        var handler = subscription.Handler.Name;
        var ledger = subscription.Ledger;
        _isLost = e is SynodProblemException { Status: 410 };
        var (status, problem) = (_step, e) switch
        {
            (Step.ReadingPosition, _) => (HealthStatus.Unhealthy, $"{handler} cannot read its position in '{ledger}'"),
            (Step.Handling, _) => (HealthStatus.Unhealthy, $"{handler} fails at the event {_unfinished!.Id} of '{ledger}'"),

            // A wrong key, position or prefix is not cured by waiting.
            (_, not SynodException or SynodProblemException { Status: 400 or 401 or 403 or 410 }) =>
                (HealthStatus.Unhealthy, $"{handler} cannot get the events of '{ledger}'"),
            _ => (HealthStatus.Degraded, $"{handler} waits for the ledger '{ledger}'"),
        };
        subscription.Report(status, $"{problem}: {e.Message}", e);
        if (status == HealthStatus.Unhealthy)
        {
            subscription.Progress.Fail(e);
        }

        // Many applications create their ledger just after they have started.
        var level = e is SynodProblemException { Problem.Code: ProblemCodes.LedgerNotFound } ? LogLevel.Information : LogLevel.Warning;
        LogFailure(log, status == HealthStatus.Degraded ? level : LogLevel.Error, problem, e, ledger);
    }

    /// <summary>
    /// An event handler fails, which is an error, or waits for its ledger, which is a warning. A missing ledger is information.
    /// </summary>
    /// <seealso href="docs/operate/runbooks.md#a-subscription-or-an-event-handler-fails"/>
    [LoggerMessage(EventId = 2505, Message = "{Problem}, and will retry.")]
    private static partial void LogFailure(ILogger log, LogLevel level, string problem, Exception exception, LedgerName Ledger);
}
