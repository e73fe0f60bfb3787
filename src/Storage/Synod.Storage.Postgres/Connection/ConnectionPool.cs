using System.Diagnostics;

namespace Synod.Storage.Postgres;

/// <summary>Sends a database's requests to its primary, and stays with that host until <see cref="Renew"/>.</summary>
internal sealed class ConnectionPool : IAsyncDisposable
{
    private static readonly TimeSpan RenewInOutage = TimeSpan.FromSeconds(1);

    // A refusal may last for days, and each renewal closes the connections of an application that shares its source.
    private static readonly TimeSpan RenewInRefusal = TimeSpan.FromSeconds(5);

    private readonly HostConnections[] _own;
    private readonly Connections[] _all;
    private readonly string _schema;
    private readonly Lock _lock = new();

    // Guarded by _lock.
    private Task<Primary>? _search;
    private long _renewedAt = Stopwatch.GetTimestamp();

    private volatile Primary? _found;
    private volatile Connections? _withoutSuccessor;

    /// <param name="given">The application's connections to each host of this database; null to make some.</param>
    public ConnectionPool(PostgresUrl url, ReservedConnections[]? given)
    {
        _own = given is null ? [.. url.Hosts.Select(host => new HostConnections(url, host))] : [];
        _all = given is null ? [.. _own] : [.. given];
        _schema = url.Schema ?? PostgresUrl.DefaultSchema;
    }

    /// <summary>The <see cref="Primary.Dispute"/> of the last search.</summary>
    public string? Dispute => _found?.Dispute;

    /// <summary>The <see cref="Connections.Refusal"/> of the primary.</summary>
    public string? Refusal => _found?.Host.Refusal;

    /// <inheritdoc cref="Connections.SendAsync"/>
    public async Task<List<object[]>> SendAsync(TimeSpan patience, params Statement[] statements) =>
        await (await FindAsync().ConfigureAwait(false)).Host.SendAsync(patience, statements).ConfigureAwait(false);

    /// <exception cref="RequestException">No primary answers, or there is a <see cref="Dispute"/>.</exception>
    public async Task<Primary> RequireUndisputedAsync()
    {
        var primary = await FindAsync().ConfigureAwait(false);
        return primary.Dispute is { } dispute ? throw new RequestException(FailureKind.Lasting, dispute) : primary;
    }

    /// <summary>Why the primary may be a former one; null if it is not. A host that has passed is not asked again.</summary>
    /// <exception cref="RequestException">The primary has failed.</exception>
    public async Task<string?> FindDoubtAsync()
    {
        var host = (await FindAsync().ConfigureAwait(false)).Host;
        if (_all.Length > 1 && host != _withoutSuccessor
            && await PrimarySearch.FindSuccessorAsync(host, _all, _schema).ConfigureAwait(false) is { } successor)
        {
            return $"it may lack commits: no service writes to its primary, and {successor} is silent or has a later timeline. "
                + "If no failover has replaced that primary, repeat this with only its host in the URL.";
        }

        _withoutSuccessor = host;
        return null;
    }

    /// <summary>Has the next request search the primary again.</summary>
    /// <remarks>After a failure on a connection it drops them all, since each keeps its server and its settings.</remarks>
    public void Renew(RequestException cause)
    {
        lock (_lock)
        {
            var pause = cause.Kind == FailureKind.Outage ? RenewInOutage : RenewInRefusal;
            if (_search is { IsCompleted: false } || Stopwatch.GetElapsedTime(_renewedAt) < pause)
            {
                return;
            }

            _search = null;
            _renewedAt = Stopwatch.GetTimestamp();
            if (!cause.LacksConnections)
            {
                Array.ForEach([.. _all.Except(cause.UnreachedHosts)], host => host.Drop());
            }
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_own.Select(host => host.DisposeAsync().AsTask()));

    private Task<Primary> FindAsync()
    {
        lock (_lock)
        {
            return _search is { IsFaulted: false } ? _search : _search = SearchAsync();
        }
    }

    private async Task<Primary> SearchAsync()
    {
        try
        {
            return _found = _all is [var only]
                ? new Primary(only)
                : await PrimarySearch.RunAsync(_all.OrderBy(host => host != _found?.Host), _schema).ConfigureAwait(false);
        }
        catch (RequestException)
        {
            _found = null;
            throw;
        }
    }
}
