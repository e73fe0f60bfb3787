using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>The log events of <see cref="RequestReport"/>. The generator does not write such methods into a struct.</summary>
internal static partial class RequestLog
{
    /// <summary>A request has got its response.</summary>
    [LoggerMessage(EventId = 2000, Level = LogLevel.Debug, Message = "{Kind} on {Ledger}: {Outcome} in {ElapsedMs} ms.")]
    public static partial void Answered(ILogger log, string kind, string ledger, string outcome, double elapsedMs);

    /// <summary>Logs a failed request, with its outcome as the event's name.</summary>
    public static void Failed(ILogger log, LogLevel level, string kind, string ledger, string outcome, double elapsedMs, string reason)
    {
        if (log.IsEnabled(level))
        {
            LogFailed(new RenamingLog(log, outcome), level, kind, ledger, outcome, elapsedMs, reason);
        }
    }

    /// <summary>
    /// A request has failed. It is a warning if an operator may have to act, and otherwise debug. The event's name is the outcome.
    /// </summary>
    /// <seealso href="docs/operate/runbooks.md#troubleshooting"/>
    [LoggerMessage(EventId = 2001, Message = "{Kind} on {Ledger}: {Outcome} in {ElapsedMs} ms: {Reason}")]
    private static partial void LogFailed(
        ILogger log, LogLevel level, string kind, string ledger, string outcome, double elapsedMs, string reason);

    /// <summary>Replaces the name of each event. The console's log samples by name, so one frequent outcome hides no other.</summary>
    private sealed class RenamingLog(ILogger log, string name) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => log.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => log.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            log.Log(logLevel, new EventId(eventId.Id, name), state, exception, formatter);
    }
}
