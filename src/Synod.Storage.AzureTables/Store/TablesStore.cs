using Synod.Storage.Sqlite;

namespace Synod.Storage.AzureTables;

/// <summary>The store with its votes in Azure tables, and an index on this machine's disk.</summary>
public sealed class TablesStore : Store
{
    private readonly string[] _dangers;
    private readonly PemCheckpointSigner _signer;

    private TablesStore(AzureTablesStore tables, string key, PemCheckpointSigner signer, string index, bool ownsIndex)
    {
        (Tables, _signer) = (tables, signer);
        _dangers = [.. new[] { SigningKeyFile.Warning(key), NetworkShare.Warning(index, ownsIndex) }.OfType<string>()];
        Index = IndexDirectory.Open(index, tables.StoreId, ownsIndex);
    }

    /// <summary>The tables.</summary>
    public AzureTablesStore Tables { get; }

    /// <inheritdoc/>
    public override string Id => Tables.StoreId;

    /// <inheritdoc/>
    public override string Place => string.Join(", ", Tables.Acceptors.Select(acceptor => acceptor.Endpoint).Distinct());

    /// <inheritdoc/>
    public override string Origin => Tables.Origin;

    /// <inheritdoc/>
    public override StoreAcceptors Acceptors => Tables.Sets;

    /// <inheritdoc/>
    public override SqliteShardIndex Index { get; }

    /// <inheritdoc/>
    public override ICheckpointSigner Signer => _signer;

    /// <inheritdoc/>
    public override IAccessStore Keys => Tables.Access;

    /// <inheritdoc/>
    public override IStoreFormat Format => Tables.Format;

    /// <inheritdoc/>
    public override ICheckpointLog Checkpoints => Tables.Checkpoints;

    /// <inheritdoc/>
    public override MendingPorts Mending =>
        Tables.Mending(new CheckNotesFile(Index)) with { CopyNotes = new CopyNotesFile(Index, Origin) };

    /// <inheritdoc/>
    public override IReadOnlyList<string> Warnings => [.. Tables.Warnings, .. _dangers];

    /// <inheritdoc/>
    public override IBackupNote? BackupNote => Tables.BackupNote;

    /// <inheritdoc/>
    public override IStoreProcesses Processes => Tables.Processes;

    /// <summary>Opens a store, or creates one as <see cref="AzureTablesStore.OpenOrCreateAsync"/> does.</summary>
    /// <remarks>The key is a PEM file, which is made for a new store. The index's directory is chosen by the store's id.</remarks>
    /// <exception cref="AzureTablesStoreException">The tables cannot be used.</exception>
    /// <exception cref="KeyFileException">The key cannot be used.</exception>
    /// <exception cref="StoreDirectoryException">The directory of the index cannot be used.</exception>
    public static async Task<TablesStore> OpenAsync(
        IReadOnlyList<string> connections, int? acceptors, string? origin, string? serviceId, string key, Func<string, string> indexOf,
        bool ownsIndex, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(indexOf);
        PemCheckpointSigner? signer = null;
        try
        {
            var tables = await AzureTablesStore.OpenOrCreateAsync(
                connections, acceptors, origin, serviceId, isNew => signer = SigningKeyFile.Open(key, isNew, KeyVaultKeys.Connect),
                TimeProvider.System, cancellationToken);
            return new TablesStore(tables, key, signer!, indexOf(tables.StoreId), ownsIndex);
        }
        catch
        {
            signer?.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await Index.DisposeAsync();
        _signer.Dispose();
    }
}
