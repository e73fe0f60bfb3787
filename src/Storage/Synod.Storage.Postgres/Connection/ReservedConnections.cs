using System.Data;
using System.Diagnostics;
using System.Reflection;
using System.Transactions;
using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>Connections to one host that stay outside their data source's pool, and so outlast a failure to open another.</summary>
/// <remarks>An application may hold the rest of its pool while it pays, and Npgsql empties a pool after some failures to connect.</remarks>
/// <param name="reserve">How many are opened before a request needs them.</param>
/// <param name="maxKept">How many stay open without a request.</param>
internal class ReservedConnections(NpgsqlDataSource source, string name, int reserve, int maxKept) : Connections(name), IDisposable
{
    private const int MaxOpening = 8;

    // While other connections work, each request would otherwise cost the server a refused login.
    private static readonly TimeSpan OpenAgainAfter = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();

    // Guarded by _lock. The held connections are idle or in use. The idle ones are in the order of their return.
    private readonly HashSet<NpgsqlConnection> _held = [];
    private readonly HashSet<NpgsqlConnection> _overdue = [];
    private readonly List<NpgsqlConnection> _idle = [];
    private readonly List<TaskCompletionSource<NpgsqlConnection>> _waiting = [];
    private int _opening;
    private int _reserve = reserve;
    private int _maxKept = maxKept;
    private long _failedAt;

    // Written under _lock: why the last attempt to open one failed; null if it did not.
    private volatile RequestException? _failure;

    /// <inheritdoc/>
    public override string? Refusal => _failure is { Kind: FailureKind.Lasting } failure ? failure.Message : null;

    // A process must find a new primary within the guard's pause, whatever connect timeout the application has.
    public override TimeSpan ProbeTimeout => Timeouts.Database / 2;

    protected NpgsqlDataSource Source => source;

    // True if a connection is idle, or worth waiting for.
    private bool HasWorking => !_held.IsSubsetOf(_overdue);

    /// <summary>Splits a data source by its hosts, since Npgsql would take the first primary, which may be a former one.</summary>
    /// <remarks>
    /// An application's data source may have callbacks for passwords and TLS, so its connection string cannot replace it. Npgsql keeps a
    /// data source for each host, with the same callbacks, but only in internal properties.
    /// </remarks>
    /// <exception cref="TableStoreException">There are several hosts, and the application's Npgsql lacks those properties.</exception>
    public static ReservedConnections[] ToEachHost(NpgsqlDataSource source, PostgresUrl url)
    {
        var pools = Read(Read(source, "WrappedSource") ?? source, "Pools") as NpgsqlDataSource[] ?? [source];

        // Three, or about a quarter of a small pool.
        var reserve = Math.Min(3, (url.Settings.MaxPoolSize + 2) / 4);
        return pools.Length == url.Hosts.Length
            ? [.. pools.Zip(url.Hosts, (pool, host) => new ReservedConnections(pool, url.WithPort(host), reserve, reserve))]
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
            _reserve = _maxKept = 0;
            ReplaceAll();
        }
    }

    // Without an idle connection, a request gets the first that is returned or opened.
    protected override Task<NpgsqlConnection> TakeAsync(bool prefersWarm)
    {
        lock (_lock)
        {
            // Only a new connection shows that a refusal has ended.
            var missing = Math.Max(_reserve - _held.Count, Refusal is null ? 0 : 1) - _opening;
            if (_idle.Count > 0)
            {
                var connection = prefersWarm ? _idle[^1] : _idle[0];
                _idle.Remove(connection);
                Open(missing);
                return Task.FromResult(connection);
            }

            _waiting.Add(new TaskCompletionSource<NpgsqlConnection>(TaskCreationOptions.RunContinuationsAsynchronously));
            Open(Math.Max(missing, HasWorking ? _waiting.Count - _opening : 1));
            return _waiting[^1].Task;
        }
    }

    protected override void Return(NpgsqlConnection connection)
    {
        lock (_lock)
        {
            _overdue.Remove(connection);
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
            else if (_held.Count <= _maxKept)
            {
                _idle.Add(connection);
            }
            else
            {
                _held.Remove(connection);
                connection.Dispose();
            }
        }
    }

    protected override void NoteOverdue(NpgsqlConnection connection)
    {
        lock (_lock)
        {
            _overdue.Add(connection);
        }
    }

    protected override RequestException Abandon(Task<NpgsqlConnection> taking)
    {
        lock (_lock)
        {
            _waiting.RemoveAll(one => one.Task == taking);
        }

        return Silence();
    }

    /// <summary>The failure of a request for which no attempt to connect has ended in time.</summary>
    protected virtual RequestException Silence() => PostgresErrors.NoConnection();

    private void ReplaceAll()
    {
        _held.Clear();
        _overdue.Clear();
        _idle.ForEach(connection => connection.Dispose());
        _idle.Clear();
        Open(Math.Max(_reserve, _waiting.Count));
    }

    private void Open(int count)
    {
        if (_failure is not null && HasWorking && Stopwatch.GetElapsedTime(_failedAt) < OpenAgainAfter)
        {
            return;
        }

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
            _failure = null;
            _held.Add(connection);
            Return(connection);
        }
    }

    private void Fail(Exception error)
    {
        lock (_lock)
        {
            _failure = PostgresErrors.Explain(error);
            _failedAt = Stopwatch.GetTimestamp();

            // The requests keep waiting while another connection can come.
            if (--_opening == 0 && !HasWorking)
            {
                _waiting.ForEach(one => one.SetException(error));
                _waiting.Clear();
            }
        }
    }
}
