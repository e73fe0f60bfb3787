using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Synod.Client;

/// <summary>One type of handler on one ledger, and its health.</summary>
internal sealed class EventSubscription(Type handler, LedgerName ledger, SynodEventOptions options) : IHealthCheck
{
    private volatile Failure? _failure;

    public Type Handler => handler;

    public LedgerName Ledger => ledger;

    public SynodEventOptions Options => options;

    /// <summary>The name of its health check.</summary>
    public string Name => Progress.Name;

    public EventProgress Progress { get; } = new(
        $"synod-events:{ledger}:{handler}", ledger, new() { Prefix = options.Prefix, Types = options.Types ?? [] }, isShared: false)
    {
        ClientKey = options.ClientKey,
    };

    public void Report(HealthStatus status, string problem, Exception cause) => _failure = new Failure(status, problem, cause);

    public void ReportHealthy() => _failure = null;

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) =>
        Task.FromResult(_failure is var (status, problem, cause)
            ? new HealthCheckResult(status, problem, cause)
            : HealthCheckResult.Healthy());

    private sealed record Failure(HealthStatus Status, string Problem, Exception Cause);
}
