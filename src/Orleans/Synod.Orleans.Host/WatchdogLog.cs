namespace Synod.Silo;

/// <summary>The log of Orleans' watchdog, without its warning that the "participant check thread has not completed".</summary>
/// <remarks>
/// The watchdog starts the thread that reads the time of the last check before it sets that time. If the thread is quicker, it reports
/// the node's uptime as a stall. A filter cannot drop this message alone: the warning of a real pause has the same category, level and
/// event number.
/// </remarks>
internal static class WatchdogLog
{
    private const string FalseAlarm = "LogWarningParticipantCheckThreadStalled";

    /// <summary>The watchdog's class, which is internal; null if this version of Orleans has none of that name.</summary>
    public static Type? Watchdog { get; } = Type.GetType("Orleans.Runtime.Watchdog, Orleans.Runtime");

    /// <summary>Replaces the watchdog's logger.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (Watchdog is not null)
        {
            services.AddSingleton(typeof(ILogger<>).MakeGenericType(Watchdog), typeof(Filtered<>).MakeGenericType(Watchdog));
        }
    }

    private sealed class Filtered<T>(ILoggerFactory logs) : ILogger<T>
    {
        private readonly ILogger _log = logs.CreateLogger<T>();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => _log.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => _log.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (eventId.Name != FalseAlarm)
            {
                _log.Log(logLevel, eventId, state, exception, formatter);
            }
        }
    }
}
