using System.Data;
using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>SQL, and the values of $1, $2 and so on.</summary>
internal sealed record Statement(string Sql, params object[] Values)
{
    /// <summary>True if it is worth preparing. A request is prepared if all its statements are, and its connection allows it.</summary>
    public bool IsFrequent { get; init; }
}

/// <summary>Sends requests to one address. Each is one transaction, and leaves no state but <see cref="PreparedStatements"/>.</summary>
internal abstract class Connections(string name)
{
    private readonly PreparedStatements _prepared = new();
    private volatile bool _isWarm;

    /// <summary>The host and its port.</summary>
    public string Name => name;

    /// <summary>How long a search for the primary waits for this host's first answer.</summary>
    public abstract TimeSpan ProbeTimeout { get; }

    /// <summary>Why the host has refused the newest connection, if an operator must act; otherwise null.</summary>
    public abstract string? Refusal { get; }

    /// <summary>Returns the rows of all statements, once they are committed.</summary>
    /// <exception cref="RequestException">The request has failed, or its outcome is unknown.</exception>
    public async Task<List<object[]>> SendAsync(TimeSpan patience, params Statement[] statements)
    {
        var isFrequent = Array.TrueForAll(statements, statement => statement.IsFrequent);
        var taking = TakeAsync(prefersWarm: isFrequent);
        try
        {
            // The first request also compiles the driver, and a command does not repeat it.
            return await RunAsync(taking, statements, isFrequent).WaitAsync(_isWarm ? patience : 3 * patience).ConfigureAwait(false);
        }
        catch (TimeoutException) when (!taking.IsCompleted)
        {
            throw Abandon(taking).WithoutConnection();
        }
        catch (Exception error) when (taking.IsFaulted)
        {
            throw PostgresErrors.Explain(error).WithoutConnection();
        }
        catch (TimeoutException error)
        {
            NoteOverdue(await taking.ConfigureAwait(false));
            throw PostgresErrors.Explain(error);
        }
        catch (Exception error)
        {
            throw PostgresErrors.Explain(error);
        }
        finally
        {
            _isWarm = true;
        }
    }

    /// <summary>Closes the idle connections now, and the others when their requests end.</summary>
    public abstract void Drop();

    /// <param name="prefersWarm">
    /// True for the idle connection that was used last, whose server process is still in the CPU's caches. False for the one that was idle
    /// longest, so that the other requests keep all connections from reaching an idle timeout.
    /// </param>
    protected abstract Task<NpgsqlConnection> TakeAsync(bool prefersWarm);

    protected abstract void Return(NpgsqlConnection connection);

    /// <summary>Notes the connection of an abandoned request, which may not be returned until TCP gives up.</summary>
    protected abstract void NoteOverdue(NpgsqlConnection connection);

    /// <summary>Returns the failure of a request that got no connection in time.</summary>
    protected abstract RequestException Abandon(Task<NpgsqlConnection> taking);

    // It has no token and no timeout: a cancelled wait for a synchronous replica reports a commit that the replica lacks.
    private async Task<List<object[]>> RunAsync(Task<NpgsqlConnection> taking, Statement[] statements, bool isFrequent)
    {
        var connection = await taking.ConfigureAwait(false);
        var isCancelled = false;
        connection.Notice += OnNotice;
        try
        {
            var reading = isFrequent ? ReadFrequentAsync(connection, statements) : ReadAllAsync(connection, statements, prepares: false);
            var rows = await reading.ConfigureAwait(false);
            return isCancelled
                ? throw new RequestException(FailureKind.Outage, "the wait for its synchronous replica was cancelled.")
                : rows;
        }
        finally
        {
            connection.Notice -= OnNotice;
            Return(connection);
        }

        // That warning has no code of its own, and its text is translated.
        void OnNotice(object sender, NpgsqlNoticeEventArgs sent) => isCancelled |= sent.Notice.Routine == "SyncRepWaitForLSN";
    }

    // A connection's first such request also asks for the server's process, which thus costs no round trip.
    private async Task<List<object[]>> ReadFrequentAsync(NpgsqlConnection connection, Statement[] statements)
    {
        if (_prepared.AreSafeOn(connection) is { } areSafe)
        {
            return await ReadAllAsync(connection, statements, prepares: areSafe).ConfigureAwait(false);
        }

        var rows = await ReadAllAsync(connection, [.. statements, PreparedStatements.ReadProcess], prepares: false).ConfigureAwait(false);
        _prepared.NoteProcess(connection, rows[^1]);
        return rows[..^1];
    }

    // The rows may precede the commit. Only the end of the response proves it.
    private static async Task<List<object[]>> ReadAllAsync(NpgsqlConnection connection, Statement[] statements, bool prepares)
    {
        using var batch = new NpgsqlBatch(connection) { Timeout = 0 };
        foreach (var statement in statements)
        {
            var command = new NpgsqlBatchCommand(statement.Sql);
            command.Parameters.AddRange(Array.ConvertAll(statement.Values, value => new NpgsqlParameter { Value = value }));
            batch.BatchCommands.Add(command);
        }

        if (prepares)
        {
            // Npgsql remembers the statements of each connection, so only the first call sends anything.
            await batch.PrepareAsync().ConfigureAwait(false);
        }

        // Otherwise Npgsql reads a large row into a buffer of up to twice its size, which each connection of the pool then keeps.
        var reader = await batch.ExecuteReaderAsync(CommandBehavior.SequentialAccess).ConfigureAwait(false);
        await using var closing = reader.ConfigureAwait(false);
        var rows = new List<object[]>();
        do
        {
            while (await reader.ReadAsync().ConfigureAwait(false))
            {
                rows.Add(await ReadRowAsync(reader).ConfigureAwait(false));
            }
        }
        while (await reader.NextResultAsync().ConfigureAwait(false));
        return rows;
    }

    private static async ValueTask<object[]> ReadRowAsync(NpgsqlDataReader reader)
    {
        var row = new object[reader.FieldCount];
        for (var column = 0; column < row.Length; column++)
        {
            row[column] = await ReadValueAsync(reader, column).ConfigureAwait(false);
        }

        return row;
    }

    // The application's plugins and settings choose Npgsql's default types for times and arrays.
    private static async ValueTask<object> ReadValueAsync(NpgsqlDataReader reader, int column)
    {
        const uint Timestamptz = 1184, BooleanArray = 1000;
        if (await reader.IsDBNullAsync(column).ConfigureAwait(false))
        {
            return DBNull.Value;
        }

        return reader.GetDataTypeOID(column) switch
        {
            Timestamptz => await reader.GetFieldValueAsync<DateTime>(column).ConfigureAwait(false),
            BooleanArray => await reader.GetFieldValueAsync<bool[]>(column).ConfigureAwait(false),
            _ => await reader.GetFieldValueAsync<object>(column).ConfigureAwait(false),
        };
    }
}
