using System.Globalization;
using Npgsql;

namespace Synod.Benchmarks;

/// <summary>
/// A <see cref="PostgresServer"/> for measurements, which listens only on its socket. Every commit is flushed before it is acknowledged.
/// The other settings are those of an expert for a load of writes.
/// </summary>
internal static class BenchPostgres
{
    private const string Database = "bench";

    /// <summary>The settings that differ from the defaults.</summary>
    public static IReadOnlyList<(string Name, string Value)> Settings { get; } =
    [
        ("fsync", "on"),
        ("synchronous_commit", "on"),
        ("full_page_writes", "on"),
        ("shared_buffers", string.Create(
            CultureInfo.InvariantCulture, $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8 / 1024 / 1024}MB")),
        ("wal_buffers", "64MB"),
        ("wal_level", "minimal"),
        ("max_wal_senders", "0"),
        ("min_wal_size", "4GB"),
        ("max_wal_size", "16GB"),
        ("checkpoint_timeout", "30min"),
        ("work_mem", "64MB"),
        ("jit", "off"),
        ("max_connections", "200"),
        ("listen_addresses", ""),
    ];

    /// <summary>Creates and starts a server.</summary>
    /// <exception cref="BenchmarkException">PostgreSQL is not installed, or does not start.</exception>
    public static async Task<PostgresServer> StartAsync(string? parent)
    {
        if (ThisMachine.Lacks(Has.Postgres) is { } lack)
        {
            throw new BenchmarkException(lack, ExitCode.Missing);
        }

        var server = await PostgresServer.EmptyAsync(BenchDirectory.Create(parent).SocketFolder);
        try
        {
            await server.RunAsync("initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C");
            await server.StartAsync([.. Settings.Select(setting => $"{setting.Name}={setting.Value}")]);
            return server;
        }
        catch (InvalidOperationException e)
        {
            await server.DisposeAsync();
            throw new BenchmarkException(e.Message);
        }
    }

    /// <summary>Creates the database anew, after a checkpoint, so that no writes of earlier measurements are pending.</summary>
    public static async Task<NpgsqlDataSource> FreshDatabaseAsync(this PostgresServer server, CancellationToken cancellationToken)
    {
        await using (var source = NpgsqlDataSource.Create(server.ConnectionTo("postgres")))
        {
            string[] statements = [$"drop database if exists {Database} with (force)", $"create database {Database}", "checkpoint"];
            foreach (var statement in statements)
            {
                await using var command = source.CreateCommand(statement);
                command.CommandTimeout = 0;
                await command.ExecuteNonQueryAsync(cancellationToken);
            }
        }

        return NpgsqlDataSource.Create(server.ConnectionTo(Database));
    }

    /// <summary>The superuser's connection to a database, which is also a value for <c>--store</c>.</summary>
    public static string ConnectionTo(this PostgresServer server, string database) => new NpgsqlConnectionStringBuilder
    {
        Host = server.Root,
        Port = int.Parse(server.Port, CultureInfo.InvariantCulture),
        Username = "postgres",
        Database = database,
        MaxPoolSize = 200,
        CommandTimeout = 0,
    }.ConnectionString;
}
