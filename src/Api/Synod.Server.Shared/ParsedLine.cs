using System.CommandLine;
using System.CommandLine.Parsing;
using Synod.Hosting;

namespace Synod.Server.Shared;

/// <summary>A command line of any of the programs, parsed with its <c>@FILE</c>s.</summary>
/// <param name="Result">The parser's result.</param>
/// <param name="Mistyped">
/// The messages about words that look like options, and that the parser took for values; null for none. The command must not run then.
/// </param>
public sealed record ParsedLine(ParseResult Result, string? Mistyped)
{
    // The options of other tools, and what they may mean here.
    private static readonly Dictionary<string, string[]> Synonyms = new()
    {
        ["--from"] = ["--debit", "--effective-from"],
        ["--to"] = ["--credit", "--effective-before"],
        ["--currency"] = ["--asset"],
        ["--description"] = ["--reference"],
        ["--memo"] = ["--reference"],
        ["--date"] = ["--effective"],
        ["--dry-run"] = ["--preview"],
        ["--preview"] = ["--dry-run"],
        ["--idempotency-key"] = ["--id"],
        ["--host"] = ["--server", "--urls"],
        ["--port"] = ["--server", "--urls"],
        ["--url"] = ["--server", "--urls"],
        ["--token"] = ["--api-key"],
        ["--permission"] = ["--may"],
        ["--role"] = ["--may"],
    };

    /// <summary>Parses a command line.</summary>
    public static ParsedLine Of(RootCommand root, string[] arguments)
    {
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

        var messages = new List<string>();
        var before = default(Option);
        foreach (var token in result.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash))
        {
            // In --remove=--key, the value "--key" is a token but not a separate word, so it does not count as mistyped.
            if (token.Type == TokenType.Argument && LooksLikeOption(token.Value) && words.Contains(token.Value) && !TakesOneValue(before))
            {
                // Only the name is shown, since the value may be a secret.
                messages.Add(Describe(token.Value.Split('=', ':')[0], before, options, result.CommandResult.Command));
            }

            before = token.Type == TokenType.Option
                ? options.Find(option => option.Name == token.Value || option.Aliases.Contains(token.Value))
                : null;
        }

        return messages.Count > 0 ? string.Join('\n', messages.Distinct()) : null;
    }

    private static bool LooksLikeOption(string word) => word is ['-', '-', var first, ..] && char.IsLetter(first);

    private static bool TakesOneValue(Option? option) =>
        option is { AllowMultipleArgumentsPerToken: false, Arity.MinimumNumberOfValues: > 0 };

    private static string Describe(string name, Option? before, List<Option> options, Command command)
    {
        var names = options.SelectMany(option => option.Aliases.Prepend(option.Name)).Where(LooksLikeOption).ToArray();
        if (names.Contains(name))
        {
            return before is { Arity.MinimumNumberOfValues: > 0 }
                ? $"{before.Name} needs a value before {name}."
                : $"Put {name} after the command's name.";
        }

        var meant = Synonyms.GetValueOrDefault(name, []).Intersect(names).FirstOrDefault() ?? Spelling.Nearest(name, names);
        var isArgument = name is "--name" or "--id" or "--ledger" or "--account" or "--file" && command.Arguments.Count > 0;
        var advice = isArgument ? $" Give {command.Arguments[0].Name} directly after '{command.Name}'."
            : meant is null ? ""
            : $" Did you mean {meant}?";
        return $"Unknown option {name}.{advice}";
    }
}
