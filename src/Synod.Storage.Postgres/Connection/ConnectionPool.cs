using System.Transactions;
using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>SQL, and the values of $1, $2 and so on.</summary>
internal sealed record Statement(string Sql, params object[] Values);

/// <summary>Sends requests. Each is one round trip and one transaction, and leaves no state in its connection.</summary>
internal sealed class ConnectionPool : IAsyncDisposable
{
    private readonly NpgsqlDataSource _source;
    private readonly NpgsqlDataSource _primary;
    private readonly bool _ownsSource;
    private volatile bool _isWarm;

    /// <param name="given">The application's data source for this database; null to make one.</param>
    public ConnectionPool(PostgresUrl url, NpgsqlDataSource? given)
    {
        (_source, _ownsSource) = (given ?? Build(url), given is null);
        _primary = _source is NpgsqlMultiHostDataSource hosts ? hosts.WithTargetSession(TargetSessionAttributes.Primary) : _source;
    }

    /// <summary>Returns the rows of all statements, once they are committed.</summary>
    /// <exception cref="RequestException">The request has failed, or its outcome is unknown.</exception>
    public async Task<List<object[]>> SendAsync(TimeSpan patience, params Statement[] statements)
    {
        try
        {
            // The first request also compiles the driver, and a command does not repeat it.
            return await RunAsync(statements).WaitAsync(_isWarm ? patience : 3 * patience).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            if (error is TimeoutException)
            {
                // After a failover, the idle connections would hang too.
                _source.Clear();
            }

            throw PostgresErrors.Explain(error);
        }
        finally
        {
            _isWarm = true;
        }
    }

    public ValueTask DisposeAsync() => _ownsSource ? _source.DisposeAsync() : default;

    private static NpgsqlDataSource Build(PostgresUrl url)
    {
        var builder = new NpgsqlSlimDataSourceBuilder(url.Settings.ConnectionString) { Name = url.ToString() };
        var settings = builder.ConnectionStringBuilder;
        settings.ApplicationName ??= "synod";
        (settings.NoResetOnClose, settings.Enlist, settings.GssEncryptionMode) = (true, false, GssEncryptionMode.Disable);
        var hosts = settings.Host!.Split(',', StringSplitOptions.TrimEntries);
        if (!hosts.Any(host => Path.IsPathRooted(host) || host.StartsWith('@')))
        {
            // A Unix socket has no such options.
            (settings.TcpKeepAlive, settings.TcpKeepAliveTime, settings.TcpKeepAliveInterval) = (true, 10, 2);
        }

        // A process must find a new primary within the guard's pause.
        (settings.TargetSessionAttributes, settings.HostRecheckSeconds) = (null, 1);
        if (hosts.Length > 1 && !settings.ShouldSerialize(nameof(settings.Timeout)))
        {
            settings.Timeout = (int)Math.Min(Timeouts.Database.TotalSeconds / 2, 1_000);
        }

        return builder.EnableArrays().EnableTransportSecurity().ConfigureTypeLoading(types => types.EnableTypeLoading(false)).Build();
    }

    private async ValueTask<NpgsqlConnection> OpenAsync()
    {
        // An application's source would join its caller's transaction, so that a vote would be answered before its commit.
        using var alone =
            _ownsSource ? null : new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
        return await _primary.OpenConnectionAsync().ConfigureAwait(false);
    }

    // It has no token and no timeout: a cancelled wait for a synchronous replica reports a commit that the replica lacks.
    private async Task<List<object[]>> RunAsync(Statement[] statements)
    {
        var connection = await OpenAsync().ConfigureAwait(false);
        await using var closing = connection.ConfigureAwait(false);
        var isCancelled = false;

        // That warning has no code of its own, and its text is translated.
        connection.Notice += (_, sent) => isCancelled |= sent.Notice.Routine == "SyncRepWaitForLSN";
        using var batch = new NpgsqlBatch(connection) { Timeout = 0 };
        foreach (var statement in statements)
        {
            var command = new NpgsqlBatchCommand(statement.Sql);
            command.Parameters.AddRange(Array.ConvertAll(statement.Values, value => new NpgsqlParameter { Value = value }));
            batch.BatchCommands.Add(command);
        }

        var rows = await ReadAllAsync(batch).ConfigureAwait(false);
        return isCancelled ? throw new RequestException(FailureKind.Outage, "the wait for its synchronous replica was cancelled.") : rows;
    }

    // The rows may precede the commit. Only the end of the response proves it.
    private static async Task<List<object[]>> ReadAllAsync(NpgsqlBatch batch)
    {
        var reader = await batch.ExecuteReaderAsync().ConfigureAwait(false);
        await using var closing = reader.ConfigureAwait(false);
        var rows = new List<object[]>();
        do
        {
            while (await reader.ReadAsync().ConfigureAwait(false))
            {
                rows.Add(new object[reader.FieldCount]);
                reader.GetValues(rows[^1]);
            }
        }
        while (await reader.NextResultAsync().ConfigureAwait(false));
        return rows;
    }
}
