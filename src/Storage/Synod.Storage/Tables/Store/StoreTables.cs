namespace Synod.Storage.Tables;

/// <summary>Synod's tables in one table service, which is a storage account or a database.</summary>
internal sealed class StoreTables
{
    private readonly ITableBackend _backend;
    private readonly ITableService _service;

    /// <summary>Creates the client for a table service. It sends no request.</summary>
    /// <exception cref="TableStoreException">The connection is invalid.</exception>
    public StoreTables(ITableBackend backend, string connection)
    {
        _backend = backend;
        Connection = connection;
        _service = backend.Connect(connection);
        Store = _service.Table(StoreRow.TableName);
        Alarms = _service.Table(TableAlarmStore.TableName);
    }

    /// <summary>The connection to the table service. It may contain a secret, so never display it.</summary>
    public string Connection { get; }

    /// <inheritdoc cref="ITableService.Name"/>
    public string Name => _service.Name;

    /// <inheritdoc cref="ITableService.User"/>
    public string? User => _service.User;

    /// <inheritdoc cref="ITableService.Warning"/>
    public string? Warning => _service.Warning;

    /// <inheritdoc cref="ITableService.LostCommits"/>
    public string? LostCommits => _service.LostCommits;

    /// <inheritdoc cref="ITableService.RefusesPassword"/>
    public bool RefusesPassword => _service.RefusesPassword;

    public ITableBackend Backend => _backend;

    /// <summary>The table that identifies the store and its acceptors.</summary>
    public IStoreTable Store { get; }

    /// <summary>The table of the acceptors' Paxos votes.</summary>
    public IVoteTable Votes => _service.Votes;

    /// <summary>
    /// The table of the rows about idle ledgers that were closed, such as when to wake each (see <see cref="TableAlarmStore"/>).
    /// </summary>
    public IStoreTable Alarms { get; }

    public StoredCheckpoints Checkpoints => field ??= new(_service);

    public MemberTable Members => field ??= new(_service.Table(MemberRow.TableName));

    public BackupNoteRow BackupNote => new(Store);

    /// <summary>The tables of the services that the connections lead to.</summary>
    /// <exception cref="TableStoreException">A connection is invalid.</exception>
    public static IReadOnlyList<StoreTables> Of(ITableBackend backend, IEnumerable<string> connections) =>
        [.. connections.Select(one => new StoreTables(backend, one))];

    /// <summary>
    /// Returns the table service that holds an acceptor of a new store. Either one service holds all acceptors, or each has its own, in the
    /// order of their numbers.
    /// </summary>
    public static StoreTables With(IReadOnlyList<StoreTables> services, int acceptor) =>
        services.Count == 1 ? services[0] : services[acceptor - 1];

    /// <summary>Reads the rows of the acceptors in this table service. It does not create the table if that is missing.</summary>
    /// <exception cref="TableStoreException">A row is invalid, or has a store format that this version does not know.</exception>
    public async Task<IReadOnlyList<StoreRow>> ReadRowsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await Store.ExistsAsync(cancellationToken) ? await StoreRow.ReadAllAsync(Store, cancellationToken) : [];
        }
        catch (FormatException error)
        {
            throw new TableStoreException($"The store in '{this}' cannot be read: {error.Message}.", error);
        }
    }

    /// <summary>The tables of another service of the same backend.</summary>
    /// <exception cref="TableStoreException">The connection is invalid.</exception>
    public StoreTables Other(string connection) => new(_backend, connection);

    /// <summary>
    /// Creates <c>SynodStore</c> and the table of votes if they are missing, and inserts an acceptor's row unless it already exists.
    /// </summary>
    public async Task CreateAsync(StoreRow row, CancellationToken cancellationToken)
    {
        await Store.CreateIfMissingAsync(cancellationToken);
        await Votes.CreateIfMissingAsync(cancellationToken);
        await Store.WriteAsync(row.ToRow(), version: null, cancellationToken);
    }

    /// <summary>
    /// Changes an acceptor's row if this table service has it. After a conflicting write, it reads the row again and retries.
    /// </summary>
    /// <param name="acceptor">Its number.</param>
    /// <param name="change">Returns the new row; null to leave the row unchanged.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>True if this call has written the row.</returns>
    public async Task<bool> ChangeRowAsync(int acceptor, Func<StoreRow, StoreRow?> change, CancellationToken cancellationToken)
    {
        while (await StoreRow.ReadAsync(Store, acceptor, cancellationToken) is { } row && change(row) is { } changed)
        {
            // The write returns null if another process changed the row first.
            if (await Store.WriteAsync(changed.ToRow(), row.Version, cancellationToken) is not null)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The service's address, for an operator.</summary>
    public override string ToString() => _service.Address;

    /// <summary>
    /// True if the row was written for this table service, and not copied here from another. It is always false for a row of a store with a
    /// primary account, since such a row does not name its service.
    /// </summary>
    public bool IsOriginal(StoreRow row) => row.Account is { } name && _service.IsOriginal(name);

    /// <summary>
    /// Checks that this table service has an acceptor's row and the table of votes. Returns null if it does, and otherwise the reason why
    /// the acceptor is lost.
    /// </summary>
    public Task<AcceptorLoss?> FindLossAsync(StoreRow store, int number, CancellationToken cancellationToken) =>
        FindLossAsync(store, number, refusesCopy: false, cancellationToken);

    /// <summary>
    /// Checks that this table service has an acceptor's row and the table of votes. Returns null if it does, and otherwise the reason why
    /// the acceptor is lost. With <paramref name="refusesCopy"/>, a row that was copied from another service also counts as a loss.
    /// </summary>
    public async Task<AcceptorLoss?> FindLossAsync(StoreRow store, int number, bool refusesCopy, CancellationToken cancellationToken)
    {
        try
        {
            if (await StoreRow.ReadAsync(Store, number, cancellationToken) is not { } row || !row.IsOfStore(store))
            {
                return new AcceptorLoss($"'{this}' does not hold it.");
            }

            if (store.Mode == StoreMode.Home && row.Mode != StoreMode.Home)
            {
                return new AcceptorLoss($"'{this}' has had 'synod store upgrade', and the home is from before it.");
            }

            if (refusesCopy && !IsOriginal(row))
            {
                return new AcceptorLoss($"'{this}' has only a copy of its tables, or has missed the store's upgrade.");
            }

            await _service.CheckCommitsAsync().WaitAsync(cancellationToken);
            return await Votes.ExistsAsync(cancellationToken)
                ? null
                : new AcceptorLoss($"The store {Votes.Where}: the table does not exist; its data is lost unless it is restored.");
        }
        catch (Exception error) when (error is StoreException or FormatException)
        {
            return new AcceptorLoss(error.Message, IsSilent: error is StoreException and not MissingTableException);
        }
    }
}

/// <summary>Why an acceptor was not found in its service.</summary>
/// <param name="IsSilent">True if the service gave no answer, so that it may still have the acceptor.</param>
/// <param name="IsMisplaced">
/// True if the store's list of acceptors and the connections given as <c>--store</c> disagree on the acceptor's address.
/// </param>
internal sealed record AcceptorLoss(string Why, bool IsSilent = false, bool IsMisplaced = false);
