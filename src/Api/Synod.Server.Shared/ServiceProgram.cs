using System.CommandLine;

namespace Synod.Server.Shared;

/// <summary>The entry of a program that serves until it is stopped.</summary>
internal static class ServiceProgram
{
    /// <summary>The exit code for a mistyped option.</summary>
    public const int UsageExitCode = 2;

    /// <summary>Parses the command line, with its <c>@FILE</c>s, and serves.</summary>
    /// <param name="description">The first line of the help text.</param>
    /// <param name="arguments">The command line.</param>
    /// <param name="hideSecrets">Cleans the parser's messages, which quote misplaced arguments.</param>
    /// <param name="serve">Serves, and returns the exit code.</param>
    public static async Task<int> RunAsync(
        string description, IEnumerable<Option> options, string[] arguments, Func<string, string> hideSecrets,
        Func<ParseResult, CancellationToken, Task<int>> serve)
    {
        ProgramText.Configure();
        var command = new RootCommand(description);
        foreach (var option in options)
        {
            command.Options.Add(option);
        }

        command.SetAction(serve);
        var (parsed, mistyped) = ParsedLine.Of(command, arguments);
        if (mistyped is not null)
        {
            await Console.Error.WriteLineAsync(mistyped);
            return UsageExitCode;
        }

        if (parsed.Errors.Count > 0)
        {
            using var errors = new StringWriter();
            using var help = new StringWriter();
            var exitCode = await parsed.InvokeAsync(new InvocationConfiguration { Error = errors, Output = help });
            await Console.Error.WriteAsync(hideSecrets(errors.ToString()));
            await Console.Out.WriteAsync(hideSecrets(help.ToString()));
            return exitCode;
        }

        // The host turns SIGTERM and Ctrl+C into a drain; the parser's own handling would cut it short.
        return await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
    }
}
