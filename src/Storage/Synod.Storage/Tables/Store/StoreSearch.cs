using System.Collections.Concurrent;

namespace Synod.Storage.Tables;

/// <summary>
/// The result of reading the acceptors' rows through a list of connections, which shows which table service holds which acceptor. The
/// connections may be in any order.
/// </summary>
/// <remarks>
/// A store's primary account, or <em>home</em>, has the authoritative row, the API keys, the checkpoints and the list of silos. It is the
/// table service of the first acceptor, and keeps that role when the acceptor is replaced, until <see cref="MoveHomeAsync"/> picks another
/// service. A store in the mode <see cref="StoreMode.Majority"/> has no primary account.
/// </remarks>
internal sealed class StoreSearch
{
    private readonly (StoreTables Service, StoreRow Row)[] _rows;
    private readonly ConcurrentDictionary<string, StoreTables> _connected = [];

    private StoreSearch(IReadOnlyList<StoreTables> services, (StoreTables, StoreRow)[] rows, StoreException? failure)
    {
        Services = services;
        _rows = rows;
        Failure = failure;
    }

    public IReadOnlyList<(StoreTables Service, StoreRow Row)> Rows => _rows;

    /// <summary>
    /// True for a store without a primary account. One complete row with the mode <see cref="StoreMode.Majority"/> is proof enough, because
    /// a creation or upgrade writes such a row only after it has prepared all acceptors' rows.
    /// </summary>
    public bool IsMajority => _rows.Any(one => one.Row is { Mode: StoreMode.Majority, Complete: true });

    public IReadOnlyList<StoreTables> Services { get; }

    public ServiceWords Words => Services[0].Backend.Words;

    /// <summary>The error of the first service that failed to answer; null if all answered.</summary>
    public StoreException? Failure { get; }

    /// <summary>
    /// The primary account, which holds the store's metadata, and its row, or null if none was found. If several services claim that role,
    /// the one with the newest list of acceptors is chosen.
    /// </summary>
    public (StoreTables Service, StoreRow Row)? Home => Newest(_rows.Where(one => one.Row.Acceptor <= 1));

    /// <summary>
    /// True if each connection leads to exactly one acceptor, and no two lead to the same one. In that case the operator may omit the
    /// connections of lost storage accounts.
    /// </summary>
    public bool AreSeparate => Services.All(service => AcceptorsIn(service).Count() == 1)
        && _rows.DistinctBy(one => one.Row.Acceptor).Count() == Services.Count;

    /// <summary>The first service that has no row, or did not answer; null if there is none.</summary>
    public StoreTables? Blank => Services.FirstOrDefault(service => !AcceptorsIn(service).Any());

    /// <summary>
    /// The number of the acceptor that the running command replaces, or null. The command waits only briefly for that acceptor.
    /// </summary>
    public int? Leaving { get; private set; }

    private Exception? Unreadable { get; init; }

    /// <summary>Reads the acceptors' rows from all table services in parallel. It creates no table.</summary>
    /// <exception cref="TableStoreException">This program does not understand a row.</exception>
    public static async Task<StoreSearch> RunAsync(IReadOnlyList<StoreTables> services, CancellationToken cancellationToken) =>
        Of(services, await Task.WhenAll(services.Select(service => AskAsync(service, cancellationToken)))).RequireReadable();

    /// <summary>
    /// Reads the acceptors' rows like <see cref="RunAsync"/>, but stops waiting for a slow table service if the store can be opened without
    /// it.
    /// </summary>
    public static async Task<StoreSearch> RunQuicklyAsync(
        IReadOnlyList<StoreTables> services, bool isServing, TimeProvider clock, CancellationToken cancellationToken, int? leaving = null)
    {
        var requests = services.Select(service => AskAsync(service, cancellationToken)).ToArray();
        await SlowAccounts.WaitAsync(
            requests, () => SoFar().IsEnough(isServing || IsRestLeaving()), isServing, IsRestLeaving, clock, cancellationToken);
        var search = SoFar().RequireReadable();
        search.Leaving = leaving;
        return search;

        bool IsRestLeaving() => leaving is not null && requests.Count(one => !one.IsCompleted) == 1
            && !SoFar()._rows.Any(one => one.Row.Acceptor == leaving);

        StoreSearch SoFar() => Of(services, [.. requests.Where(one => one.IsCompletedSuccessfully).Select(one => one.Result)]);
    }

    /// <summary>
    /// Returns the table service for a connection. If one of <see cref="Services"/> has the same address, that one is returned, so that
    /// credentials given as <c>--store</c> override those saved in the store's list of acceptors, and can be rotated.
    /// </summary>
    public StoreTables Connect(string connection)
    {
        var named = ConnectExactly(connection);
        return Services.FirstOrDefault(given => given.ToString() == named.ToString()) ?? named;
    }

    /// <summary>
    /// Returns the table service for a connection, with exactly that connection's user and credentials. Unlike <see cref="Connect"/>, it
    /// never substitutes one of <see cref="Services"/>.
    /// </summary>
    public StoreTables ConnectExactly(string connection) => _connected.GetOrAdd(connection, Services[0].Other);

    /// <summary>
    /// For a store without a primary account, returns the row with the newest list of acceptors, and its table service. Rows that were
    /// copied from another service are considered only if there is no original row.
    /// </summary>
    /// <exception cref="TableStoreException">The connections lead to several stores.</exception>
    public (StoreTables Service, StoreRow Row) DescribeMajority()
    {
        var prepared = _rows.Where(one => one.Row.Account is not null).ToArray();
        var (service, row) = Newest(prepared.Where(one => one.Service.IsOriginal(one.Row))) ?? Newest(prepared)!.Value;
        if (_rows.FirstOrDefault(one => !one.Row.IsOfStore(row)).Service is { } other)
        {
            throw new TableStoreException($"'{service}' and '{other}' hold different stores. Give only the {Words.Place}s of one.");
        }

        var isRestoring = prepared.All(one => one.Row.Restoring);
        return (service, row with { Mode = StoreMode.Majority, Complete = true, Restoring = isRestoring });
    }

    /// <summary>The row that describes an existing store, and its service.</summary>
    /// <exception cref="TableStoreException">
    /// There is no store, its creation or restore has not finished, or it has another service id.
    /// </exception>
    public (StoreTables Service, StoreRow Row) RequireStore(string? serviceId)
    {
        var (service, row) = IsMajority ? DescribeMajority() : Home ?? throw ExplainMissingHome()
            ?? new TableStoreException($"'{Services[0]}' does not hold the first acceptor of a store.");
        row.RequireRestored(service);
        TableStoreException.ThrowIf(ServiceIds.Problem(serviceId) ?? ServiceIds.Difference(service.ToString(), row.ServiceId, serviceId));
        return row is { Mode: StoreMode.Majority, Complete: false }
            ? throw new TableStoreException($"The creation of the store in '{service}' has not finished. Start a server or silo on it.")
            : (service, row);
    }

    /// <summary>Throws if <c>synod store upgrade</c> is running on the store, or was interrupted.</summary>
    /// <exception cref="TableStoreException">An upgrade has begun, and no row shows its end.</exception>
    public void RequireNoUpgrade()
    {
        if (!IsMajority && _rows.FirstOrDefault(one => one.Row.Mode == StoreMode.Upgrading).Service is { } service)
        {
            throw new TableStoreException(
                $"The upgrade of the store in '{service}' has not finished. If it was interrupted, run 'synod store upgrade' again.");
        }
    }

    /// <summary>
    /// Returns the error that explains why no primary account was found. Returns null if all table services have answered and none has a
    /// row, which means that there is no store yet.
    /// </summary>
    public Exception? ExplainMissingHome()
    {
        if (Newest(_rows) is not var (service, row))
        {
            return Failure;
        }

        if (_rows.Any(one => one.Row is { Mode: StoreMode.Upgrading, Account: not null }))
        {
            return new TableStoreException("None of the connections leads to the store's home. If it is lost, pass --skip-lost.");
        }

        var cause = Failure is null ? "" : " " + Failure.Message.TrimEnd();
        return new TableStoreException(
            $"'{service}' holds acceptor {row.Acceptor} of store {row.StoreId}, whose first is in none of the connections.{cause} "
            + "Give the connections of all acceptors, or empty services for a new store. If the first account is lost permanently, "
            + "stop all silos, and run 'synod acceptors replace 1 --at CONNECTION --home-lost' with the others as --store.");
    }

    /// <summary>The service that has the row of an acceptor; null if none was found.</summary>
    public StoreTables? ServiceOf(StoreRow store, int acceptor) =>
        _rows.FirstOrDefault(one => one.Row.Acceptor == acceptor && one.Row.IsOfStore(store)).Service;

    /// <summary>
    /// Returns the table service that has an acceptor's row, or null. Unlike <see cref="ServiceOf"/>, it ignores a row whose acceptor has
    /// not joined the store (see <see cref="StoreRow.HasJoined"/>).
    /// </summary>
    public StoreTables? HolderOf(StoreRow store, int acceptor) =>
        _rows.FirstOrDefault(one => one.Row.Acceptor == acceptor && one.Row.HasJoined && one.Row.IsOfStore(store)).Service;

    /// <summary>
    /// True if there is one connection for each acceptor that the store was created with, and the rows found are consistent with connection
    /// n leading to acceptor n.
    /// </summary>
    public bool IsInOrder(StoreRow store) => Services.Count == store.Acceptors
        && Services.Index().All(one => !AcceptorsIn(one.Item).Any() || AcceptorsIn(one.Item).Contains(one.Index + 1));

    /// <summary>
    /// Makes a table service the primary account of a store that has lost its primary account. The service gets the newest list of
    /// acceptors found in the remaining rows. No server or silo may be running on the store.
    /// </summary>
    /// <param name="home">The new primary account.</param>
    /// <param name="lost">The acceptor that the operator has declared lost.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="TableStoreException">
    /// The lost acceptor was not in the primary account, or the connections do not reach a majority of the acceptors.
    /// </exception>
    public async Task MoveHomeAsync(StoreTables home, int lost, CancellationToken cancellationToken)
    {
        var (_, row) = Newest(_rows) ?? throw new TableStoreException(Failure?.Message ?? $"There is no store in '{Services[0]}'.");
        var set = row.PlanOrFirst.Acceptors;

        // Require the operator to declare an acceptor of the old primary account lost. That account may merely be unreachable or missing
        // from the connections, and a second primary account would give the store two conflicting lists of acceptors.
        var inHome = set.Where(place => place.Number == 1 || (place.At.Length == 0 && place.Number > row.Acceptors)).ToArray();
        if (inHome.Length > 0 && !inHome.Any(place => place.Number == lost))
        {
            throw new TableStoreException(
                $"None of the connections leads to the store's home, the account of acceptor {inHome[0].Number}. Give that one too.");
        }

        var found = set.Count(place => ServiceOf(row, place.Number) is not null);
        if (2 * found <= set.Count)
        {
            throw new TableStoreException(
                $"The connections lead to {found} of the store's {set.Count} acceptors. Give those of all that are left.");
        }

        // Only the lost account knew whether the store had API keys. The lock comes first, so that no crash leaves the store open.
        await home.Store.CreateIfMissingAsync(cancellationToken);
        await AccessRow.WriteEmptyAsync(home.Store, cancellationToken);

        // Take the highest store format of all rows. A raised format is copied to the rows in the background, so some may lag.
        var format = _rows.Where(one => one.Row.IsOfStore(row)).Max(one => one.Row.Format);
        await home.CreateAsync(row.With(row.PlanOrFirst) with { Acceptor = 0, Complete = true, Format = format }, cancellationToken);
    }

    private static async Task<Answer> AskAsync(StoreTables service, CancellationToken cancellationToken)
    {
        try
        {
            return new Answer(service, await service.ReadRowsAsync(cancellationToken), null);
        }
        catch (StoreException e)
        {
            return new Answer(service, [], e);
        }
        catch (TableStoreException e)
        {
            return new Answer(service, [], null, e);
        }
    }

    private static StoreSearch Of(IReadOnlyList<StoreTables> services, Answer[] answers) => new(
        services, [.. answers.SelectMany(answer => answer.Rows, (answer, row) => (answer.Service, row))],
        answers.Select(answer => answer.Failure).OfType<StoreException>().FirstOrDefault())
    {
        Unreadable = answers.Select(answer => answer.Unreadable).FirstOrDefault(error => error is not null),
    };

    // Throws if a row could not be parsed, unless the store has no primary account. In such a store, an unreadable row only makes its
    // acceptor lost. That is safe even if the row is unreadable because its store format is too new. Such a format is in a majority of the
    // rows, so most acceptors count as lost, and the store does not open.
    private StoreSearch RequireReadable() => Unreadable is { } error && !IsMajority ? throw error : this;

    private bool IsEnough(bool isServing)
    {
        if (!IsMajority)
        {
            return isServing && HasHomeAndAllButOne();
        }

        // An acceptor with an address in the store's list of acceptors counts as found, since it can be reached without the given
        // connections.
        var (_, row) = DescribeMajority();
        var set = row.PlanOrFirst.Newest;
        return 2 * set.Count(place => place.At.Length > 0 || ServiceOf(row, place.Number) is not null) > set.Count;
    }

    // True if the store can be opened without waiting for the last table service: the primary account was found, and at most one of three
    // or more services has shown no row. With two such services, it would be unclear which holds which acceptor. Also, no row may have a
    // newer list of acceptors than the primary account's row, which would mean that another account has become the primary.
    private bool HasHomeAndAllButOne() => Services.Count > 2 && Services.Count(service => !AcceptorsIn(service).Any()) <= 1
        && Home is { Row: var home } && _rows.All(one => one.Row.PlanOrFirst.Revision <= home.PlanOrFirst.Revision);

    private IEnumerable<int> AcceptorsIn(StoreTables service) => _rows.Where(one => one.Service == service).Select(one => one.Row.Acceptor);

    private static (StoreTables Service, StoreRow Row)? Newest(IEnumerable<(StoreTables Service, StoreRow Row)> rows) =>
        rows.OrderByDescending(one => one.Row.PlanOrFirst.Revision).ThenBy(one => one.Row.Acceptor)
            .ToArray() is [var first, ..] ? first : null;

    private sealed record Answer(StoreTables Service, IReadOnlyList<StoreRow> Rows, StoreException? Failure, Exception? Unreadable = null);
}
