using System.Diagnostics.Metrics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>A charge that is not confirmed, with all that an operator needs to settle it by hand.</summary>
internal sealed record DueCharge(LedgerName Ledger, TransactionId Reservation, ChatCharge Charge);

/// <summary>The log, metrics and health of one budget.</summary>
/// <param name="hostStopped">Is cancelled when the application's host has stopped.</param>
internal sealed partial class BudgetMonitor(ILogger logger, TimeProvider clock, CancellationToken hostStopped) : IHealthCheck
{
    public const string Name = "Synod.Extensions.AI";

    private static readonly TimeSpan DegradedAfterLoss = TimeSpan.FromMinutes(10);
    private static readonly Meter Meter = new(Name);

    private static readonly Counter<long> Calls = Meter.CreateCounter<long>(
        "synod.chat.calls", "{call}", "Calls of a model that have ended, by how they were billed.");

    private static readonly UpDownCounter<long> DelayedCharges = Meter.CreateUpDownCounter<long>(
        "synod.chat.delayed", "{charge}", "Charges that are retried after their calls have returned.");

    private int _delayed;
    private volatile Loss? _lastLoss;

    public static void CountFreeCall() => Count("free");

    public static void CountCharge(ChatCharge charge) => Count(charge.Tokens.IsEstimate ? "estimated" : "charged");

    /// <summary>Reports a charge as delayed, until its recording has ended.</summary>
    public async Task WatchDelayedAsync(DueCharge due, Task<ChatCharge> recording)
    {
        var charge = due.Charge;
        LogDelayed(logger, charge.Id, charge.Price, due.Ledger, due.Reservation);
        Interlocked.Increment(ref _delayed);
        DelayedCharges.Add(1);

        // A callback runs before the host's stop returns, and so before the process can exit.
        using var atStop = hostStopped.Register(() => LogStopped(logger, charge.Id, charge.Price, due.Ledger, due.Reservation));
        var outcome = await recording.ConfigureAwait(false);
        DelayedCharges.Add(-1);
        Interlocked.Decrement(ref _delayed);
        if (outcome.IsRecorded)
        {
            LogRecorded(logger, charge.Id, due.Ledger);
        }
    }

    public void NoteLost(DueCharge due, Exception cause)
    {
        _lastLoss = new Loss(due, clock.GetTimestamp());
        Count("lost");
        LogLost(logger, cause, due.Charge.Id, due.Charge.Price, due.Ledger, due.Reservation);
    }

    public void NoteRefused(DueCharge due, Exception refusal) => LogRefused(logger, refusal, due.Charge.Id, due.Ledger, due.Reservation);

    public void NoteFailedRenewal(LedgerName ledger, TransactionId reservation, Exception cause) =>
        LogNotRenewed(logger, cause, reservation, ledger);

    public void NoteFailedRelease(LedgerName ledger, TransactionId reservation, Exception cause) =>
        LogNotReleased(logger, cause, reservation, ledger);

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(FindWarning() is { } warning ? HealthCheckResult.Degraded(warning) : HealthCheckResult.Healthy());

    private static void Count(string outcome) => Calls.Add(1, new KeyValuePair<string, object?>("outcome", outcome));

    private string? FindWarning()
    {
        if (_lastLoss is { } loss && clock.GetElapsedTime(loss.Timestamp) < DegradedAfterLoss)
        {
            return $"The charge '{loss.Due.Charge.Id}' in the ledger '{loss.Due.Ledger}' was given up. The log has all such charges.";
        }

        return Volatile.Read(ref _delayed) > 0 ? "Charges for calls of a model are waiting for the ledger." : null;
    }

    /// <seealso href="docs/guides/chat-budget.md#when-a-charge-fails"/>
    [LoggerMessage(
        EventId = 3000, Level = LogLevel.Warning,
        Message = "The charge '{Charge}' of {Price} in the ledger '{Ledger}' is delayed. Its reservation is '{Reservation}'.")]
    private static partial void LogDelayed(ILogger log, TransactionId charge, decimal price, LedgerName ledger, TransactionId reservation);

    [LoggerMessage(
        EventId = 3001, Level = LogLevel.Information, Message = "The delayed charge '{Charge}' in the ledger '{Ledger}' is recorded.")]
    private static partial void LogRecorded(ILogger log, TransactionId charge, LedgerName ledger);

    /// <seealso href="docs/guides/chat-budget.md#when-a-charge-fails"/>
    [LoggerMessage(
        EventId = 3002, Level = LogLevel.Error,
        Message = "The charge '{Charge}' of {Price} in the ledger '{Ledger}' is given up. Its reservation is '{Reservation}'.")]
    private static partial void LogLost(
        ILogger log, Exception cause, TransactionId charge, decimal price, LedgerName ledger, TransactionId reservation);

    /// <seealso href="docs/guides/chat-budget.md#when-a-charge-fails"/>
    [LoggerMessage(
        EventId = 3003, Level = LogLevel.Error,
        Message = "The host stops before the charge '{Charge}' of {Price} in the ledger '{Ledger}' is confirmed. "
            + "Its reservation is '{Reservation}'.")]
    private static partial void LogStopped(ILogger log, TransactionId charge, decimal price, LedgerName ledger, TransactionId reservation);

    /// <seealso href="docs/guides/chat-budget.md#edge-cases"/>
    [LoggerMessage(
        EventId = 3004, Level = LogLevel.Warning,
        Message = "The ledger '{Ledger}' refuses the charge '{Charge}', so the budget tries to settle the reservation '{Reservation}'.")]
    private static partial void LogRefused(
        ILogger log, Exception refusal, TransactionId charge, LedgerName ledger, TransactionId reservation);

    /// <seealso href="docs/guides/chat-budget.md#edge-cases"/>
    [LoggerMessage(
        EventId = 3005, Level = LogLevel.Warning,
        Message = "The reservation '{Reservation}' in the ledger '{Ledger}' cannot be renewed, and may expire before its call ends.")]
    private static partial void LogNotRenewed(ILogger log, Exception cause, TransactionId reservation, LedgerName ledger);

    /// <seealso href="docs/guides/chat-budget.md#edge-cases"/>
    [LoggerMessage(
        EventId = 3006, Level = LogLevel.Warning,
        Message = "The reservation '{Reservation}' in the ledger '{Ledger}' cannot be released before its timeout.")]
    private static partial void LogNotReleased(ILogger log, Exception cause, TransactionId reservation, LedgerName ledger);

    private sealed record Loss(DueCharge Due, long Timestamp);
}
