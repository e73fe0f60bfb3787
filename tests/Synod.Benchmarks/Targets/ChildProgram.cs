namespace Synod.Benchmarks;

/// <summary>Starts and measures the programs of this repository.</summary>
internal static class ChildProgram
{
    /// <summary>The <c>synod.dll</c> that the solution's build makes.</summary>
    public static string Cli => PathOf("src/Synod.Cli", "synod.dll");

    /// <summary>The same for <c>Synod.Silo.dll</c>.</summary>
    public static string Silo => PathOf("src/Synod.Silo", "Synod.Silo.dll");

    /// <summary>The same for the application of <c>overload</c> and <c>deployments</c>.</summary>
    public static string OverloadApp => PathOf("tests/Synod.OverloadApp", "Synod.OverloadApp.dll");

    /// <summary>The same for the application of <c>catch-up</c>.</summary>
    public static string HostedApp => PathOf("tests/Synod.HostedApp", "Synod.HostedApp.dll");

    public static ServerProcess Start(string program, IEnumerable<string> arguments) =>
        ServerProcess.Start(ServerProcess.Through([], Path.GetFullPath(program), arguments));

    /// <summary>Starts a server and waits until it listens.</summary>
    public static Task<ServerProcess> StartServerAsync(string program, IEnumerable<string> arguments, CancellationToken stop) =>
        StartServerAsync(program, arguments, launcher: [], stop);

    /// <summary>The same with some words before <c>dotnet</c>.</summary>
    public static async Task<ServerProcess> StartServerAsync(
        string program, IEnumerable<string> arguments, string[] launcher, CancellationToken stop)
    {
        var server = ServerProcess.Start(ServerProcess.Through(launcher, Path.GetFullPath(program), arguments));
        try
        {
            await server.Heard.WaitAsync(stop);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>A clock for child processes, whose file is in this directory.</summary>
    public static WallClock ClockIn(BenchDirectory directory) => WallClock.Library is null
        ? throw new BenchmarkException("The library libfaketime is not installed.", ExitCode.Missing)
        : new WallClock(Path.Combine(directory.Root, "clock"));

    /// <summary>The position of the process that has reported leading a ledger's first shard; 0 if none has.</summary>
    public static int LeaderOf(string ledger, IReadOnlyList<ServerProcess> programs) =>
        programs.Index().FirstOrDefault(program => program.Item.Output.Contains($"Leads {ledger}/0 ", StringComparison.Ordinal)).Index;

    /// <summary>The resources that a process has used.</summary>
    public static ResourceUsage Usage(this ServerProcess program) => Benchmarks.Usage.Of(program.SystemProcess);

    // The project is built in the same configuration as this one.
    private static string PathOf(string project, string file) =>
        Path.GetFullPath(Path.Combine(AppContext.BaseDirectory.Replace("tests/Synod.Benchmarks", project, StringComparison.Ordinal), file));

    extension(ServerProcess server)
    {
        /// <summary>The address that a server listens on.</summary>
        public ServerAddress Address => ServerAddress.Parse(server.Heard.Result);
    }
}
