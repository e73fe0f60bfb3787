using System.CommandLine;

namespace Synod.Silo;

/// <summary>The silo as a program: <c>Synod.Silo</c> and <c>synod silo</c>, with the same output and exit codes.</summary>
public static class SiloCommand
{
    /// <summary>Serves until SIGTERM, Ctrl+C or the token.</summary>
    /// <exception cref="SiloStartException">The silo cannot start, or was replaced.</exception>
    public static async Task ServeAsync(SiloOptions options, TextWriter output, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(output);
        try
        {
            await using var silo = await SynodSilo.StartAsync(options, output, stop);
            await silo.RunUntilStoppedAsync(stop);
        }
        catch (OperationCanceledException)
        {
            // Stopped before it was ready, so no accepted request needs an answer.
            await output.WriteLineAsync("Stopped");
        }
    }

    /// <summary>Serves with the options of <see cref="SiloSettings.All"/>, and returns the exit code.</summary>
    public static async Task<int> RunAsync(ParseResult parsed, TextWriter output, TextWriter error, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(error);
        try
        {
            await ServeAsync(SiloSettings.Read(parsed), output, stop);
            return 0;
        }
        catch (SiloStartException e)
        {
            // The message is enough: a stack trace would not help an operator.
            await error.WriteLineAsync("synod-silo: " + e.Message);
            return 1;
        }
    }
}
