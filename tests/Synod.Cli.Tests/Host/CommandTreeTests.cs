using System.CommandLine;

namespace Synod.Cli.Tests;

public class CommandTreeTests
{
    // A symbol lists its parents. A shared one would keep the tree of every run in a process, and make each run slower than the last.
    [Fact]
    public void Two_runs_share_no_option_argument_or_command() =>
        Assert.Empty(SymbolsOf(NewRoot()).Intersect(SymbolsOf(NewRoot())).Select(symbol => symbol.Name));

    private static RootCommand NewRoot() =>
        SynodCli.BuildRoot(new CommonOptions(new CliHost { Out = TextWriter.Null, Error = TextWriter.Null }));

    private static IEnumerable<Symbol> SymbolsOf(System.CommandLine.Command command) =>
        [command, .. command.Options, .. command.Arguments, .. command.Subcommands.SelectMany(SymbolsOf)];
}
