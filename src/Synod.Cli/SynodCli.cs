using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Globalization;
using Synod.Server.Shared;

namespace Synod.Cli;

/// <summary><c>synod</c>: everything a person does from a terminal (docs/reference/cli.md).</summary>
public static class SynodCli
{
    /// <summary>Runs one command line, and returns an <see cref="ExitCode"/>.</summary>
    public static Task<int> RunAsync(string[] args, TextWriter stdout, TextWriter stderr)
    {
        var isTerminal = ReferenceEquals(stdout, Console.Out) && !Console.IsOutputRedirected;
        var isInteractive = ReferenceEquals(stderr, Console.Error) && !Console.IsErrorRedirected;
        return RunAsync(args, new CliHost
        {
            Out = stdout,
            Error = stderr,
            IsInteractive = isInteractive,
            In = isInteractive && !Console.IsInputRedirected ? Console.In : null,
            Width = isTerminal ? Math.Max(Console.WindowWidth, 80) : 240,
        });
    }

    /// <summary>Runs one command line in the given surroundings, and returns an <see cref="ExitCode"/>.</summary>
    public static async Task<int> RunAsync(string[] args, CliHost host, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(args);
        ArgumentNullException.ThrowIfNull(host);

        // For this command only: an async method does not change its caller's culture.
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        var output = new CommandOutput(host, args.Contains("--json"));
        return (int)await CommandRunner.GuardAsync(output, () => InvokeAsync(args, host, cancellationToken), cancellationToken);
    }

    private static async Task<ExitCode> InvokeAsync(string[] args, CliHost host, CancellationToken cancellationToken)
    {
        var root = BuildRoot(new CommonOptions(host));
        if (args is [CompletionCommand.Query, .. var typed])
        {
            await host.Out.WriteAsync(string.Concat(CompletionCommand.WordsAfter(root, typed).Select(word => word + "\n")));
            return ExitCode.Ok;
        }

        var (parsed, mistyped) = ParsedLine.Of(root, CommandWords.Expand(root, args));
        if (mistyped is not null || parsed.Errors.Count > 0)
        {
            var path = PathOf(parsed.CommandResult);
            var lacksCommand = parsed is { CommandResult.Command.Action: null, UnmatchedTokens: [], Errors.Count: 1 };
            throw CliException.Usage(lacksCommand
                ? await HelpOfAsync(root, path, host, cancellationToken)
                : $"{mistyped ?? ParseErrors.Describe(parsed)}\nTry: synod {path}--help");
        }

        if (parsed is { Action: HelpAction, CommandResult.Command: RootCommand })
        {
            await host.Out.WriteLineAsync(await HelpOfAsync(root, "", host, cancellationToken));
            return ExitCode.Ok;
        }

        var invocation = new InvocationConfiguration { Output = host.Out, Error = host.Error, EnableDefaultExceptionHandler = false };
        if (parsed.CommandResult.Command.Name is ServeCommand.Name or ServeCommand.SiloName)
        {
            // The server turns SIGTERM and Ctrl+C into a drain; the parser's own handling would cut it short.
            invocation.ProcessTerminationTimeout = null;
        }

        return (ExitCode)await parsed.InvokeAsync(invocation, cancellationToken);
    }

    internal static RootCommand BuildRoot(CommonOptions options)
    {
        var root = new RootCommand(
            "The CLI of Synod, a verifiable double-entry ledger. Shortcuts: synod balance, synod capture and synod refund.")
        {
            options.Json,
        };
        foreach (var command in CommandGroups.Build(options).SelectMany(group => group.Commands))
        {
            root.Add(command);
        }

        return root;
    }

    private static async Task<string> HelpOfAsync(RootCommand root, string path, CliHost host, CancellationToken cancellationToken)
    {
        using var help = new StringWriter { NewLine = "\n" };
        await root.Parse(path + "--help").InvokeAsync(new InvocationConfiguration { Output = help }, cancellationToken);
        var text = help.ToString().TrimEnd();
        return path.Length == 0 ? CommandGroups.AddTitles(text, new CommonOptions(host)) : text;
    }

    private static string PathOf(CommandResult command)
    {
        var names = new Stack<string>();
        for (var at = command; at.Parent is CommandResult parent; at = parent)
        {
            names.Push(at.Command.Name);
        }

        return string.Concat(names.Select(name => name + " "));
    }
}
