using System.Globalization;
using Npgsql;

namespace Synod.Benchmarks;

/// <summary>
/// A temporary PostgreSQL cluster, which listens on a socket in its own directory. Every commit is flushed before it is
/// acknowledged. The other settings are those of an expert for a load of writes.
/// </summary>
internal sealed class PostgresCluster : IAsyncDisposable
{
    private const string Database = "bench";

    private readonly BenchDirectory _directory;
    private readonly PostgresPrograms _programs;
    private readonly string _data;
    private bool _runs;

    private PostgresCluster(PostgresPrograms programs, BenchDirectory directory)
    {
        _programs = programs;
        _directory = directory;
        _data = Path.Combine(directory.Root, "data");
    }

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
        ("listen_addresses", "''"),
    ];

    /// <summary>A value for <c>--store</c>.</summary>
    public string Store => ConnectionTo("postgres");

    /// <summary>Creates and starts a cluster.</summary>
    public static async Task<PostgresCluster> StartAsync(PostgresPrograms programs, string? parent)
    {
        var cluster = new PostgresCluster(programs, BenchDirectory.Create(parent));
        try
        {
            await cluster.StartAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Creates the database anew, after a checkpoint, so that no writes of earlier measurements are pending.</summary>
    public async Task<NpgsqlDataSource> FreshDatabaseAsync(CancellationToken cancellationToken)
    {
        await using (var server = NpgsqlDataSource.Create(ConnectionTo("postgres")))
        {
            string[] statements = [$"drop database if exists {Database} with (force)", $"create database {Database}", "checkpoint"];
            foreach (var statement in statements)
            {
                await using var command = server.CreateCommand(statement);
                command.CommandTimeout = 0;
                await command.ExecuteNonQueryAsync(cancellationToken);
            }
        }

        return NpgsqlDataSource.Create(ConnectionTo(Database));
    }

    public async ValueTask DisposeAsync()
    {
        if (_runs)
        {
            // pg_ctl finds the process by the cluster's directory.
            await _programs.RunAsync("pg_ctl", "stop", "-D", _data, "-m", "immediate", "-w");
        }

        _directory.Dispose();
    }

    private async Task StartAsync()
    {
        await PostgresPrograms.OwnAsync(_directory.SocketFolder);
        await _programs.RunAsync("initdb", "-D", _data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C");
        await File.AppendAllLinesAsync(
            Path.Combine(_data, "postgresql.conf"),
            Settings.Append(("unix_socket_directories", $"'{_directory.Root}'")).Select(s => $"{s.Item1} = {s.Item2}"));
        await _programs.RunAsync("pg_ctl", "start", "-D", _data, "-w", "-l", Path.Combine(_directory.Root, "log"));
        _runs = true;
    }

    private string ConnectionTo(string database) => new NpgsqlConnectionStringBuilder
    {
        Host = _directory.Root,
        Username = "postgres",
        Database = database,
        MaxPoolSize = 200,
        CommandTimeout = 0,
    }.ConnectionString;
}
