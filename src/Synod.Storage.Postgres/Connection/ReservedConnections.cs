using System.Data;
using System.Transactions;
using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>Connections of an application's data source. A few stay open, since the application may hold the rest while it pays.</summary>
/// <remarks>The source may have callbacks for passwords and TLS, so its connection string cannot replace it.</remarks>
internal sealed class ReservedConnections(NpgsqlDataSource source) : Connections, IDisposable
{
    private const int MaxOpening = 8;

    private readonly NpgsqlDataSource _primary =
        source is NpgsqlMultiHostDataSource hosts ? hosts.WithTargetSession(TargetSessionAttributes.Primary) : source;

    private readonly Lock _lock = new();

    // Guarded by _lock. The held connections are idle or in use, and all lead to _server.
    private readonly HashSet<NpgsqlConnection> _held = [];
    private readonly Queue<NpgsqlConnection> _idle = [];
    private readonly List<TaskCompletionSource<NpgsqlConnection>> _waiting = [];
    private (string? Host, int Port) _server;
    private int _opening;

    // True from a request's timeout until a held connection returns.
    private bool _areHeldStuck;

    // Three, or about a quarter of a small pool.
    private int _reserve = Math.Min(3, (new NpgsqlConnectionStringBuilder(source.ConnectionString).MaxPoolSize + 2) / 4);

    public override void Drop()
    {
        // The pool would otherwise hand out the same connections, and remember the hosts' old roles.
        source.Clear();
        (source as NpgsqlMultiHostDataSource)?.ClearDatabaseStates();
        lock (_lock)
        {
            ReplaceAll();
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _reserve = 0;
            ReplaceAll();
        }
    }

    // Without an idle connection, a request gets the first that is returned or opened.
    protected override Task<NpgsqlConnection> TakeAsync()
    {
        lock (_lock)
        {
            var missing = _reserve - _held.Count - _opening;
            if (_idle.TryDequeue(out var connection))
            {
                Open(missing);
                return Task.FromResult(connection);
            }

            _waiting.Add(new TaskCompletionSource<NpgsqlConnection>(TaskCreationOptions.RunContinuationsAsynchronously));
            Open(Math.Max(missing, 1));
            return _waiting[^1].Task;
        }
    }

    protected override void Return(NpgsqlConnection connection)
    {
        lock (_lock)
        {
            if (!_held.Contains(connection))
            {
                connection.Dispose();
                return;
            }

            _areHeldStuck = false;
            if (connection.State != ConnectionState.Open)
            {
                // The others have probably lost their server too.
                connection.Dispose();
                ReplaceAll();
            }
            else if (_waiting is [var first, ..])
            {
                _waiting.RemoveAt(0);
                first.SetResult(connection);
            }
            else if (_held.Count <= _reserve)
            {
                _idle.Enqueue(connection);
            }
            else
            {
                _held.Remove(connection);
                connection.Dispose();
            }
        }
    }

    protected override RequestException Abandon(Task<NpgsqlConnection> taking)
    {
        lock (_lock)
        {
            _areHeldStuck |= _waiting.RemoveAll(one => one.Task == taking) > 0;
        }

        return PostgresErrors.NoConnection();
    }

    private void ReplaceAll()
    {
        _held.Clear();
        while (_idle.TryDequeue(out var connection))
        {
            connection.Dispose();
        }

        Open(Math.Max(_reserve, _waiting.Count));
    }

    private void Open(int count)
    {
        for (; count > 0 && _opening < MaxOpening; count--, _opening++)
        {
            _ = Task.Run(OpenAsync);
        }
    }

    private async Task OpenAsync()
    {
        try
        {
            // The connection would join its caller's transaction, so that a vote would be answered before its commit.
            using var alone = new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
            Admit(await _primary.OpenConnectionAsync().ConfigureAwait(false));
        }
        catch (Exception error)
        {
            Fail(error);
        }
    }

    private void Admit(NpgsqlConnection connection)
    {
        lock (_lock)
        {
            _opening--;

            // Requests to a host without power end only when TCP gives up, and must not keep the next primary out.
            if (_areHeldStuck && _server != (connection.Host, connection.Port))
            {
                _held.Clear();
            }

            // Npgsql takes the first primary of a list, which may be a former one that has returned.
            if (_held.Count == 0 || _server == (connection.Host, connection.Port))
            {
                _server = (connection.Host, connection.Port);
                _held.Add(connection);
            }

            Return(connection);
        }
    }

    private void Fail(Exception error)
    {
        lock (_lock)
        {
            // The requests keep waiting while another connection can come.
            if (--_opening == 0 && _held.Count == 0)
            {
                _waiting.ForEach(one => one.SetException(error));
                _waiting.Clear();
            }
        }
    }
}
