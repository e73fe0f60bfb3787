using System.CommandLine;
using Synod.Storage.Postgres;

namespace Synod.Silo;

/// <summary>The silo as a program: <c>Synod.Silo</c>, <c>synod silo</c> and applications.</summary>
internal static class SiloCommand
{
    private const string Description = "Run Synod as a silo of an Orleans cluster.";

    /// <summary>Below the 30 s after which most supervisors kill a process.</summary>
    internal static readonly TimeSpan MaxStop = TimeSpan.FromSeconds(25);

    /// <summary>The share of a stop that open requests may take. The rest is for the shards, and for leaving the cluster.</summary>
    internal static readonly TimeSpan MaxDrain = MaxStop * 0.8;

    /// <summary>Serves until SIGTERM, Ctrl+C or the token. The process must end then, since a stop that hangs is abandoned.</summary>
    /// <exception cref="SiloStartException">The silo cannot start, or was replaced.</exception>
    public static async Task ServeAsync(SiloOptions options, TextWriter output, CancellationToken stop)
    {
        // A silo's threads wait for other silos, much longer than they would spin: without spinning, a payment on three nodes takes a fifth
        // less CPU time. "synod serve" shares its runtime settings with a single server, which gains from spinning. The thread pool reads
        // this value when it starts its first thread.
        AppContext.SetData("System.Threading.ThreadPool.UnfairSemaphoreSpinLimit", "0");
        await using var lines = ConsoleLines.Over(output, options.Log, "Synod.Silo");
        output = lines ?? output;
        var stopping = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var serving = ServeToEndAsync(options, output, stopping.SetResult, stop);
        await Task.WhenAny(serving, stopping.Task);
        try
        {
            await serving.WaitAsync(MaxStop, TimeProvider.System, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            // Orleans keeps trying to write the list of silos. Ending now is as safe as a crash.
            await output.WriteLineAsync(
                "Warning: The silo could not leave the cluster in time, perhaps because its storage does not respond. It exits anyway.");
        }
    }

    /// <summary>Parses a command line, serves, and returns the exit code.</summary>
    public static Task<int> RunAsync(string[] arguments, SiloProgram.Stock program)
    {
        var settings = new SiloSettings();
        return ParseAndServeAsync(Description, settings, settings.All, arguments, program);
    }

    /// <summary>The same for an application, whose command line also has the settings of its configuration.</summary>
    public static async Task<int> RunAsync(string[] arguments, SiloProgram.Application program)
    {
        var settings = new SiloSettings();
        var line = new ApplicationArguments(arguments, settings.OfApplication, isFromTool: false);
        if (line.Problems.Count > 0)
        {
            await Console.Error.WriteLineAsync(string.Join('\n', line.Problems));
            return ServiceProgram.UsageExitCode;
        }

        return await ParseAndServeAsync(
            $"{Description} Other arguments, such as --ConnectionStrings:app=VALUE, are settings of the application.", settings,
            settings.OfApplication, [.. line.OfSilo], program with { Settings = line.Settings });
    }

    private static Task<int> ParseAndServeAsync(
        string description, SiloSettings settings, IEnumerable<Option> options, string[] arguments, SiloProgram program)
    {
        return ServiceProgram.RunAsync(description, options, arguments, PostgresUrl.HidePasswords, ServeParsedAsync);

        async Task<int> ServeParsedAsync(ParseResult parsed, CancellationToken stop)
        {
            try
            {
                await ServeAsync(settings.Read(parsed) with { Program = program }, Console.Out, stop);
                return 0;
            }
            catch (SiloStartException e)
            {
                // The message is enough: a stack trace would not help an operator.
                ConsoleLines.WriteLastError("synod-silo: " + PostgresUrl.HidePasswords(e.Message));
                return 1;
            }
        }
    }

    private static async Task ServeToEndAsync(SiloOptions options, TextWriter output, Action onStopping, CancellationToken stop)
    {
        try
        {
            await using var silo = await SynodSilo.StartAsync(options, output, ownsProcess: true, onStopping, stop);
            await silo.RunUntilStoppedAsync(stop);
        }
        catch (OperationCanceledException)
        {
            // Stopped before it was ready, so no accepted request needs an answer.
            await output.WriteLineAsync("Stopped");
        }
    }
}
