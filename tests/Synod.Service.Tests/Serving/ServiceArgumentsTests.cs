using System.CommandLine;
using Synod.Telemetry;

namespace Synod.Serving.Tests;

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
        Assert.Equal(
            "--first-key", Assert.Single(arguments.All, option => option.Description!.Contains("SYNOD_", StringComparison.Ordinal)).Name);
    }

    [Theory]
    [InlineData("SYNOD_RATE_LIMIT", "many", "SYNOD_RATE_LIMIT is a number, not 'many'.")]
    [InlineData("SYNOD_LOG", "xml", "SYNOD_LOG is text or json, not 'xml'.")]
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
