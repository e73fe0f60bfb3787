using System.Text.Json;

namespace Synod.Server.Shared.Tests;

public sealed class ConsoleLogTests
{
    [Fact]
    public async Task In_json_what_a_host_says_is_an_object_a_line()
    {
        using var console = new StringWriter();
        var output = ConsoleLog.LinesOf(console, LogFormat.Json, "Synod.Server");

        await output.WriteLineAsync("""Data in "C:\ledgers" """);
        await output.WriteLineAsync("Warning: acceptor 2 is lost");

        var lines = console.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonSerializer.Deserialize<Dictionary<string, string>>(line)!).ToArray();
        Assert.Equal(["Information", "Warning"], lines.Select(line => line["LogLevel"]));
        Assert.Equal(["""Data in "C:\ledgers" """, "Warning: acceptor 2 is lost"], lines.Select(line => line["Message"]));
        Assert.All(lines, line => Assert.Equal("Synod.Server", line["Category"]));
        Assert.All(lines, line => Assert.True(DateTimeOffset.TryParse(line["Timestamp"], out _)));
    }

    [Fact]
    public void Text_stays_as_it_is()
    {
        using var console = new StringWriter();

        Assert.Same(console, ConsoleLog.LinesOf(console, LogFormat.Text, "Synod.Server"));
    }
}
