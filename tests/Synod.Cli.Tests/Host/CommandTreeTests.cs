using System.CommandLine;
using System.Text.RegularExpressions;

namespace Synod.Cli.Tests;

public partial class CommandTreeTests
{
    // A symbol lists its parents. A shared one would keep the tree of every run in a process, and make each run slower than the last.
    [Fact]
    public void Two_runs_share_no_option_argument_or_command() =>
        Assert.Empty(SymbolsOf(NewRoot()).Intersect(SymbolsOf(NewRoot())).Select(symbol => symbol.Name));

    [Fact]
    public void Every_command_that_a_message_quotes_exists_with_its_options()
    {
        var root = NewRoot();
        var quoted = Directory.EnumerateFiles(Checkout.PathOf("src"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(file => Quoted().Matches(Concatenation().Replace(File.ReadAllText(file), "")))
            .Select(match => match.Groups["line"].Value.Replace("{session.ServerArgument}", " --server URL", StringComparison.Ordinal))
            .Distinct().ToArray();

        Assert.Contains("key create NAME --may administer --start-over", quoted);
        Assert.Equal([], quoted.Where(line => !Exists(root, line.Split(' '))));
    }

    private static bool Exists(System.CommandLine.Command command, string[] words)
    {
        if (command.Subcommands.FirstOrDefault(one => words is [var first, ..] && one.Name == first) is { } inner)
        {
            return Exists(inner, words[1..]);
        }

        var names = command.Options.SelectMany(option => option.Aliases.Append(option.Name)).Append("--json").Append("--help");
        var isUnknownCommand = words is [[>= 'a' and <= 'z', ..], ..] && command.Arguments.Count == 0;
        return !isUnknownCommand && !words.Where(word => word.StartsWith('-')).Except(names).Any();
    }

    // "synod members" begins a member list.
    [GeneratedRegex("['`]synod (?!members)(?<line>[a-z][^'`\\n]*)['`]")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"""\s+\+ \$?""")]
    private static partial Regex Concatenation();

    private static RootCommand NewRoot() =>
        SynodCli.BuildRoot(new CommonOptions(new CliHost { Out = TextWriter.Null, Error = TextWriter.Null }));

    private static IEnumerable<Symbol> SymbolsOf(System.CommandLine.Command command) =>
        [command, .. command.Options, .. command.Arguments, .. command.Subcommands.SelectMany(SymbolsOf)];
}
