using System.CommandLine;
using System.CommandLine.Parsing;
using Synod.Hosting;

namespace Synod.Server.Shared;

/// <summary>A command line of any of the programs, parsed with its <c>@FILE</c>s.</summary>
/// <param name="Result">The parser's result.</param>
/// <param name="Mistyped">
/// The message about a word that looks like an option, and that the parser took for a value; null for none. The command must not run then.
/// </param>
public sealed record ParsedLine(ParseResult Result, string? Mistyped)
{
    /// <summary>Parses a command line.</summary>
    public static ParsedLine Of(RootCommand root, string[] arguments)
    {
        ArgumentNullException.ThrowIfNull(root);
        var words = new HashSet<string>(arguments, StringComparer.Ordinal);
        var result = root.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = ReadFile });
        var command = result.CommandResult.Command;

        // Help is shown in any case. After a mistyped command every option is unknown, so the parser's message says more.
        var isHelp = result.Errors.Count == 0 && result.Action != command.Action;
        var isOtherCommand = command.Action is null && result.UnmatchedTokens is [var first, ..] && !LooksLikeOption(first);
        return new ParsedLine(result, isHelp || isOtherCommand ? null : FindMistyped(result, words));

        bool ReadFile(string file, out IReadOnlyList<string>? read, out string? problem)
        {
            var isRead = ArgumentFile.TryRead(file, CommandLineParser.SplitCommandLine, out read, out problem);
            words.UnionWith(read ?? []);
            return isRead;
        }
    }

    private static string? FindMistyped(ParseResult result, HashSet<string> words)
    {
        var options = new List<Option>(result.CommandResult.Command.Options);
        for (var above = result.CommandResult.Parent; above is CommandResult parent; above = parent.Parent)
        {
            options.AddRange(parent.Command.Options);
        }

        Option? before = null;
        foreach (var token in result.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash))
        {
            // In --remove=--key, the value "--key" is a token but not a separate word, so it does not count as mistyped.
            if (token.Type == TokenType.Argument && LooksLikeOption(token.Value) && words.Contains(token.Value) && !TakesOneValue(before))
            {
                // Only the name is shown, since the value may be a secret.
                return Describe(token.Value.Split('=', ':')[0], options);
            }

            before = token.Type == TokenType.Option
                ? options.Find(option => option.Name == token.Value || option.Aliases.Contains(token.Value))
                : null;
        }

        return null;
    }

    private static bool LooksLikeOption(string word) => word is ['-', '-', var first, ..] && char.IsLetter(first);

    private static bool TakesOneValue(Option? option) =>
        option is { AllowMultipleArgumentsPerToken: false, Arity.MinimumNumberOfValues: > 0 };

    private static string Describe(string name, List<Option> options) =>
        options.Where(option => !option.Hidden).SelectMany(option => option.Aliases.Prepend(option.Name)).Where(LooksLikeOption)
            .MinBy(known => Distance(name, known)) is var nearest && nearest == name
            ? $"{name} stands in the wrong place: in front of its command, or after an option that lacks its value."
            : $"There is no option {name}. The nearest is {nearest}.";

    // Levenshtein's distance: the fewest letters to insert, delete or replace.
    private static int Distance(string typed, string name)
    {
        var row = Enumerable.Range(0, name.Length + 1).ToArray();
        foreach (var letter in typed.ToLowerInvariant())
        {
            var diagonal = row[0]++;
            for (var i = 1; i < row.Length; i++)
            {
                var replaced = diagonal + (letter == name[i - 1] ? 0 : 1);
                diagonal = row[i];
                row[i] = Math.Min(replaced, Math.Min(row[i], row[i - 1]) + 1);
            }
        }

        return row[^1];
    }
}
