using System.Data;
using System.Reflection;
using System.Transactions;
using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>An application's connections to one host. A few stay open, since the application may hold the rest while it pays.</summary>
/// <remarks>Its data source may have callbacks for passwords and TLS, so its connection string cannot replace it.</remarks>
internal sealed class ReservedConnections(NpgsqlDataSource source, string name) : Connections(name), IDisposable
{
    private const int MaxOpening = 8;

    private readonly Lock _lock = new();

    // Guarded by _lock. The held connections are idle or in use.
    private readonly HashSet<NpgsqlConnection> _held = [];
    private readonly Queue<NpgsqlConnection> _idle = [];
    private readonly List<TaskCompletionSource<NpgsqlConnection>> _waiting = [];
    private int _opening;

    // Three, or about a quarter of a small pool.
    private int _reserve = Math.Min(3, (new NpgsqlConnectionStringBuilder(source.ConnectionString).MaxPoolSize + 2) / 4);

    // A process must find a new primary within the guard's pause, whatever connect timeout the application has.
    public override TimeSpan ProbeTimeout => Timeouts.Database / 2;

    /// <summary>Splits a data source by its hosts, since Npgsql would take the first primary, which may be a former one.</summary>
    /// <remarks>Npgsql keeps a data source for each host, with the same callbacks, but only in internal properties.</remarks>
    /// <exception cref="TableStoreException">There are several hosts, and the application's Npgsql lacks those properties.</exception>
    public static ReservedConnections[] ToEachHost(NpgsqlDataSource source, PostgresUrl url)
    {
        var pools = Read(Read(source, "WrappedSource") ?? source, "Pools") as NpgsqlDataSource[] ?? [source];
        return pools.Length == url.Hosts.Length
            ? [.. pools.Zip(url.Hosts, (pool, host) => new ReservedConnections(pool, url.WithPort(host)))]
            : throw new TableStoreException($"This version of Npgsql hides the hosts of the data source for '{url}'. Pass a URL instead.");

        static object? Read(object owner, string property) =>
            owner.GetType().GetProperty(property, BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(owner);
    }

    public override void Drop()
    {
        // The pool would otherwise hand out the same connections.
        source.Clear();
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
            _waiting.RemoveAll(one => one.Task == taking);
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
            Admit(await source.OpenConnectionAsync().ConfigureAwait(false));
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
            _held.Add(connection);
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
