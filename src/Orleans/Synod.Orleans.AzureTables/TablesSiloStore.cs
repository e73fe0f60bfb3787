using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Storage;
using Synod.Grains;
using Synod.Hosting;
using Synod.Storage.AzureTables;
using Synod.Storage.Sqlite;
using Synod.Storage.Tables;

namespace Synod.Orleans.AzureTables;

/// <summary>The location of a store on tables.</summary>
/// <param name="Connections">One connection for all acceptors, or one for each (<see cref="TableServices"/>).</param>
/// <param name="SigningKey">The PEM file of the signing key; made for a new store.</param>
public sealed record TablesLocation(IReadOnlyList<string> Connections, string SigningKey)
{
    /// <summary>The prefix of the keys of all votes; null to keep the store's. A new store then gets <c>synod</c>.</summary>
    public string? ServiceId { get; init; }

    /// <summary>
    /// Keeps the index in Azure Blob Storage, so that a new silo need not read whole chains: a connection string,
    /// <c>UseDevelopmentStorage=true</c>, or the https address of a blob service. Null keeps it on each silo's disk.
    /// </summary>
    public string? IndexBlobs { get; init; }

    /// <summary>The most that an index in blobs takes of the silo's disk, in MiB: 2,048 by default, and at least 16.</summary>
    public int? IndexCacheMib { get; init; }

    /// <summary>True if the process holds the lock of <see cref="IndexDirectory.OwnAsync"/>.</summary>
    internal bool OwnsIndex { get; init; }
}

/// <summary>A <see cref="TablesStore"/> whose slots are grains. Silos on any number of machines share it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TablesSiloStore : SiloStore
{
    private readonly TablesStore _store;

    private TablesSiloStore(TablesStore store)
        : base(store) => _store = store;

    /// <summary>The tables.</summary>
    public SharedTables Tables => _store.Tables;

    /// <summary>The directory of the index, or of its cache.</summary>
    public string IndexPath => _store.IndexPath;

    /// <summary>Opens a store, or creates one where there is none.</summary>
    /// <param name="location">The tables and the key.</param>
    /// <param name="options">The directory of the index, and the choices for a new store.</param>
    /// <param name="siloPort">Distinguishes this silo's scratch directory from those of other silos on this machine.</param>
    /// <param name="cancellationToken">Cancels the opening.</param>
    /// <exception cref="AzureTablesStoreException">The tables cannot be used.</exception>
    /// <exception cref="KeyFileException">The key cannot be used.</exception>
    /// <exception cref="StoreDirectoryException">The directory of the index cannot be used.</exception>
    public static async Task<TablesSiloStore> OpenAsync(
        TablesLocation location, SynodSiloOptions options, int siloPort, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(location);
        ArgumentNullException.ThrowIfNull(options);
        try
        {
            var backend = new AzureBackend { Start = new StartRetries(options.ReportWait) };
            return new TablesSiloStore(await TablesStore.OpenAsync(
                backend, location.Connections, options.Acceptors, options.Origin, location.ServiceId, location.SigningKey,
                id => options.Data ?? IndexDirectory.Scratch(id, $"-{siloPort}"), location.OwnsIndex,
                new IndexSettings(location.IndexBlobs, location.IndexCacheMib), options.MaxFormat,
                new CreationRules(options.Data, options.MustExist, options.Create), cancellationToken));
        }
        catch (TableStoreException error)
        {
            // Applications catch this type.
            throw new AzureTablesStoreException(error.Message, error.InnerException);
        }
    }

    /// <inheritdoc/>
    /// <remarks>It verifies the account first: Orleans creates a missing table, in which lost votes would read as empty slots.</remarks>
    public override IGrainStorage CreateSlotStorage(int acceptor, IServiceProvider services) => new LateGrainStorage(
        async () => CreateProvider(acceptor, await Tables.VerifyAsync(acceptor, CancellationToken.None), services),
        () => Store.Acceptors.Plan.Find(acceptor)?.At, TimeProvider.System);

    private AzureTableGrainStorage CreateProvider(int acceptor, string connection, IServiceProvider services)
    {
        var storage = new AzureTableStorageOptions
        {
            TableServiceClient = TableServices.Connect(connection),
            TableName = AzureBackend.VotesTable,
            GrainStorageSerializer = new SlotVotesSerializer(),
        };

        // Orleans begins each row's key with a service id. It must be the store's, whatever the silo's is.
        var keys = Options.Create(new ClusterOptions { ServiceId = Tables.ServiceId });

        // The provider would log each failed write twice. It also throws the error, which the runtime logs once for an outage.
        var log = NullLogger<AzureTableGrainStorage>.Instance;
        return ActivatorUtilities.CreateInstance<AzureTableGrainStorage>(services, $"synod-acceptor-{acceptor}", storage, keys, log);
    }
}
