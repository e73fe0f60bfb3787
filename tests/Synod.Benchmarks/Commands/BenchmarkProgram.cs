using System.CommandLine;
using Synod.Benchmarks.Features;

namespace Synod.Benchmarks;

/// <summary>The program's commands (docs/reference/benchmarks.md).</summary>
internal static class BenchmarkProgram
{
    // After Ctrl+C, time to stop started processes and delete their files.
    private static readonly TimeSpan TimeToEnd = TimeSpan.FromMinutes(1);

    /// <summary>Runs one command line; returns an <see cref="ExitCode"/>.</summary>
    public static async Task<int> RunAsync(string[] args, TextWriter output, TextWriter errors)
    {
        var root = new RootCommand("Measures Synod.")
        {
            LoadCommand.Build(), MatrixCommand.Build(), CompareCommand.Build(), ClusterCommand.Build(), MicroCommand.Build(),
            ListsCommand.Build(), EventsCommand.Build(), GrowthCommand.Build(), VersusCommand.Build(),
            ChatBench.BuildCommand(), CheckBench.BuildCommand(), SearchBench.BuildCommand(), HistoryCommand.Build(), EfCoreCommand.Build(),
            TenantsCommand.Build(), LapsesCommand.Build(), DeploymentsCommand.Build(), MidnightCommand.Build(), NeighboursCommand.Build(),
            OverloadCommand.Build(), TablesCommand.Build(), CatchUpBench.BuildCommand(), FeaturesCommand.Build(),
        };
        try
        {
            return await root.Parse(args).InvokeAsync(new InvocationConfiguration
            {
                Output = output,
                Error = errors,
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = TimeToEnd,
            });
        }
        catch (Exception e) when (e is BenchmarkException or InvalidOperationException or TimeoutException)
        {
            await errors.WriteLineAsync(e.Message);
            return (int)((e as BenchmarkException)?.ExitCode ?? ExitCode.Invalid);
        }
        catch (OperationCanceledException)
        {
            return (int)ExitCode.Invalid;
        }
    }
}
