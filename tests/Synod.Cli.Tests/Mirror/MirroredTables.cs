using System.Data.Common;
using System.Globalization;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Synod.Cli.Tests;

/// <summary>Reads the tables of a mirror.</summary>
internal static class MirroredTables
{
    /// <summary>The rows of a query on a server, each as text between bars.</summary>
    public static async Task<IReadOnlyList<string>> ReadAsync(this PostgresDatabase server, string sql)
    {
        await using var connection = new NpgsqlConnection(server.Connection);
        await connection.OpenAsync();
        return await ReadAsync(connection, sql);
    }

    /// <summary>The rows of a query on a file, each as text between bars.</summary>
    public static async Task<IReadOnlyList<string>> ReadAsync(string file, string sql)
    {
        await using var connection = new SqliteConnection($"Data Source={file};Pooling=False");
        await connection.OpenAsync();
        return await ReadAsync(connection, sql);
    }

    /// <summary>The rows of a query, each as text between bars.</summary>
    public static async Task<IReadOnlyList<string>> ReadAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync();
        var rows = new List<string>();
        while (await reader.ReadAsync())
        {
            var values = Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue);
            rows.Add(string.Join('|', values.Select(value => Convert.ToString(value, CultureInfo.InvariantCulture))));
        }

        return rows;
    }
}
