using System.CommandLine;
using System.CommandLine.Parsing;
using Synod.Server.Shared;

namespace Synod.Cli;

/// <summary>Reads the words that name a command: expands aliases and <c>help</c>, and suggests a command for an unknown word.</summary>
/// <remarks>The parser's own aliases cannot stand for a subcommand, and would change the names that <c>--help</c> lists.</remarks>
internal static class CommandWords
{
    private const int MaxSuggestions = 5;

    private static readonly Dictionary<string, string> Aliases = new()
    {
        ["balance"] = "account show",
        ["capture"] = "transaction post",
        ["refund"] = "transaction reverse",
        ["account create"] = "account open",
        ["grant extend"] = "grant change",
        ["transaction capture"] = "transaction post",
        ["transaction refund"] = "transaction reverse",
    };

    // Commands that people expect, and how the same is done here.
    private static readonly Dictionary<string, string[]> Equivalents = new()
    {
        ["version"] = ["--version"],
        ["account close"] = ["account change --status closed"],
        ["account delete"] = ["account change --status closed"],
        ["account freeze"] = ["account change --status frozen"],
        ["grant create"] = ["transfer --expires-at DATE"],
        ["grant end"] = ["grant change --expires-at now"],
        ["transaction create"] = ["transfer"],
        ["transaction delete"] = ["transaction reverse", "transaction void"],
    };

    // The words of other tools. They are only suggested, since their meaning may differ.
    private static readonly Dictionary<string, string[]> Synonyms = new()
    {
        ["add"] = ["create", "open"],
        ["new"] = ["create", "open"],
        ["get"] = ["show"],
        ["balance"] = ["show"],
        ["ls"] = ["list"],
        ["update"] = ["change", "mark"],
        ["rm"] = ["delete", "revoke"],
        ["remove"] = ["delete", "revoke"],
        ["delete"] = ["revoke"],
        ["cancel"] = ["void"],
        ["rotate"] = ["change"],
        ["pay"] = ["transfer"],
        ["send"] = ["transfer"],
        ["start"] = ["serve"],
        ["run"] = ["serve"],
        ["repair"] = ["mend"],
        ["tx"] = ["transaction"],
    };

    /// <summary>Returns the command line with the commands' own names.</summary>
    /// <exception cref="CliException">A word names no command.</exception>
    public static string[] Expand(RootCommand root, string[] line)
    {
        var command = (Command)root;
        var path = new List<string>();
        var isHelp = false;
        var flags = line.TakeWhile(word => word == "--json").ToArray();
        var rest = line.AsSpan(flags.Length);
        for (; command.Action is null && rest is [[not ('-' or '@'), ..] word, ..]; rest = rest[1..])
        {
            if (word == "help")
            {
                isHelp = true;
                continue;
            }

            var typed = string.Join(' ', path.Append(word));
            var isSum = typed == "balance" && !isHelp && !NamesAccount(root, rest[1..]);
            var names = (isSum ? "balances" : Aliases.GetValueOrDefault(typed, typed)).Split(' ');
            if (Find(root, names) is not { } found)
            {
                return line.Contains("--help") ? line : throw CliException.Usage(Describe(root, command, path, word));
            }

            command = found;
            path = [.. names];
        }

        return isHelp ? [.. flags, .. path, .. rest, "--help"] : [.. flags, .. path, .. rest];
    }

    private static bool NamesAccount(RootCommand root, ReadOnlySpan<string> rest) =>
        ParsedLine.Of(root, ["account", "show", .. rest]).Result.CommandResult.Children
            .Any(child => child is ArgumentResult { Tokens.Count: > 0 });

    private static Command? Find(Command root, string[] names) =>
        names.Aggregate((Command?)root, (command, name) => command?.Subcommands.FirstOrDefault(inner => inner.Name == name));

    private static string Describe(RootCommand root, Command group, List<string> path, string word)
    {
        var prefix = string.Concat(path.Select(name => name + " "));
        var meant = Suggest(root, group, prefix, word).Take(MaxSuggestions).Select(names => $"'synod {names}'").ToArray();
        var advice = meant.Length > 0 ? $"Did you mean {Texts.Alternatives(meant)}?"
            : path.Count > 0 ? $"Use {Texts.Alternatives([.. NamesIn(group)])}."
            : "'synod --help' lists the commands.";
        return $"Unknown command 'synod {prefix}{word}'. {advice}";
    }

    // In this order: a synonym, an equivalent or the same word in another group, and a misspelling.
    private static string[] Suggest(RootCommand root, Command group, string prefix, string word)
    {
        var synonyms = Synonyms.GetValueOrDefault(word, []);
        var aliases = Aliases.Keys.Where(alias => alias.StartsWith(prefix, StringComparison.Ordinal))
            .Select(alias => alias[prefix.Length..]).Where(alias => !alias.Contains(' ', StringComparison.Ordinal));
        string[] elsewhere = Equivalents.TryGetValue(prefix + word, out var equivalents) ? equivalents
            : prefix.Length > 0 ? [.. NamesIn(root).Intersect([word])]
            : [.. root.Subcommands.SelectMany(inner => NamesIn(inner).Intersect([word]), (inner, name) => $"{inner.Name} {name}")];
        return synonyms.Intersect(NamesIn(group)).FirstOrDefault() is { } synonym ? [prefix + synonym]
            : elsewhere.Length > 0 ? elsewhere
            : Spelling.Nearest(word, NamesIn(group).Concat(aliases)) is { } near ? [prefix + near]
            : [];
    }

    private static IEnumerable<string> NamesIn(Command group) => group.Subcommands.Select(one => one.Name);
}
