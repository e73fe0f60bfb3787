using System.CommandLine;

namespace Synod.Server.Shared.Tests;

public class ServiceArgumentsTests
{
    [Fact]
    public void The_command_line_wins_over_a_variable_and_an_empty_variable_is_none()
    {
        var (arguments, parsed) = Parse(
            "--rate-limit 5",
            new() { ["SYNOD_RATE_LIMIT"] = "7", ["SYNOD_LOG"] = "JSON", ["SYNOD_ISSUER"] = "", ["SYNOD_NO_CONSOLE"] = "true" });

        Assert.Equal(new Options { RateLimit = 5, Log = LogFormat.Json, HasConsole = false }, arguments.Read(parsed, new Options()));
    }

    [Fact]
    public void Without_variables_an_empty_command_line_means_the_defaults()
    {
        var (arguments, parsed) = Parse("", null);

        Assert.Equal(new Options(), arguments.Read(parsed, new Options()));
        var withVariables = arguments.All.Where(option => option.Description?.Contains("SYNOD_", StringComparison.Ordinal) == true);
        Assert.Equal(["--first-key", "--must-exist", "--create"], withVariables.Select(option => option.Name));
        Assert.Equal(withVariables, arguments.AlwaysFromVariables);
    }

    [Fact]
    public void Thresholds_are_a_percentage_and_a_duration()
    {
        var (arguments, parsed) = Parse("--warn-disk-free 25%", new() { ["SYNOD_WARN_BACKUP_AGE"] = "90m" });
        var thresholds = arguments.Read(parsed, new Options()).WarnAt;

        Assert.Equal(25, thresholds.DiskFreePercent);
        Assert.Equal(TimeSpan.FromMinutes(90), thresholds.BackupAge);
    }

    [Fact]
    public void The_options_of_the_ledgers_take_the_ends_of_their_ranges()
    {
        var (arguments, parsed) = Parse("--deletion-grace 0s --sleep-after 1s --max-format 12 --state-limit-mib 0", null);

        Assert.Empty(parsed.Errors);
        Assert.Equal(
            new Options { DeletionGrace = TimeSpan.Zero, SleepAfter = TimeSpan.FromSeconds(1), MaxFormat = 12, StateLimitMib = 0 },
            arguments.Read(parsed, new Options()));
    }

    [Theory]
    [InlineData("--warn-disk-free", "101")]
    [InlineData("--warn-disk-free", "5GB")]
    [InlineData("--warn-backup-age", "90")]
    [InlineData("--warn-backup-age", "0h")]
    [InlineData("--deletion-grace", "-1s")]
    [InlineData("--deletion-grace", "3651d")]
    [InlineData("--max-format", "11")]
    [InlineData("--max-format", "1.5")]
    [InlineData("--sleep-after", "0s")]
    [InlineData("--state-limit-mib", "-1")]
    [InlineData("--warn-backup-age", "999999999d")]
    public void An_invalid_threshold_is_named(string name, string value) =>
        Assert.Matches($"^{name} must be .*, not '{value}'", Assert.Single(Parse($"{name} {value}", null).Parsed.Errors).Message);

    [Theory]
    [InlineData("SYNOD_WARN_DISK_FREE", "-1", "SYNOD_WARN_DISK_FREE must be a percentage from 0 to 100, not '-1'.")]
    [InlineData("SYNOD_RATE_LIMIT", "many", "SYNOD_RATE_LIMIT must be a whole number, not 'many'.")]
    [InlineData(
        "SYNOD_MAX_FORMAT", "11",
        "SYNOD_MAX_FORMAT must be at least 12, not '11'. Leave it out for no limit. "
        + "With 12, you can roll back to version 2.0, but to no earlier one.")]
    [InlineData("SYNOD_LOG", "xml", "SYNOD_LOG must be text or json, not 'xml'.")]
    public void A_variable_that_cannot_be_meant_is_named(string name, string value, string error) =>
        Assert.Equal(error, Assert.Single(Parse("", new() { [name] = value }).Parsed.Errors).Message);

    private static (ServiceArguments Arguments, ParseResult Parsed) Parse(string line, Dictionary<string, string>? variables)
    {
        var arguments = new ServiceArguments(new OptionMaker(variables is null ? null : name => variables.GetValueOrDefault(name)));
        var command = new RootCommand();
        arguments.All.ToList().ForEach(command.Options.Add);
        return (arguments, command.Parse(line));
    }

    private sealed record Options : ServiceOptions;
}
