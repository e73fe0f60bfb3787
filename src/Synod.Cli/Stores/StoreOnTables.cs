using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Storage.AzureTables;
using Synod.Storage.Postgres;
using Synod.Storage.Tables;

namespace Synod.Cli;

/// <summary>A store on the tables of a backend.</summary>
internal sealed class StoreOnTables(CommandSession owner, string[] connections, string? serviceId) : StoreLocation
{
    /// <summary>The backend, which is open until the session ends.</summary>
    public ITableBackend Backend => field ??= (ITableBackend?)owner.Keep(Postgres(readsClosed: false)) ?? new AzureBackend();

    /// <exception cref="TableStoreException">There is no store, or it does not match the options.</exception>
    public Task<SharedTables> OpenAsync(CancellationToken cancellationToken) =>
        SharedTables.OpenToChangeAsync(Backend, connections, serviceId, cancellationToken);

    /// <summary>Opens the store for a command that writes votes or an index, and raises a format that this program only reads.</summary>
    /// <inheritdoc cref="OpenAsync" path="/exception"/>
    public async Task<SharedTables> OpenToWriteAsync(CommandSession session)
    {
        var store = await OpenAsync(session.Cancel);
        await store.Format.RaiseAsync(StoreFormats.OldestWritten, session.Cancel);
        return store;
    }

    public Task<SharedTables> BeginRestoreAsync(
        CommandSession session, int acceptors, int? maxFormat, string? origin, Func<bool, ICheckpointSigner> signerOf) =>
        SharedTables.OpenOrCreateAsync(
            Backend, connections, acceptors, origin, serviceId, signerOf, session.Host.Clock, session.Cancel, isRestore: true, maxFormat);

    public StoreUpgrade Upgrade(string? cluster, string? clusterId, bool skipsLost, TimeProvider clock) =>
        new(Backend, connections, serviceId, clock) { Cluster = cluster, ClusterId = clusterId, SkipsLost = skipsLost };

    public override async Task<StoreReader> ReadAsync(CancellationToken cancellationToken)
    {
        // A continuous backup opens the store for each run, so the reader has the connections.
        var postgres = Postgres(readsClosed: true);
        SharedTables tables;
        try
        {
            tables = await SharedTables.ReadAsync(
                (ITableBackend?)postgres ?? new AzureBackend(), connections, serviceId, cancellationToken);
        }
        catch when (postgres is not null)
        {
            await postgres.DisposeAsync();
            throw;
        }

        // Several acceptors may have one address.
        var acceptors = tables.Acceptors.Select(one => new AuditedAcceptor($"{one.Endpoint}, acceptor {one.Number}", one.Store, one.Lost));
        var store = new AuditedStore(tables.Place, [.. acceptors], new TablesReference(tables.Checkpoints), null)
        {
            Set = new AcceptorSetId(tables.Sets.Store, tables.Sets.Plan.Set),
            Sets = tables.Sets,
        };
        return new StoreReader(store, tables.Access, tables.BackupNote, postgres)
        {
            Losses = tables.ServiceWarnings,
            Origin = tables.Origin,
            ServiceId = tables.ServiceId,
        };
    }

    public override async Task<IAccessStore> OpenKeysAsync(CommandSession session) => (await OpenAsync(session.Cancel)).Access;

    public override async Task<StoreAcceptors> OpenAcceptorsAsync(CommandSession session) => (await OpenAsync(session.Cancel)).Sets;

    public override async Task<StoreAcceptors> OpenToReplaceAsync(CommandSession session, int lost) =>
        (await SharedTables.OpenToReplaceAsync(Backend, connections, serviceId, lost, session.Cancel)).Sets;

    /// <summary>Like <see cref="OpenToReplaceAsync"/>, but a place first becomes the primary account, if that cannot be found.</summary>
    public async Task<StoreAcceptors> MoveHomeAsync(CommandSession session, int lost, string place)
    {
        if (!await SharedTables.MoveHomeAsync(Backend, connections, place, lost, session.Cancel))
        {
            return await OpenToReplaceAsync(session, lost);
        }

        session.Output.Note(
            "The new storage account is now the store's home. The API keys were lost with the old account, so the service admits nobody: "
            + "first run 'synod key create NAME --may administer --store CONNECTION', and then start every server and silo. "
            + "Give each of them the new account as one more --store.");
        return (await SharedTables.OpenToChangeAsync(Backend, [.. connections, place], serviceId, session.Cancel)).Sets;
    }

    public Task<StoreAcceptors> RenameAsync(IEnumerable<AcceptorPlace> renamed, CancellationToken cancellationToken) =>
        SharedTables.RenameAsync(Backend, connections, serviceId, renamed, cancellationToken);

    public override int FormatOf(StoreAcceptors acceptors) => ((IStoreFormat)acceptors).FormatAtOpening;

    private PostgresBackend? Postgres(bool readsClosed) =>
        connections.Any(PostgresUrl.IsOne) ? new PostgresBackend { ReadsClosed = readsClosed, Vaults = KeyVaultKeys.Connect } : null;
}
