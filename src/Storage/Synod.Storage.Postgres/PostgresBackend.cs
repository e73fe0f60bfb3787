using Npgsql;
using Synod.Hosting;
using Synod.Index;

namespace Synod.Storage.Postgres;

/// <summary>PostgreSQL databases. It remembers its commits for the guard, so a process keeps one for as long as it runs.</summary>
public sealed class PostgresBackend : ITableBackend, IAsyncDisposable
{
    private readonly Lock _lock = new();
    private CommitMemory? _memory;

    // Guarded by _lock.
    private readonly List<GuardedDatabase> _databases = [];
    private ReservedConnections[]? _reserved;
    private CommitNotes? _notes;

    /// <summary>The value of <c>--store-failover</c>, which is stored in each database; null keeps the stored one.</summary>
    public bool? LosslessFailover { get; init; }

    /// <summary>True for an audit or a backup, which may read a closed database, and gets a warning.</summary>
    public bool ReadsClosed { get; init; }

    /// <summary>The application's connections to one database, which it disposes of itself.</summary>
    /// <exception cref="TableStoreException">The database is on another host, and the source would not verify it.</exception>
    public NpgsqlDataSource? DataSource
    {
        get;

        // Synod cannot change the settings of a data source, so it cannot apply its own default.
        init => field = value is not null && PostgresTls.IsUnverifiedByDefault(new NpgsqlConnectionStringBuilder(value.ConnectionString))
            ? throw new TableStoreException(
                "The data source is on another host and has no SSL Mode, or Require, so Npgsql would not verify its certificate. "
                + "Add SSL Mode=VerifyFull to its connection string, or SSL Mode=Disable for a server without TLS on a trusted network. "
                + "Npgsql allows no validation callback with VerifyFull: give the server's authority to UseRootCertificate instead, "
                + "and use SSL Mode=VerifyCA if the host name differs.")
            : value;
    }

    /// <summary>Returns the signer for a key in a vault; null if this program has no such client.</summary>
    public Func<Uri, RemoteSigning>? Vaults { get; init; }

    /// <inheritdoc/>
    public StartRetries Start { get; init; } = new(onWait: null);

    /// <inheritdoc/>
    public bool IsGuarded => true;

    /// <inheritdoc/>
    public bool ReusesAddresses => false;

    /// <inheritdoc/>
    public ServiceWords Words => new("database", "schema", "schema");

    /// <inheritdoc/>
    public IEnumerable<string> Warnings => All()
        .SelectMany(database => new[] { _memory is null ? null : database.RestartWarning, database.ConnectionWarning })
        .Prepend(_memory?.Warning).OfType<string>().Distinct();

    /// <inheritdoc/>
    public void RememberCommits(string directory) => _memory ??= new CommitMemory(directory, All);

    /// <inheritdoc/>
    public ITableService Connect(string connection) => new PostgresService(Open(connection));

    /// <inheritdoc/>
    public IIndexBlobs ConnectIndex(string connection) => new PostgresIndexBlobs(Open(connection));

    /// <inheritdoc/>
    public RemoteSigning ConnectVault(Uri key) => Vaults?.Invoke(key)
        ?? throw new KeyFileException($"The signing key is in the vault '{key}', and UsePostgres needs a key in a file.");

    /// <inheritdoc/>
    public string ToStored(string connection) => Parse(connection).WithoutPasswords();

    /// <inheritdoc/>
    public string? DefaultIndex(IReadOnlyList<string> connections) => connections.Distinct().ToArray() is [var only] ? only : null;

    /// <inheritdoc/>
    public async Task DeleteDefaultIndexAsync(string connection, string storeId, Ledger.ShardKey shard, CancellationToken cancellationToken)
    {
        var database = Open(connection);

        // A piece's name begins with STORE/KEY/LEDGER/SHARD/.
        var pieces = $"{database.Schema}.piece where starts_with(name, $1) and starts_with(substring(name, '^[^/]*/[^/]*/(.*)'), $2)";
        object[] prefixes = [storeId + "/", $"{shard.Ledger}/{shard.Number}/"];
        try
        {
            // A read has the shorter timeout, so a server that hangs delays the erasure less.
            if (await database.ReadAsync([new($"select 1 from {pieces} limit 1", prefixes)], cancellationToken) is [_])
            {
                await database.WriteAsync([new($"delete from {pieces}", prefixes)], Timeouts.IndexTransfer, cancellationToken);
            }
        }
        catch (StoreException e)
        {
            throw new StoreException(
                $"A server may keep an old index of {shard} in {database.Schema}.piece. If that server has left the store, "
                + $"restart this process without its URL. {e.Message}",
                e);
        }
    }

    /// <summary>Opens a database that is closed, on the operator's word that it has all commits.</summary>
    /// <returns>False if it was open already.</returns>
    /// <exception cref="StoreException">It does not answer, or a process has found that it lost commits.</exception>
    public Task<bool> ConfirmAsync(string connection, CancellationToken cancellationToken) =>
        Open(connection).ConfirmAsync(cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_memory is not null)
        {
            await _memory.DisposeAsync();
        }

        await Task.WhenAll(All().Select(database => database.DisposeAsync().AsTask()));

        // Only now is each database's last commit known.
        _memory?.Save();
        Array.ForEach(_reserved ?? [], host => host.Dispose());
    }

    private static PostgresUrl Parse(string connection)
    {
        try
        {
            var url = PostgresUrl.IsOne(connection)
                ? PostgresUrl.Parse(connection)
                : throw new FormatException("With a store on PostgreSQL, every connection must be a postgres:// URL, or have Host=.");

            // The warning of a cancelled commit would not reach its request. Npgsql 11 has no property for this setting.
            return url.Settings.TryGetValue("Multiplexing", out var isOn) && isOn is true
                ? throw new FormatException("Turn Multiplexing off.")
                : url;
        }
        catch (FormatException error)
        {
            throw new TableStoreException("The connection to PostgreSQL is invalid. " + error.Message);
        }
    }

    private static bool HaveSameLogin(PostgresUrl one, PostgresUrl other) =>
        one.Servers == other.Servers && one.Settings.Username == other.Settings.Username;

    private GuardedDatabase[] All()
    {
        lock (_lock)
        {
            return [.. _databases];
        }
    }

    internal GuardedDatabase Open(string connection)
    {
        var url = Parse(connection);
        lock (_lock)
        {
            // A plan has no passwords. One goes only to the server and user for which it was given, as do those of a passfile.
            var known = _databases.Find(one => HaveSameLogin(one.Url, url))?.Url.Settings;
            url.Settings.Password ??= known?.Password;
            url.Settings.SslPassword ??= known?.SslPassword;

            // The plan's passfile may be one of the machine that ran the command.
            var passfiles = _databases.Select(one => one.Url.Settings.Passfile).Prepend(url.Settings.Passfile);
            url.Settings.Passfile = passfiles.FirstOrDefault(File.Exists);
            if (_databases.Find(one => one.Address == url.ToString() && one.Url.Settings.EquivalentTo(url.Settings)) is { } open)
            {
                return open;
            }

            _notes ??= new CommitNotes(All);
            _databases.Add(new GuardedDatabase(url, PoolOf(url), _notes, LosslessFailover, ReadsClosed, _memory, Start));
            return _databases[^1];
        }
    }

    private ConnectionPool PoolOf(PostgresUrl url)
    {
        var given = DataSource is null ? null : Parse(DataSource.ConnectionString);
        var isGiven = given is not null && HaveSameLogin(given, url) && given.Settings.Database == url.Settings.Database;
        try
        {
            return new ConnectionPool(url, isGiven ? _reserved ??= ReservedConnections.ToEachHost(DataSource!, url) : null);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new TableStoreException($"The settings for '{url}' contradict each other. {error.Message}");
        }
    }
}
