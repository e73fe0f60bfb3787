using Microsoft.Extensions.Logging;

namespace Synod.Server.Shared;

/// <summary>
/// Samples the warnings and errors that an outage causes for each message of Orleans, and for each request. Of each kind, five pass
/// at once, and then one a minute, which counts those in between.
/// </summary>
[ProviderAlias("Console")]
internal sealed class SampledLog(ILoggerProvider console, TimeProvider clock) : ILoggerProvider, ISupportExternalScope
{
    private const int Burst = 5;

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Orleans.", StringComparison.Ordinal) || categoryName == "Synod.Gateway.GatewayRequest"
            ? new Sampler(console.CreateLogger(categoryName), clock)
            : console.CreateLogger(categoryName);

    public void SetScopeProvider(IExternalScopeProvider scopeProvider) =>
        (console as ISupportExternalScope)?.SetScopeProvider(scopeProvider);

    public void Dispose()
    {
        // The container owns the console.
    }

    private sealed class Sampler(ILogger log, TimeProvider clock) : ILogger
    {
        private readonly Lock _lock = new();

        // A token bucket for each kind. Orleans gives some different events one number.
        private readonly Dictionary<(int Id, string? Name), (double Tokens, long At, long Omitted)> _kinds = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => log.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => log.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var omitted = 0L;
            if (logLevel is LogLevel.Warning or LogLevel.Error && !TryPass(eventId, out omitted))
            {
                return;
            }

            var note = omitted == 0 ? "" : $" (Similar lines omitted: {omitted})";
            log.Log(logLevel, eventId, state, exception, (values, error) => formatter(values, error) + note);
        }

        private bool TryPass(EventId eventId, out long omitted)
        {
            lock (_lock)
            {
                var kind = (eventId.Id, eventId.Name);
                var now = clock.GetTimestamp();
                (var tokens, var at, omitted) = _kinds.GetValueOrDefault(kind, (Burst, now, 0));
                tokens = Math.Min(Burst, tokens + clock.GetElapsedTime(at, now).TotalMinutes);
                _kinds[kind] = tokens >= 1 ? (tokens - 1, now, 0) : (tokens, now, omitted + 1);
                return tokens >= 1;
            }
        }
    }
}
