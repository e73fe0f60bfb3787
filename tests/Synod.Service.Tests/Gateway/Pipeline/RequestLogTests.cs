using Microsoft.Extensions.Logging;

namespace Synod.Gateway.Tests;

public sealed class RequestLogTests : ILogger
{
    private readonly List<(int Id, string? Name, string Text)> _events = [];

    // The console's log samples by this name.
    [Fact]
    public void A_failed_request_has_one_number_and_its_outcome_as_the_name()
    {
        RequestLog.Failed(this, LogLevel.Warning, "submit", "bank", "no-quorum", 1.5, "No majority.");

        Assert.Equal((2001, "no-quorum", "submit on bank: no-quorum in 1.5 ms: No majority."), Assert.Single(_events));
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _events.Add((eventId.Id, eventId.Name, formatter(state, exception)));
}
