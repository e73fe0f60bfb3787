using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>
/// Traces, counts and logs a request with its kind, ledger and outcome, never an id or an amount. Requests are logged at Debug; problems
/// for operators (no majority, unknown outcomes) are warnings.
/// </summary>
internal readonly struct RequestReport(ServiceRequest request, ILogger logger) : IDisposable
{
    private readonly Activity? _activity = GatewayTelemetry.Source.HasListeners() && !BackgroundTrace.Contains(Activity.Current)
        ? GatewayTelemetry.Source.StartActivity(request.Kind)?.SetTag("synod.ledger", request.About?.Value)
        : null;

    private readonly long _start = Stopwatch.GetTimestamp();

    private string Ledger => request.About?.Value ?? "all ledgers";

    /// <summary>Reports the ledger's response.</summary>
    public void Answered(object? response)
    {
        if (_activity is not null || GatewayTelemetry.IsCounting || logger.IsEnabled(LogLevel.Debug))
        {
            var outcome = ProblemMapper.WordOf(response);
            var took = Count(outcome);
            if (logger.IsEnabled(LogLevel.Debug))
            {
                RequestLog.Answered(logger, request.Kind, Ledger, outcome, took.TotalMilliseconds);
            }
        }
    }

    /// <summary>Reports the exception that ended the request.</summary>
    public void Failed(Exception e, CancellationToken cancellationToken)
    {
        var outcome = ProblemMapper.WordOf(e, cancellationToken);
        _activity?.SetStatus(ActivityStatusCode.Error, outcome);
        var took = Count(outcome);
        var level = ProblemMapper.IsForOperators(e) ? LogLevel.Warning : LogLevel.Debug;
        RequestLog.Failed(logger, level, request.Kind, Ledger, outcome, took.TotalMilliseconds, e.Message);
    }

    /// <summary>Ends the span.</summary>
    public void Dispose() => _activity?.Dispose();

    private TimeSpan Count(string outcome)
    {
        var took = Stopwatch.GetElapsedTime(_start);
        _activity?.SetTag("synod.outcome", outcome);
        GatewayTelemetry.CountRequest(request.Kind, outcome, took);
        return took;
    }
}
