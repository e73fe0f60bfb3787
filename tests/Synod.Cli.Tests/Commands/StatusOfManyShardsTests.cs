using Spectre.Console;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>The status stays readable, however many shards there are.</summary>
public sealed class StatusOfManyShardsTests
{
    [Fact]
    public void Of_few_all_are_listed_and_those_in_trouble_first() => Assert.Equal(
        ["t2/0", "t1/0", "t0/0"],
        ShardsIn(Print([Shard(0) with { Followers = [new("b", 1, 16)] }, Shard(1) with { Followers = [new("b", 1, 17)] }, Stopped(2)])));

    [Fact]
    public void Of_thousands_those_in_trouble_are_listed_and_the_others_counted()
    {
        var lines = Print([.. Enumerable.Range(0, 3_000).Select(n => n < 2_900 ? Shard(n) : Stopped(n))]);

        Assert.Equal(Enumerable.Range(2_900, 80).Select(n => $"t{n}/0"), ShardsIn(lines));
        Assert.Equal(10, lines.Count(line => line.StartsWith("problem", StringComparison.Ordinal)));
        Assert.Equal("other shards  20 stopped, 2,900 ready; --json lists all", lines[^1]);
    }

    [Fact]
    public void Thousands_without_trouble_are_one_line()
    {
        var lines = Print([.. Enumerable.Range(0, 3_000).Select(Shard)]);

        Assert.Empty(ShardsIn(lines));
        Assert.Equal("shards  3,000 ready; --json lists all", lines[^1]);
    }

    [Theory]
    [InlineData("t1", "stopped only for the ledger 't1'")]
    [InlineData("t2", "stopped only for 2 ledgers")]
    [InlineData("synod", "stopped")]
    public void The_first_line_says_if_only_some_ledgers_have_stopped(string second, string status)
    {
        var lines = Print([Shard(0), Stopped(1), Stopped(2) with { Ledger = LedgerName.Parse(second), Shard = 1 }], "stopped");

        Assert.Matches($"^service +{status}$", lines[0]);
    }

    [Fact]
    public void A_shard_that_stopped_before_it_read_a_block_shows_no_time()
    {
        var time = Timestamp.From(new DateTimeOffset(2027, 1, 2, 3, 4, 5, TimeSpan.Zero));

        var lines = Print([Shard(0) with { Timestamp = time }, Stopped(1) with { Height = 0, Timestamp = default(Timestamp) }]);

        Assert.Matches("^t1/0 +stopped +server +0 +0$", lines[^2]);
        Assert.Contains($" {time} ", lines[^1], StringComparison.Ordinal);
    }

    private static ShardDetails Shard(int number) => new(LedgerName.Parse($"t{number}"), 0, "ready", null, "server", 6, null, 0, 0, []);

    private static ShardDetails Stopped(int number) => Shard(number) with { Status = "stopped", Reason = $"t{number} is damaged." };

    private static IEnumerable<string> ShardsIn(string[] lines) =>
        lines.Select(line => line.Split(' ')[0]).Where(word => word.EndsWith("/0", StringComparison.Ordinal));

    private static string[] Print(ShardDetails[] shards, string status = "ready")
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(text), Ansi = AnsiSupport.No });
        console.Profile.Width = 140;
        StatusCommand.Print(console, new ServiceDetails(status, null, [], [], shards));
        return text.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
