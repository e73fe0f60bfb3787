using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>One acceptor of a store on tables.</summary>
/// <param name="Number">Its number, from 1.</param>
/// <param name="Endpoint">The address of its table service.</param>
/// <param name="Store">
/// The acceptor's votes, or null if the acceptor is lost and this process will not check its table service again.
/// </param>
/// <param name="Lost">
/// A sentence for an operator that says why the acceptor was lost when the store was opened, or null if it was not lost.
/// </param>
public sealed record TableAcceptor(int Number, string Endpoint, ISlotStore? Store, string? Lost);

/// <summary>
/// The part of a store on tables that all its processes share: the votes, the table <c>SynodStore</c>, which describes the store, and the
/// table <c>SynodCheckpoints</c>. <see cref="TablesStore"/> adds the index and the signer that a server or silo needs.
/// </summary>
/// <remarks>
/// Several processes may have the same store open. Acceptors in the same storage account or database fail together. To make them
/// independent, pass one connection for each acceptor. Each acceptor has a row that names its store, which is checked whenever the store is
/// opened. A lost table is reported and never recreated.
/// </remarks>
/// <param name="Place">The address of the store's primary account or, if it has none, of its first acceptor.</param>
/// <param name="StoreId">The store's id: 16 random bytes, as 32 hex digits.</param>
/// <param name="Origin">
/// The prefix of each shard's origin, the name of its log in checkpoints (docs/reference/formats.md, "Checkpoint").
/// </param>
/// <param name="ServiceId">The service id of an Orleans cluster on the same tables. It is also the prefix of every vote's key.</param>
/// <param name="Acceptors">The store's acceptors at the time it was opened, including lost ones, sorted by number.</param>
/// <param name="Checkpoints">The signed checkpoints that are kept beside the votes.</param>
public sealed record SharedTables(
    string Place, string StoreId, string Origin, string ServiceId, IReadOnlyList<TableAcceptor> Acceptors,
    IStoredCheckpoints Checkpoints)
{
    /// <summary>
    /// The name of the table that describes the store. It is created before the other tables, and only when a store or an acceptor is
    /// created.
    /// </summary>
    public const string StoreTable = StoreRow.TableName;

    /// <summary>
    /// The acceptors, and the plan: the store's record of which acceptors it has. A running service follows changes of the plan.
    /// </summary>
    public required StoreAcceptors Sets { get; init; }

    /// <summary>
    /// The connection to the store's primary account, the storage account that holds its metadata, or null if it has none. It may contain a
    /// secret, so never display it.
    /// </summary>
    public string? Home { get; init; }

    /// <summary>The membership list of the silos, for a store without a primary account; otherwise null.</summary>
    public StoreMembers? Members { get; init; }

    /// <inheritdoc cref="Store.Upgraded"/>
    public Task<string>? Upgraded { get; init; }

    /// <summary>Reads and raises the store format, the number that says which versions of Synod can open the store.</summary>
    public required IStoreFormat Format { get; init; }

    /// <summary>The store's API keys.</summary>
    public required IAccessStore Access { get; init; }

    /// <summary>The record of the store's last backup.</summary>
    public required IBackupNote BackupNote { get; init; }

    /// <summary>
    /// Tracks the server processes that use the store. Silos are not included. A caller that registers itself as a server must dispose of
    /// this property's value.
    /// </summary>
    public required IStoreProcesses Processes { get; init; }

    /// <summary>Warnings for an operator about a store that may still be working, for example that an acceptor is lost.</summary>
    public IEnumerable<string> Warnings => Sets.Warnings.Concat(ServiceWarnings)
        .Append(Members?.Warning).Append(Upgraded is { IsCompleted: true } ? Upgraded.Result : null).OfType<string>();

    /// <summary>The <see cref="ITableService.Warning"/> of each service.</summary>
    public IEnumerable<string> ServiceWarnings => ((TableAcceptors)Sets).ServiceWarnings;

    /// <summary>
    /// Returns the dependencies that the repair of this store's votes needs. Repair looks only for missing votes, and does not verify the
    /// stored ones, since reading every record would be billed.
    /// </summary>
    /// <param name="notes">Saves how far the search for missing votes has got.</param>
    public RepairPorts Mending(ICheckNotes notes) =>
        RepairPorts.Of(Sets, notes, new CryptographicEntropy(), TimeProvider.System) with { ChecksRecords = false };

    /// <summary>Checks that an acceptor's table service currently has the acceptor's row and the table of votes.</summary>
    /// <returns>The connection to that table service. It may contain a secret, so never display it.</returns>
    /// <exception cref="StoreException">The row or the table is missing, or the service does not answer.</exception>
    public async Task<string> VerifyAsync(int acceptor, CancellationToken cancellationToken) =>
        (await ((TableAcceptors)Sets).VerifyAsync(acceptor, cancellationToken)).Connection;

    /// <summary>
    /// Records a restored store's timeline, which identifies the history that it continues with after the restore. Call it only before any
    /// process has served the store.
    /// </summary>
    /// <exception cref="StoreException">It may or may not have been saved.</exception>
    public ValueTask EnterAsync(Proofs.Timeline timeline, CancellationToken cancellationToken) =>
        ((TableAcceptors)Sets).EnterAsync(timeline, cancellationToken);

    /// <summary>Marks a restore as finished once it has written all blocks. Until then, no other process can open the store.</summary>
    /// <exception cref="StoreException">The write failed, and the restore may or may not be marked as finished.</exception>
    public Task EndRestoreAsync(CancellationToken cancellationToken) => ((TableAcceptors)Sets).EndRestoreAsync(cancellationToken);

    /// <summary>Opens a store, and raises a format that this program only reads. It creates a store where there is none.</summary>
    /// <param name="connections">One connection for all acceptors, or one for each.</param>
    /// <param name="acceptors">1, 3, 5 or 7; null to keep the store's number. A new store then gets one for each connection.</param>
    /// <param name="origin">
    /// The prefix of the names of the shards' logs in checkpoints; null to keep the store's. A new store then gets <c>synod/</c> and the
    /// first 12 digits of its id.
    /// </param>
    /// <param name="serviceId">The service id; null to keep the store's. A new store then gets <c>synod</c>.</param>
    /// <param name="signerOf">
    /// Returns the signer. Its argument is true for a new store, the only case in which a new key may be created.
    /// </param>
    /// <param name="clock">The source of a new store's creation time.</param>
    /// <param name="cancellationToken">Cancels the opening.</param>
    /// <param name="isRestore">True to have a new store refuse all other openings until <see cref="EndRestoreAsync"/>.</param>
    /// <param name="maxFormat">The highest format that a new store may get; null for no limit.</param>
    /// <exception cref="TableStoreException">The store cannot be used; the message is for an operator.</exception>
    public static async Task<SharedTables> OpenOrCreateAsync(
        ITableBackend backend, IReadOnlyList<string> connections, int? acceptors, string? origin, string? serviceId,
        Func<bool, ICheckpointSigner> signerOf, TimeProvider clock, CancellationToken cancellationToken, bool isRestore = false,
        int? maxFormat = null)
    {
        TableStoreException.ThrowIf(
            StoreOptions.Problem(acceptors, origin)
            ?? ServiceIds.Problem(serviceId)
            ?? (connections.Count == 0 ? "A store needs a connection." : null));
        var opening = new StoreOpening(StoreTables.Of(backend, connections), acceptors, origin, serviceId, signerOf, clock, isRestore)
        {
            NewFormat = StoreFormats.OfNewStore(maxFormat),
        };
        return await opening.OpenAsync(cancellationToken);
    }

    /// <summary>
    /// Opens a store read-only, for audits. No key is needed, and servers and silos may run on the store meanwhile. Lost acceptors are
    /// reported, and do not prevent the opening. The permission to read is enough.
    /// </summary>
    /// <exception cref="TableStoreException">There is no store, or it does not match the arguments.</exception>
    public static Task<SharedTables> ReadAsync(
        ITableBackend backend, IReadOnlyList<string> connections, string? serviceId, CancellationToken cancellationToken) =>
        OpenExistingAsync(StoreTables.Of(backend, connections), serviceId, StoreUse.Reading, cancellationToken);

    /// <summary>
    /// Opens an existing store like <see cref="ReadAsync"/>, but for a command that changes the API keys, the acceptors or the votes.
    /// </summary>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    public static async Task<SharedTables> OpenToChangeAsync(
        ITableBackend backend, IReadOnlyList<string> connections, string? serviceId, CancellationToken cancellationToken) =>
        RequireAddresses(await OpenExistingAsync(StoreTables.Of(backend, connections), serviceId, StoreUse.Command, cancellationToken));

    /// <summary>
    /// Records new connections for acceptors that have moved. It trusts the operator that the new locations have all those acceptors'
    /// votes.
    /// </summary>
    /// <returns>The store's acceptors afterwards.</returns>
    /// <exception cref="TableStoreException">There is no store, or it does not match the arguments.</exception>
    /// <exception cref="AcceptorChangeException">A connection does not lead to its acceptor, or leads to a copy.</exception>
    public static async Task<StoreAcceptors> RenameAsync(
        ITableBackend backend, IReadOnlyList<string> connections, string? serviceId, IEnumerable<AcceptorPlace> renamed,
        CancellationToken cancellationToken)
    {
        var store = await OpenExistingAsync(StoreTables.Of(backend, connections), serviceId, StoreUse.Command, cancellationToken);
        await ((TableAcceptors)store.Sets).RenameAsync(renamed, cancellationToken);
        return store.Sets;
    }

    /// <summary>
    /// Opens a store like <see cref="OpenToChangeAsync"/>, but waits only briefly for the acceptor <paramref name="leaving"/>, which is
    /// about to be replaced.
    /// </summary>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    public static async Task<SharedTables> OpenToReplaceAsync(
        ITableBackend backend, IReadOnlyList<string> connections, string? serviceId, int leaving, CancellationToken cancellationToken) =>
        RequireAddresses(
            await OpenExistingAsync(StoreTables.Of(backend, connections), serviceId, StoreUse.Command, cancellationToken, leaving));

    /// <summary>
    /// Makes another storage account the store's primary account, which holds its metadata, after the old one was lost. The API keys were
    /// in the lost account, so the store admits no caller until it has a new one. No server or silo may be running on the store.
    /// </summary>
    /// <param name="connections">The connections of the acceptors that are left.</param>
    /// <param name="home">The connection to the new primary account.</param>
    /// <param name="lost">
    /// The number of the acceptor that the operator has declared lost. If the lost primary account held acceptors, it must be one of them.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>
    /// False if nothing was changed, because one of the connections leads to a primary account or the store does not need one.
    /// </returns>
    /// <exception cref="TableStoreException">
    /// The lost acceptor was not in the primary account, or the connections do not reach a majority of the acceptors.
    /// </exception>
    public static async Task<bool> MoveHomeAsync(
        ITableBackend backend, IReadOnlyList<string> connections, string home, int lost, CancellationToken cancellationToken)
    {
        var services = StoreTables.Of(backend, [.. connections, home]);
        var search = await StoreSearch.RunQuicklyAsync(services, isServing: false, TimeProvider.System, cancellationToken, lost);
        if (search.Home is not null || search.Rows.Any(one => one.Row.Account is not null))
        {
            return false;
        }

        await search.MoveHomeAsync(search.Services[^1], lost, cancellationToken);
        return true;
    }

    private static async Task<SharedTables> OpenExistingAsync(
        IReadOnlyList<StoreTables> services, string? serviceId, StoreUse use, CancellationToken cancellationToken, int? leaving = null)
    {
        var search = await StoreSearch.RunQuicklyAsync(services, isServing: false, TimeProvider.System, cancellationToken, leaving);
        search.RequireNoUpgrade();
        var (home, first) = search.RequireStore(serviceId);
        if (search.IsMajority)
        {
            return await MajorityAcceptors.OpenStoreAsync(search, use, TimeProvider.System, cancellationToken);
        }

        if (first.Plan is null && !search.AreSeparate)
        {
            TableStoreException.ThrowIf(Problem(search.Services.Count, first.Acceptors));
        }

        return await HomeAcceptors.OpenStoreAsync(search, home, first, use, TimeProvider.System, cancellationToken);
    }

    private static SharedTables RequireAddresses(SharedTables store) =>
        ((TableAcceptors)store.Sets).AddressProblem is { } problem ? throw new TableStoreException(problem) : store;

    // Replaces the record's generated ToString output, which would reveal the primary account's connection and any secret in it.
    private bool PrintMembers(System.Text.StringBuilder builder) => builder.Append(Place).Length > 0;

    internal static string? Problem(int connections, int? acceptors) => connections <= 1 || connections == acceptors ? null
        : $"There are {connections} connections and {StoreOptions.Count(acceptors!.Value)}; give one connection, or one for each.";
}
