using System.Net.Sockets;
using Npgsql;

namespace Synod.Silo;

/// <summary>Runs single statements for grains. A failure reaches the grain's caller, which may lack Npgsql's types.</summary>
internal static class GrainStatements
{
    public static Task<List<T>> QueryAsync<T>(
        this NpgsqlDataSource database, string sql, IEnumerable<object> values, Func<NpgsqlDataReader, T> read) =>
        RunAsync(database, sql, values, async command =>
        {
            await using var row = await command.ExecuteReaderAsync();
            var found = new List<T>();
            while (await row.ReadAsync())
            {
                found.Add(read(row));
            }

            return found;
        });

    /// <summary>Returns true if a row has changed.</summary>
    public static Task<bool> ChangeAsync(this NpgsqlDataSource database, string sql, object[] values) =>
        RunAsync(database, sql, values, async command => await command.ExecuteNonQueryAsync() > 0);

    /// <summary>Returns true if a row has changed, and null if its key is too long for the index.</summary>
    public static Task<bool?> ChangeUnlessTooLongAsync(this NpgsqlDataSource database, string sql, object[] values) =>
        RunAsync<bool?>(database, sql, values, async command =>
        {
            try
            {
                return await command.ExecuteNonQueryAsync() > 0;
            }
            catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.ProgramLimitExceeded)
            {
                return null;
            }
        });

    private static async Task<T> RunAsync<T>(
        NpgsqlDataSource database, string sql, IEnumerable<object> values, Func<NpgsqlCommand, Task<T>> send)
    {
        await using var command = database.CreateCommand(sql);
        foreach (var value in values)
        {
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        }

        try
        {
            return await send(command);
        }
        catch (Exception e) when (e is NpgsqlException or SocketException)
        {
            throw new OrleansException($"The grain storage has failed: {e.Message}");
        }
    }
}
