using System.CommandLine;
using System.CommandLine.Parsing;
using Synod.Hosting;

namespace Synod.Serving;

/// <summary>The entry of a program that serves until it is stopped.</summary>
internal static class ServiceProgram
{
    /// <summary>Parses the command line, with its <c>@FILE</c>s, and serves.</summary>
    /// <param name="description">The first line of the help text.</param>
    /// <param name="options">The options.</param>
    /// <param name="arguments">The command line.</param>
    /// <param name="serve">Serves, and returns the exit code.</param>
    public static async Task<int> RunAsync(
        string description, IEnumerable<Option> options, string[] arguments, Func<ParseResult, CancellationToken, Task<int>> serve)
    {
        var command = new RootCommand(description);
        foreach (var option in options)
        {
            command.Options.Add(option);
        }

        command.SetAction(serve);
        using var console = BackgroundConsole.Begin();

        // The host turns SIGTERM and Ctrl+C into a drain; the parser's own handling would cut it short.
        return await command.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = ReadArguments })
            .InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
    }

    private static bool ReadArguments(string file, out IReadOnlyList<string>? arguments, out string? problem) =>
        ArgumentFile.TryRead(file, CommandLineParser.SplitCommandLine, out arguments, out problem);
}
