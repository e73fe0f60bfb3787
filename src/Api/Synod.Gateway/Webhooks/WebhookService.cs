using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>Sends the events of all webhooks of the ledgers whose first shard this process leads, as long as the host runs.</summary>
internal sealed partial class WebhookService(
    ILedgerService ledgers, GatewayOptions options, TimeProvider time, ILogger<WebhookService> log) : BackgroundService
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    // Keyed by ledger, and the position of the entry that created the webhook.
    private readonly Dictionary<(LedgerName Ledger, ulong Created), Running> _running = [];

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        ShardTracing.BeginBackground();
        Webhooks.IsDelivering = true;
        using var http = WebhookTargets.Of(options).CreateClient();
        try
        {
            while (true)
            {
                await GuardAsync(LedgerName.Directory, () => StartNewAsync(http, stoppingToken), stoppingToken);
                await SharedTimer.NextAsync(LookPeriod, time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            await Task.WhenAll(_running.Values.SelectMany(running => new[] { running.Delivery, running.Retries }));
        }
    }

    private async Task StartNewAsync(HttpMessageInvoker http, CancellationToken stop)
    {
        if (ledgers.Facts.Webhooks is not { } webhooks)
        {
            return;
        }

        foreach (var ledger in webhooks.LedgersSentHere)
        {
            // A ledger that does not answer holds up no other.
            await GuardAsync(ledger, () => StartNewAsync(webhooks, ledger, http, stop), stop);
        }

        // These webhooks were deleted, their ledger sleeps, or another process sends them.
        foreach (var (key, _) in _running.Where(one => one.Value is { Delivery.IsCompleted: true, Retries.IsCompleted: true }).ToArray())
        {
            _running.Remove(key);
        }
    }

    private async Task StartNewAsync(Webhooks webhooks, LedgerName ledger, HttpMessageInvoker http, CancellationToken stop)
    {
        foreach (var state in await webhooks.ListAsync(ledger, stop))
        {
            if (!_running.TryGetValue((ledger, state.Created), out var running))
            {
                running = _running[(ledger, state.Created)] = new Running(new WebhookSender(http, time));
            }

            if (running.Delivery.IsCompleted)
            {
                var delivery = new WebhookDelivery(ledgers, webhooks, ledger, state, running.Sender, time);
                running.Delivery = GuardAsync(ledger, () => delivery.RunAsync(stop), stop);
            }

            if (running.Retries.IsCompleted && state.Failed.Any(failed => !failed.IsGivenUp))
            {
                var retries = new WebhookRetries(ledgers, webhooks, ledger, state, running.Sender, time);
                running.Retries = GuardAsync(ledger, () => retries.RunAsync(stop), stop);
            }

            LogChange(ledger, state, running);
        }
    }

    private void LogChange(LedgerName ledger, WebhookState state, Running running)
    {
        var trouble = WebhookWarning.Of(ledger, state);
        if (trouble == running.Logged)
        {
            return;
        }

        running.Logged = trouble;
        if (trouble is null)
        {
            LogRecovery(state.Webhook.Name, ledger);
        }
        else
        {
            var problem = state.Progress.Problem ?? (state.Failed is [var first, ..] ? first.Problem : null);
            LogTrouble(trouble.IsDead ? LogLevel.Error : LogLevel.Warning, trouble.Warning, problem, ledger);
        }
    }

    // Failed work is retried at the next check.
    private async Task GuardAsync(LedgerName ledger, Func<Task> work, CancellationToken stop)
    {
        try
        {
            await work();
        }
        catch (Exception e) when (
            stop.IsCancellationRequested || e is UnavailableException or OutcomeUnknownException or LedgerNotFoundException)
        {
            // The ledger reports this itself, or the host stops.
        }
        catch (Exception e)
        {
            LogFailure(e, ledger);
        }
    }

    /// <seealso href="docs/operate/runbooks.md#an-unexpected-error-is-logged"/>
    [LoggerMessage(EventId = 2010, Level = LogLevel.Error, Message = "Webhook delivery for {Ledger} has failed, and will be retried")]
    private partial void LogFailure(Exception e, LedgerName ledger);

    /// <summary>A webhook or some of its events are failing. It is an error if the webhook is dead, and otherwise a warning.</summary>
    /// <seealso href="docs/guides/webhooks.md#handle-failures"/>
    [LoggerMessage(EventId = 2011, Message = "{Warning} Last error: {Problem}")]
    private partial void LogTrouble(LogLevel level, string warning, string? problem, LedgerName Ledger);

    [LoggerMessage(EventId = 2012, Level = LogLevel.Information, Message = "The webhook '{Webhook}' of '{Ledger}' is active again")]
    private partial void LogRecovery(string webhook, LedgerName ledger);

    /// <summary>The work for one webhook. Its two tasks share a sender, so that an answer to either task paces both.</summary>
    private sealed class Running(WebhookSender sender)
    {
        public WebhookSender Sender => sender;

        public Task Delivery { get; set; } = Task.CompletedTask;

        public Task Retries { get; set; } = Task.CompletedTask;

        public WebhookWarning? Logged { get; set; }
    }
}
