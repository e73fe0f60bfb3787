using System.CommandLine;
using System.CommandLine.Completions;

namespace Synod.Cli;

/// <summary>The script that completes commands in a shell.</summary>
internal sealed record CompletionReport(string Script);

/// <summary><c>synod completion</c>: scripts for shells. They ask the program for its words, so an upgrade does not outdate them.</summary>
internal static class CompletionCommand
{
    /// <summary>The first argument of a script's call. The words in front of the cursor's word follow it.</summary>
    public const string Query = "__complete";

    // Each shell selects the words that begin like the typed one, and offers files if there is none.
    private static readonly Dictionary<string, string> Scripts = new()
    {
        ["bash"] = $$"""
            _synod() {
              COMPREPLY=($(compgen -W "$("$1" {{Query}} "${COMP_WORDS[@]:1:COMP_CWORD-1}" 2>/dev/null)" -- "$2"))
            }
            complete -o default -F _synod synod
            """,
        ["zsh"] = $$"""
            _synod() {
              compadd -- $("${words[1]}" {{Query}} "${(@)words[2,CURRENT-1]}" 2>/dev/null) || _files
            }
            (( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
            compdef _synod synod
            """,
        ["powershell"] = $$"""
            Register-ArgumentCompleter -Native -CommandName synod, synod.exe -ScriptBlock {
              param($word, $line, $cursor)
              $typed = @($line.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.EndOffset -lt $cursor })
              & $line.GetCommandName() {{Query}} @($typed | ForEach-Object ToString) 2>$null | Where-Object { $_.StartsWith($word) }
            }
            """,
    };

    public static Command Build(CommonOptions options)
    {
        var shell = new Argument<string>("SHELL") { Description = "The shell to print the script for." };
        shell.AcceptOnlyFromAmong([.. Scripts.Keys]);
        return new Command("completion", "Print a shell completion script.") { shell }.Does(options, session =>
        {
            var script = Scripts[session.Get(shell)].ReplaceLineEndings("\n") + "\n";
            session.Output.Result(new CompletionReport(script), CliJson.Default.CompletionReport, _ => session.Host.Out.Write(script));
            return Task.CompletedTask;
        });
    }

    /// <summary>The words that may follow some others. No value is parsed, so no file is read and no service is asked.</summary>
    public static IEnumerable<string> WordsAfter(RootCommand root, string[] typed)
    {
        var command = (Command)root;
        var open = default(Option);
        foreach (var word in typed)
        {
            (command, open) = open is not null ? (command, null) : (
                command.Subcommands.FirstOrDefault(sub => sub.Name == word) ?? command,
                command.Options.FirstOrDefault(
                    option => (option.Name == word || option.Aliases.Contains(word)) && option.Arity.MinimumNumberOfValues > 0));
        }

        return open is not null ? ChoicesOf(open) : command.Subcommands
            .Concat<Symbol>(command.Options.Union(root.Options.Where(option => option.Recursive)))
            .Select(symbol => symbol.Name).Concat(command.Arguments.SelectMany(ChoicesOf));
    }

    private static IEnumerable<string> ChoicesOf(Symbol symbol) =>
        symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label.ToLowerInvariant());
}
