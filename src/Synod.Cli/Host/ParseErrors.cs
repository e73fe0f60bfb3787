using System.CommandLine;
using System.CommandLine.Parsing;

namespace Synod.Cli;

/// <summary>Rewords the parser's errors, so that each names its option and says what belongs there.</summary>
internal static class ParseErrors
{
    /// <summary>The errors of a command line, one on each line.</summary>
    public static string Describe(ParseResult parsed) =>
        string.Join('\n', parsed.Errors.Select(error => Describe(parsed, error)).Distinct());

    private static string Describe(ParseResult parsed, ParseError error) => error.SymbolResult switch
    {
        OptionResult { Implicit: true, Option: { Required: true } option } =>
            $"Missing {option.Name} {option.HelpName}: {option.Description}",
        OptionResult { Implicit: false, Tokens: [], Option: var option } => $"{option.Name} needs a value: {option.Description}",
        OptionResult { Option: var option } when error.Message is ['\'', ..] => $"{option.Name} {error.Message}",
        ArgumentResult { Tokens: [], Argument: var argument } => $"Missing {argument.Name}: {argument.Description}",
        CommandResult { Command: var command } when parsed.UnmatchedTokens is [var first, ..] => DescribeUnexpected(command, first),
        _ => error.Message,
    };

    private static string DescribeUnexpected(Command command, string word)
    {
        if (word is not ['-', >= 'a' and <= 'z', ..])
        {
            return $"Unexpected argument {Parsed.Quote(word)}. Put the option's name before a value, and quote a value that has spaces.";
        }

        // Only the name is shown, since the value may be a secret.
        var name = word.Split('=')[0];
        string[] meant = [.. command.Options.Select(one => one.Name).Where(one => one.StartsWith("-" + name, StringComparison.Ordinal))];
        return $"Unknown option {name}." + (meant.Length > 0 ? $" Did you mean {Texts.Alternatives(meant)}?" : "");
    }
}
