using System.Diagnostics.Metrics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Synod.Ledger;

namespace Synod.Extensions.AI;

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
    public async Task WatchDelayedAsync(LedgerName ledger, ChatCharge charge, Task<ChatCharge> recording)
    {
        LogDelayed(logger, charge.Price, charge.Reservation, ledger, charge.ToReference());
        Interlocked.Increment(ref _delayed);
        DelayedCharges.Add(1);

        // A callback runs before the host's stop returns, and so before the process can exit.
        using var atStop = hostStopped.Register(() => LogStopped(logger, charge.Price, charge.Reservation, ledger, charge.ToReference()));
        var outcome = await recording.ConfigureAwait(false);
        DelayedCharges.Add(-1);
        Interlocked.Decrement(ref _delayed);
        if (outcome.Id is not null)
        {
            LogRecorded(logger, charge.Reservation, ledger);
        }
    }

    public void NoteLost(LedgerName ledger, ChatCharge charge, Exception cause)
    {
        _lastLoss = new Loss(ledger, charge.Reservation, clock.GetTimestamp());
        Count("lost");
        LogLost(logger, cause, charge.Price, charge.Reservation, ledger, charge.ToReference());
    }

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
            return $"The charge for '{loss.Reservation}' in the ledger '{loss.Ledger}' was given up. The log has all such charges.";
        }

        return Volatile.Read(ref _delayed) > 0 ? "Charges for calls of a model are waiting for the ledger." : null;
    }

    /// <seealso href="docs/guides/chat-budget.md#when-a-charge-fails"/>
    [LoggerMessage(
        EventId = 3000, Level = LogLevel.Warning,
        Message = "The charge of {Price} for '{Reservation}' in the ledger '{Ledger}' is delayed. Its reference is '{Reference}'.")]
    private static partial void LogDelayed(ILogger log, decimal price, TransactionId reservation, LedgerName ledger, Reference reference);

    [LoggerMessage(
        EventId = 3001, Level = LogLevel.Information,
        Message = "The delayed charge for '{Reservation}' in the ledger '{Ledger}' is recorded.")]
    private static partial void LogRecorded(ILogger log, TransactionId reservation, LedgerName ledger);

    /// <seealso href="docs/guides/chat-budget.md#when-a-charge-fails"/>
    [LoggerMessage(
        EventId = 3002, Level = LogLevel.Error,
        Message = "The charge of {Price} for '{Reservation}' in the ledger '{Ledger}' is given up. Its reference is '{Reference}'.")]
    private static partial void LogLost(
        ILogger log, Exception cause, decimal price, TransactionId reservation, LedgerName ledger, Reference reference);

    /// <seealso href="docs/guides/chat-budget.md#when-a-charge-fails"/>
    [LoggerMessage(
        EventId = 3003, Level = LogLevel.Error,
        Message = "The host stops before the charge of {Price} for '{Reservation}' in the ledger '{Ledger}' is confirmed. "
            + "Its reference is '{Reference}'.")]
    private static partial void LogStopped(ILogger log, decimal price, TransactionId reservation, LedgerName ledger, Reference reference);

    /// <seealso href="docs/guides/chat-budget.md#edge-cases"/>
    [LoggerMessage(
        EventId = 3004, Level = LogLevel.Warning,
        Message = "The reservation '{Reservation}' in the ledger '{Ledger}' cannot be renewed, and may expire before its call ends.")]
    private static partial void LogNotRenewed(ILogger log, Exception cause, TransactionId reservation, LedgerName ledger);

    /// <seealso href="docs/guides/chat-budget.md#edge-cases"/>
    [LoggerMessage(
        EventId = 3005, Level = LogLevel.Warning,
        Message = "The reservation '{Reservation}' in the ledger '{Ledger}' cannot be released before its timeout.")]
    private static partial void LogNotReleased(ILogger log, Exception cause, TransactionId reservation, LedgerName ledger);

    private sealed record Loss(LedgerName Ledger, TransactionId Reservation, long Timestamp);
}
