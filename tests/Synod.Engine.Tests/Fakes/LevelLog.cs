using Microsoft.Extensions.Logging;

namespace Synod.Engine.Tests;

/// <summary>Keeps the level and the exception of each line.</summary>
internal sealed class LevelLog : ILogger
{
    public List<(LogLevel, Exception?)> Lines { get; } = [];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Lines.Add((logLevel, exception));
}
