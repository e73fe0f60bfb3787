using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Synod.Gateway;
using Synod.Gateway.Tests;

namespace Synod.Server.Shared.Tests;

public sealed class SampledLogTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly LogSink _sink = new();
    private readonly SampledLog _logs;

    public SampledLogTests() => _logs = new(_sink, _time);

    [Fact]
    public void A_flood_leaves_five_lines_and_then_one_a_minute_that_counts_the_rest()
    {
        var log = _logs.CreateLogger(typeof(GatewayRequest).FullName!);

        Flood(log, LogLevel.Warning, "no-quorum");
        _time.Advance(TimeSpan.FromMinutes(1));
        Flood(log, LogLevel.Warning, "no-quorum");

        Assert.Equal(
            [.. Enumerable.Repeat("no-quorum", 5), "no-quorum (Similar lines omitted: 95)"], _sink.Lines.Select(line => line.Text));
    }

    [Fact]
    public void A_flood_hides_no_other_kind_and_a_quiet_day_saves_up_only_five_lines()
    {
        var log = _logs.CreateLogger("Orleans.Messaging");

        Flood(log, LogLevel.Error, "first");
        Flood(log, LogLevel.Error, "second");
        _time.Advance(TimeSpan.FromDays(1));
        Flood(log, LogLevel.Error, "first");

        Assert.Equal([10, 5], _sink.Lines.CountBy(line => line.Text[0]).Select(kind => kind.Value));
    }

    [Theory]
    [InlineData("Orleans.Messaging", LogLevel.Critical)]
    [InlineData("Synod.Gateway.GatewayRequest", LogLevel.Debug)]
    [InlineData("Synod.Gateway.ProblemMiddleware", LogLevel.Error)]
    public void Other_lines_are_all_kept(string category, LogLevel level)
    {
        Flood(_logs.CreateLogger(category), level, "line");

        Assert.Equal(100, _sink.Lines.Count);
    }

    public void Dispose()
    {
        _logs.Dispose();
        _sink.Dispose();
    }

    private static void Flood(ILogger log, LogLevel level, string kind)
    {
        var id = new EventId(0, kind);
        for (var line = 0; line < 100; line++)
        {
            log.Log(level, id, kind, null, (text, _) => text);
        }
    }
}
