using System.Diagnostics;

namespace Synod.TestKit;

/// <summary>One PostgreSQL for all tests of this process, on which each test gets a database of its own.</summary>
/// <remarks>It starts at its first use, and ends with this process.</remarks>
internal static class SharedPostgresServer
{
    // Waits for the end of its input. Then it stops the server, waits until that has removed its lock file, and deletes the folder.
    private const string EndWithStandardInput =
        """read -r _; kill -QUIT "$0"; while [ -e "$1/data/postmaster.pid" ]; do sleep 0.1; done; rm -r "$1" """;

    private static readonly Lazy<Task<(PostgresServer Server, Process Watcher)>> Started = new(() => Task.Run(StartAsync));
    private static int Databases;

    /// <summary>Creates an empty database.</summary>
    public static async Task<PostgresDatabase> NewDatabaseAsync()
    {
        var (server, _) = await Started.Value;
        var name = $"books{Interlocked.Increment(ref Databases)}";
        await server.SqlAsync($"create database {name} owner synod");
        return new Database(server, name);
    }

    // Only this process holds the watcher's input, so the server also ends if this process is killed.
    private static async Task<(PostgresServer Server, Process Watcher)> StartAsync()
    {
        var server = await PostgresServer.CreateAsync("max_connections=500");
        var watcher = new ProcessStartInfo("sh", ["-c", EndWithStandardInput, $"{server.ProcessId}", server.Root])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        return (server, Process.Start(watcher)!);
    }

    private sealed class Database(PostgresServer server, string name) : PostgresDatabase(name)
    {
        protected override PostgresServer Server => server;
    }
}
