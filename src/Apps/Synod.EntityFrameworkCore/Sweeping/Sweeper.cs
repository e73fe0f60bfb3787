using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Synod.EntityFrameworkCore;

/// <summary>
/// Finishes what saves have left undone. Every step is idempotent or conditional, so all instances sweep without a lock. A round returns
/// its failures, and one ledger's failure does not stop the work for the others.
/// </summary>
internal sealed partial class Sweeper(PaymentRuntime runtime, LedgerWatch watch, PaymentHealth health)
{
    /// <summary>Sends the due commands, and reports the refused ones.</summary>
    public Task<List<Exception>> SendAsync(long createdBefore, CancellationToken stop) => RunRoundAsync(
        "send commands",
        async (session, failures) =>
        {
            await session.RecordDeliveredAsync();
            await watch.CatchUpAsync(session);
            foreach (var ledger in await session.Table.ListLedgersWithDueAsync(createdBefore))
            {
                await TryAsync(() => SendDueAsync(session, ledger, createdBefore), failures, stop);
            }

            foreach (var row in await session.Table.ListUnreportedAsync())
            {
                await TryAsync(() => ReportAsync(session, row, stop), failures, stop);
            }

            health.Backlog = await session.Table.CountAsync(runtime.Ago(Timing.Overdue));
        },
        stop);

    /// <summary>Releases the reservations that no save has committed, and deletes old rows.</summary>
    public Task<List<Exception>> CleanAsync(CancellationToken stop) => RunRoundAsync(
        "release reservations",
        async (session, failures) =>
        {
            foreach (var ledger in await watch.ListAsync(session))
            {
                await TryAsync(() => watch.SearchAsync(session, ledger, stop), failures, stop);
            }

            await session.Table.DeleteFinishedAsync(runtime.Ago(runtime.Options.Retention));
        },
        stop);

    private static async Task TryAsync(Func<Task> step, List<Exception> failures, CancellationToken stop)
    {
        try
        {
            await step();
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            failures.Add(e);
        }
    }

    /// <seealso href="docs/guides/entity-framework.md#handle-a-refusal-after-the-commit"/>
    [LoggerMessage(
        EventId = 2951, Level = LogLevel.Error, Message = "The ledger '{Ledger}' has refused the committed command for '{Id}': {Reason}")]
    private static partial void LogRefused(ILogger log, LedgerName ledger, TransactionId id, string reason);

    /// <seealso href="docs/guides/entity-framework.md#monitor-it"/>
    [LoggerMessage(EventId = 2952, Level = LogLevel.Warning, Message = "The sweeper of {Context} cannot {Task}, and will retry.")]
    private static partial void LogFailing(ILogger log, string context, string task, Exception exception);

    private async Task<List<Exception>> RunRoundAsync(
        string task, Func<PaymentSession, List<Exception>, Task> round, CancellationToken stop)
    {
        var failures = new List<Exception>();
        await using var session = runtime.Open(stop);
        await TryAsync(() => round(session, failures), failures, stop);
        if (failures.Count == 0)
        {
            health.NoteSuccess(task);
        }
        else if (health.NoteFailure(task, failures[0]))
        {
            LogFailing(runtime.Log, runtime.ContextType.Name, task, failures[0]);
        }

        return failures;
    }

    // In order, and only as far as the first command without an answer: a later one may depend on it.
    private async Task SendDueAsync(PaymentSession session, LedgerName ledger, long createdBefore)
    {
        var sender = session.SenderTo(ledger);
        List<PaymentRow> batch;
        do
        {
            batch = await session.Table.ListDueAsync(ledger, createdBefore);
            foreach (var row in batch)
            {
                if (await sender.SendAsync(row) is not { } refusal)
                {
                    runtime.Delivered.Enqueue(row.Id);
                }
                else if (await session.Table.MarkRefusedAsync(row, refusal.Problem))
                {
                    LogRefused(runtime.Log, ledger, row.Effect.Id, refusal.Message);
                }
            }

            await session.RecordDeliveredAsync();
        }
        while (batch.Count == PaymentTable.BatchSize);
    }

    private async Task ReportAsync(PaymentSession session, PaymentRow row, CancellationToken stop)
    {
        var isHandled = await CallBackAsync(row, stop);
        await (isHandled ? session.Table.MarkHandledAsync(row) : session.Table.MarkReportedAsync(row));
    }

    private async Task<bool> CallBackAsync(PaymentRow row, CancellationToken stop)
    {
        // The application's code is no background work.
        if (BackgroundTrace.Contains(Activity.Current))
        {
            Activity.Current = null;
        }

        await using var own = runtime.Open(stop);
        return runtime.Options.OnRefused is { } callback && await callback(row.ToDifference(), own.Services, stop);
    }
}
