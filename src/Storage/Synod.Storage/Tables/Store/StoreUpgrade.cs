using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// Implements <c>synod store upgrade</c>, which ends a store's dependence on its primary account, the one storage account that holds its
/// metadata (docs/internals/acceptors.md, "Stores without a home").
/// </summary>
/// <remarks>
/// All servers and silos must be stopped. The upgrade first marks every acceptor's row so that no process can start. It then copies the API
/// keys, the checkpoints and the other data that only the primary account has to all acceptors, and finally switches the rows to
/// <see cref="StoreMode.Majority"/>. Every step is safe to repeat, so running the upgrade again finishes an interrupted one.
/// </remarks>
/// <param name="connections">The connections to the store's storage accounts.</param>
/// <param name="serviceId">The service id that the store must have; null for any.</param>
/// <param name="clock">
/// The clock against which the heartbeats of silos and servers are compared, to see whether any is still running.
/// </param>
public sealed class StoreUpgrade(ITableBackend backend, IReadOnlyList<string> connections, string? serviceId, TimeProvider clock)
{
    private const string NeedsAll =
        "The upgrade needs every account. Replace a lost one first, or pass --skip-lost if the upgrade has begun.";

    // A process counts as running for this long after its last heartbeat. It is three of Orleans' default heartbeat periods.
    private static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(90);

    /// <summary>
    /// The connection to the storage account with the silos' membership table, or null if that table is in the primary account.
    /// </summary>
    public string? Cluster { get; init; }

    /// <summary>The cluster id of the store's silos, or null if every silo in the membership table belongs to this store.</summary>
    public string? ClusterId { get; init; }

    /// <summary>
    /// True to finish an interrupted upgrade even though a minority of the storage accounts is lost. Their acceptors must be replaced
    /// afterwards.
    /// </summary>
    public bool SkipsLost { get; init; }

    /// <summary>Checks that the store can be upgraded once its processes have stopped. It writes nothing.</summary>
    /// <returns>False if nothing is left to do.</returns>
    /// <exception cref="TableStoreException">It cannot be upgraded.</exception>
    /// <exception cref="StoreException">An account does not answer.</exception>
    public async Task<bool> CheckAsync(CancellationToken cancellationToken)
    {
        var search = await SearchAsync(cancellationToken);
        if (search.IsMajority)
        {
            var all = await SearchAllAsync(search, cancellationToken);
            var saved = await Task.WhenAll(all.Rows.Select(one => AccessRow.FindSavedAsync(one.Service.Store, cancellationToken)));
            return saved.Any(row => row is not null) || all.Rows.Any(one => one.Row is { Mode: StoreMode.Upgrading, Account: not null });
        }

        if (HasLostHomeAfterCopy(search))
        {
            _ = RequireClosedMajority(search);
            return true;
        }

        await OpenAsync(search, cancellationToken);
        return true;
    }

    /// <summary>Upgrades the store, or finishes an upgrade that was interrupted.</summary>
    /// <returns>False if the store already had no primary account.</returns>
    /// <exception cref="TableStoreException">It cannot be upgraded, or a process still runs.</exception>
    /// <exception cref="StoreException">An account does not answer. The upgrade may have begun.</exception>
    /// <exception cref="NoQuorumException">Too few storage accounts answer to form a majority.</exception>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        var search = await SearchAsync(cancellationToken);
        if (HasLostHomeAfterCopy(search))
        {
            await PrepareAsync(RequireClosedMajority(search), search.DescribeMajority().Row, cancellationToken);
        }
        else if (!search.IsMajority)
        {
            var store = await OpenAsync(search, cancellationToken);
            await CloseAsync(store, cancellationToken);
            await CopyAsync(store, cancellationToken);
        }

        var all = await SearchAllAsync(search, cancellationToken);
        RequireAnswers(all);
        foreach (var (tables, row) in all.Rows.Where(one => one.Service.IsOriginal(one.Row)))
        {
            await tables.ChangeRowAsync(row.Acceptor, stored => stored.Finished(), cancellationToken);
            await AccessRow.DeleteSavedAsync(tables.Store, cancellationToken);
        }

        return !search.IsMajority;
    }

    // Repeats the search for the acceptors' rows. It adds the storage accounts that are in the store's list of acceptors but were not given
    // as connections.
    private static Task<StoreSearch> SearchAllAsync(StoreSearch search, CancellationToken cancellationToken)
    {
        var row = search.Rows.MaxBy(one => one.Row.PlanOrFirst.Revision).Row;
        var added = new AcceptorAddresses(search, row, isReading: false).UsableIn(row.PlanOrFirst);
        return StoreSearch.RunAsync([.. search.Services.Union(added)], cancellationToken);
    }

    private static async Task PrepareAsync(
        IEnumerable<(int Number, StoreTables Tables)> rows, StoreRow description, CancellationToken cancellationToken)
    {
        var prepared = description with { Mode = StoreMode.Upgrading };
        foreach (var (number, tables) in rows)
        {
            await tables.ChangeRowAsync(number, row => row.Account is null ? prepared.For(number, tables) : null, cancellationToken);
        }
    }

    private static async Task CopyAsync(OldStore store, CancellationToken cancellationToken)
    {
        if (await store.Keys.CloseAsync(cancellationToken) is { } text)
        {
            await new DecidedKeys(TextOf(ReplicatedValue.Keys)).ReplaceAsync(null, text, cancellationToken);
        }

        await MajorityProcesses.ContinueAsync(store.Home.Store, TextOf(ReplicatedValue.Servers), cancellationToken);
        foreach (var tables in store.Rows.Select(one => one.Tables).Distinct().Where(tables => tables != store.Home))
        {
            await store.Home.Checkpoints.CopyToAsync(tables.Checkpoints, cancellationToken);
            await tables.BackupNote.CopyFromAsync(store.Home.BackupNote, cancellationToken);
        }

        var (secret, _) = await store.Sets.ReadIndexSecretAsync(cancellationToken);
        await PrepareAsync(store.Rows, store.Row.WithoutHome(store.Home, secret, store.Sets.Describe), cancellationToken);

        ReplicatedValue TextOf(ShardKey chain) => new(chain, store.Sets, new CryptographicEntropy(), TimeProvider.System);
    }

    private async Task<StoreSearch> SearchAsync(CancellationToken cancellationToken)
    {
        var search = await StoreSearch.RunAsync(StoreTables.Of(backend, connections), cancellationToken);
        if (search.IsMajority)
        {
            search.RequireStore(serviceId);
        }
        else
        {
            RequireAnswers(search);
        }

        return search;
    }

    private bool MaySkip(StoreSearch search) => SkipsLost && search.Rows.Any(one => one.Row.Mode != StoreMode.Home);

    // True if the primary account is lost, but the upgrade had already copied its data and can finish without it. Any acceptor's row with
    // an Account value proves the copy, because the upgrade writes that value only after it has copied everything else.
    private bool HasLostHomeAfterCopy(StoreSearch search) => SkipsLost && !search.IsMajority && search.Home is null
        && search.Rows.Any(one => one.Row.Mode == StoreMode.Upgrading && one.Service.IsOriginal(one.Row));

    // Returns the acceptors whose rows are marked as upgrading, and throws unless they are a majority. An acceptor that the upgrade skips
    // never votes again, so upgrading only a minority would leave a store that cannot be opened or repaired.
    private (int Number, StoreTables Tables)[] RequireClosedMajority(StoreSearch search)
    {
        var (service, row) = search.DescribeMajority();
        TableStoreException.ThrowIf(ServiceIds.Difference(service.ToString(), row.ServiceId, serviceId));
        var closed = search.Rows.Where(one => one.Row.Mode == StoreMode.Upgrading).Select(one => (one.Row.Acceptor, one.Service)).ToArray();
        var set = row.PlanOrFirst.Acceptors;
        var found = set.Count(place => closed.Any(one => one.Acceptor == place.Number));
        if (2 * found <= set.Count)
        {
            throw new TableStoreException(
                $"--skip-lost needs a majority, and reaches {found} of the store's {set.Count} acceptors. "
                + "Give all accounts that are left, and run the command when they answer.");
        }

        return closed;
    }

    private void RequireAnswers(StoreSearch search)
    {
        if (search.Failure is { } failure && !MaySkip(search))
        {
            throw new StoreException($"{NeedsAll} {failure.Message}", failure);
        }
    }

    private async Task<OldStore> OpenAsync(StoreSearch search, CancellationToken cancellationToken)
    {
        var (home, row) = search.RequireStore(serviceId);
        TableStoreException.ThrowIf(row.Complete ? null : "The creation of the store has not finished. Start a server or silo on it.");
        if (row.PlanOrFirst.Stage != ChangeStage.None)
        {
            throw new TableStoreException(
                "The acceptors are changing. Let the service finish that, or run 'synod acceptors cancel --store CONNECTION'.");
        }

        var tables = await HomeAcceptors.OpenStoreAsync(search, home, row, StoreUse.Command, clock, cancellationToken);
        if (tables.Acceptors.Count(acceptor => acceptor.Lost is not null) > (MaySkip(search) ? tables.Acceptors.Count / 2 : 0))
        {
            throw new TableStoreException($"{NeedsAll} {string.Join(' ', tables.Warnings)}");
        }

        var store = new OldStore(home, row, (HomeAcceptors)tables.Sets, (Cluster is null ? home : search.Connect(Cluster)).Members);
        await store.Keys.RequireNotLostAsync(cancellationToken);
        if (await store.Members.ReadAsync(ClusterId, cancellationToken) is [] && (Cluster ?? ClusterId) is not null)
        {
            throw new TableStoreException("No silo is listed under this --cluster and --cluster-id. Give the values that the silos have.");
        }

        return store;
    }

    // Closes the store to all other processes. Afterwards no process can start on it, its set of acceptors cannot change, and a silo that
    // was only paused exits when it resumes.
    private async Task CloseAsync(OldStore store, CancellationToken cancellationToken)
    {
        await RequireStoppedAsync(store, cancellationToken);
        foreach (var (number, tables) in store.Rows)
        {
            await tables.ChangeRowAsync(number, Close, cancellationToken);
        }

        await store.Members.CloseAsync(ClusterId, cancellationToken);

        StoreRow? Close(StoreRow row)
        {
            if (row.PlanOrFirst.Revision > store.Row.PlanOrFirst.Revision)
            {
                throw new TableStoreException("The acceptors were changed in the meantime. Check them, and try again.");
            }

            var raised = row.RaisedTo(StoreFormats.OldestWritten) ?? row;
            return row.Mode == StoreMode.Home ? raised with { Mode = StoreMode.Upgrading } : null;
        }
    }

    private async Task RequireStoppedAsync(OldStore store, CancellationToken cancellationToken)
    {
        var since = clock.GetUtcNow() - HeartbeatTimeout;
        var silos = MemberTable.SignsIn((await store.Members.ReadAsync(ClusterId, cancellationToken)).Where(row => row.WrittenAt > since));
        var servers = await ProcessRows.FindLivingAsync(store.Home.Store, since, cancellationToken);
        string[] running = [.. silos.Select(silo => $"silo {silo.Key} of '{silo.Cluster}'"), .. servers.Select(one => $"server {one}")];
        if (running.Length > 0)
        {
            throw new TableStoreException(
                $"The store is in use by {string.Join(", ", running)}. Stop all silos and servers first. "
                + $"One that was killed counts as running for {HeartbeatTimeout.TotalSeconds} seconds.");
        }
    }

    private sealed record OldStore(StoreTables Home, StoreRow Row, HomeAcceptors Sets, MemberTable Members)
    {
        public AccessRow Keys => new(Home.Store, Sets);

        /// <summary>
        /// The number and table service of each row to upgrade: first the primary account's, and then those of the acceptors that are not
        /// lost.
        /// </summary>
        public IEnumerable<(int Number, StoreTables Tables)> Rows => Sets.Plan.Acceptors
            .Where(place => Sets.LossProblem(place.Number) is null)
            .Select(place => (place.Number, Sets.ServiceOf(place))).Prepend((Row.Acceptor, Home)).Distinct();
    }
}
