using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Synod.EntityFrameworkCore;

/// <summary>
/// The results of the sweeper's last rounds, as a health check and as gauges. It is never worse than degraded: all instances share the
/// table, so one refused refund would otherwise take them all out of service.
/// </summary>
internal sealed class PaymentHealth : IHealthCheck
{
    private readonly ConcurrentDictionary<string, Exception> _failures = new();
    private volatile Backlog _backlog = new(0, 0);

    public PaymentHealth(PaymentRuntime runtime)
    {
        var meter = runtime.Services.GetRequiredService<IMeterFactory>().Create(PaymentRuntime.TelemetryName);
        var context = new KeyValuePair<string, object?>("context", runtime.ContextType.Name);
        AddGauge("synod.payments.refused", () => Backlog.Refused, "Committed commands that their ledger has refused.");
        AddGauge("synod.payments.overdue", () => Backlog.Overdue, "Committed commands that could not be sent for a minute.");
        AddGauge("synod.payments.sweeper.failing", () => _failures.IsEmpty ? 0 : 1, "1 while a round of the sweeper fails.");

        void AddGauge(string name, Func<int> read, string description) =>
            meter.CreateObservableGauge<int>(name, () => new Measurement<int>(read(), context), description: description);
    }

    public Backlog Backlog
    {
        get => _backlog;
        set => _backlog = value;
    }

    public void NoteSuccess(string task) => _failures.TryRemove(task, out _);

    /// <summary>Returns true if the task did not fail before.</summary>
    public bool NoteFailure(string task, Exception cause)
    {
        var isNew = !_failures.ContainsKey(task);
        _failures[task] = cause;
        return isNew;
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
    {
        var (refused, overdue) = Backlog;
        var problems = _failures.Select(failure => $"The sweeper cannot {failure.Key}: {failure.Value.Message}").ToList();
        if (refused > 0)
        {
            problems.Add($"Committed commands that were refused: {refused}. Call ListRefusedAsync, and repeat or dismiss each.");
        }

        if (overdue > 0)
        {
            problems.Add($"Committed commands that have waited for more than a minute: {overdue}.");
        }

        return Task.FromResult(problems.Count == 0 ? HealthCheckResult.Healthy() : HealthCheckResult.Degraded(string.Join(' ', problems)));
    }
}
