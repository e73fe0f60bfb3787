using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Storage;
using Synod.Grains;
using Synod.Hosting;
using Synod.Storage.AzureTables;
using Synod.Storage.Sqlite;

namespace Synod.Orleans.AzureTables;

/// <summary>The location of a store on tables.</summary>
/// <param name="Connections">One connection for all acceptors, or one for each (<see cref="TableServices"/>).</param>
/// <param name="SigningKey">The PEM file of the signing key; made for a new store.</param>
public sealed record TablesLocation(IReadOnlyList<string> Connections, string SigningKey)
{
    /// <summary>The prefix of the keys of all votes; null to keep the store's. A new store then gets <c>synod</c>.</summary>
    public string? ServiceId { get; init; }
}

/// <summary>Votes in Azure tables, which silos on any number of machines share, and an index on this silo's disk.</summary>
public sealed class TablesSiloStore : SiloStore
{
    private readonly string[] _dangers;
    private readonly SqliteShardIndex _index;
    private readonly PemCheckpointSigner _signer;

    private TablesSiloStore(TablesLocation location, AzureTablesStore tables, PemCheckpointSigner signer, string index)
    {
        (Tables, _signer) = (tables, signer);
        _dangers = [.. new[] { SigningKeyFile.Warning(location.SigningKey), NetworkShare.Warning(index) }.OfType<string>()];
        _index = IndexDirectory.Open(index, tables.StoreId);
    }

    /// <summary>The tables.</summary>
    public AzureTablesStore Tables { get; }

    /// <summary>The directory of the index.</summary>
    public string IndexPath => Path.GetDirectoryName(_index.Path)!;

    /// <inheritdoc/>
    public override string Id => Tables.StoreId;

    /// <inheritdoc/>
    public override string Origin => Tables.Origin;

    /// <inheritdoc/>
    public override StoreAcceptors Acceptors => Tables.Sets;

    /// <inheritdoc/>
    public override IShardIndex Index => _index;

    /// <inheritdoc/>
    public override ICheckpointSigner Signer => _signer;

    /// <inheritdoc/>
    public override IAccessStore Keys => Tables.Access;

    /// <inheritdoc/>
    public override IStoreFormat Format => Tables.Format;

    /// <inheritdoc/>
    public override ICheckpointLog Checkpoints => Tables.Checkpoints;

    /// <inheritdoc/>
    public override MendingPorts Mending => Tables.Mending(new CheckNotesFile(_index));

    /// <inheritdoc/>
    public override IReadOnlyList<string> Warnings => [.. Tables.Warnings, .. _dangers];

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
        PemCheckpointSigner? signer = null;
        try
        {
            var tables = await AzureTablesStore.OpenOrCreateAsync(
                location.Connections, options.Acceptors, options.Origin, location.ServiceId,
                storeIsNew => signer = SigningKeyFile.Open(location.SigningKey, storeIsNew, KeyVaultKeys.Connect),
                TimeProvider.System, cancellationToken);
            return new TablesSiloStore(location, tables, signer!, options.Data ?? IndexDirectory.Scratch(tables.StoreId, $"-{siloPort}"));
        }
        catch
        {
            signer?.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public override IReadOnlyDictionary<int, IGrainStorage> CreateSlotStorages(IServiceProvider services) => Tables.Acceptors
        .Where(acceptor => acceptor.Store is not null)
        .ToDictionary(acceptor => acceptor.Number, IGrainStorage (acceptor) => CreateSlotStorage(acceptor.Number, services));

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await _index.DisposeAsync();
        _signer.Dispose();
    }

    private AzureTableGrainStorage CreateSlotStorage(int acceptor, IServiceProvider services)
    {
        var storage = new AzureTableStorageOptions
        {
            TableServiceClient = TableServices.Connect(Tables.ConnectionOf(acceptor)),
            TableName = AzureTablesStore.VotesTable,
            GrainStorageSerializer = new SlotVotesSerializer(),
        };

        // Orleans begins each row's key with a service id. It must be the store's, whatever the silo's is.
        var keys = Options.Create(new ClusterOptions { ServiceId = Tables.ServiceId });
        return ActivatorUtilities.CreateInstance<AzureTableGrainStorage>(services, $"synod-acceptor-{acceptor}", storage, keys);
    }
}
