using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Synod.Engine.Tests;

/// <summary>The progress of long work in the log.</summary>
public sealed class ProgressTests
{
    [Fact]
    public async Task The_end_of_a_chain_is_found_from_any_known_slot()
    {
        for (var end = 0UL; end < 70; end++)
        {
            Assert.Equal(end, await ChainEnd.EstimateAsync(end / 3, slot => Task.FromResult(slot.Number <= end)));
        }

        Assert.Equal(5UL, await ChainEnd.EstimateAsync(5, _ => throw new StoreException("It is away.")));
    }

    [Fact]
    public void The_time_left_follows_from_the_speed_since_the_last_line()
    {
        var (time, log) = (new FakeTimeProvider(), new LastLine());
        var progress = new ProgressLog("Replaying bank/0", 50_000, time, log);
        Assert.False(progress.IsDue(60_000));

        time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal((false, true), (progress.IsDue(50_010), progress.IsDue(60_000)));
        progress.Write(60_000, 660_000);

        Assert.Equal("Replaying bank/0: 60,000 of 660,000 blocks, about 10 min left.", log.Text);
        Assert.False(progress.IsDue(70_000));
    }

    private sealed class LastLine : ILogger
    {
        public string? Text { get; private set; }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Text = formatter(state, exception);
    }
}
