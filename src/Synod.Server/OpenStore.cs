using Synod.Storage.AzureTables;

namespace Synod.Server;

/// <summary>An open store of any kind.</summary>
/// <param name="Place">Where it is, for an operator.</param>
/// <param name="Origin">The prefix of the shards' origins.</param>
/// <param name="Acceptors">The acceptors.</param>
/// <param name="Index">The look-ups.</param>
/// <param name="Signer">Signs checkpoints.</param>
/// <param name="Checkpoints">Where the newest checkpoints are kept beside the votes; null if the index is there too.</param>
/// <param name="Format">The store's declared format.</param>
/// <param name="Processes">The processes that serve the store.</param>
/// <param name="Access">Where the keys of the service are.</param>
/// <param name="Warnings">Reads the dangers that an operator must know of although the store works.</param>
/// <param name="CloseAsync">Waits for running operations, then closes the store.</param>
internal sealed record OpenStore(
    string Place,
    string Origin,
    StoreAcceptors Acceptors,
    IShardIndex Index,
    ICheckpointSigner Signer,
    ICheckpointLog? Checkpoints,
    IStoreFormat Format,
    IStoreProcesses Processes,
    IAccessStore Access,
    Func<IReadOnlyList<string>> Warnings,
    Func<ValueTask> CloseAsync)
{
    public const string DefaultData = "./data";

    /// <summary>The note of its last backup.</summary>
    public required IBackupNote? BackupNote { get; init; }

    /// <summary>The ports for mending its votes.</summary>
    public required MendingPorts Mending { get; init; }

    /// <summary>Opens or creates the store that the command line names.</summary>
    /// <exception cref="StoreDirectoryException">The data directory cannot be used.</exception>
    /// <exception cref="ServerStartException">
    /// The tables or the signing key cannot be used, or the options contradict each other.
    /// </exception>
    public static Task<OpenStore> OpenOrCreateAsync(ServerOptions options, CancellationToken cancellationToken) =>
        options switch
        {
            { Trust: not null } => throw new ServerStartException("--trust is for --follow."),
            { Stores: [], ServiceId: not null } => throw new ServerStartException("--service-id is for a store on tables (--store)."),
            { Stores: [], Key: not null } => throw new ServerStartException(
                "--key is for a store on tables (--store); a directory has its own signing.key."),
            { Stores: [] } => Task.FromResult(InDirectory(options)),
            { Key: null } => throw new ServerStartException("--store needs --key FILE, the signing key; it is made for a new store."),
            _ => InTablesAsync(options, options.Key, cancellationToken),
        };

    /// <summary>The embedded runtime over this store, with the defaults of the product.</summary>
    public EmbeddedLedgers Ledgers(ILoggerFactory logs, IMemberships? memberships = null) => new(
        new EmbeddedPorts(Acceptors, Index, Signer, new CryptographicEntropy(), TimeProvider.System, Origin)
        {
            Checkpoints = Checkpoints,
            Format = Format,
            Memberships = memberships,
            Mending = Mending,
            PassingWarnings = Warnings,
        },
        new ShardOptions { WhenDeposed = WhenDeposed.StandBy },
        logs);

    /// <summary>The store of access keys in a data directory. It can be read before the ledgers' store is opened.</summary>
    public static IAccessStore AccessIn(ServerOptions options) => new AccessFile(options.Data ?? DefaultData);

    private static OpenStore InDirectory(ServerOptions options)
    {
        var directory = SqliteStoreDirectory.OpenOrCreate(
            options.Data ?? DefaultData, options.Acceptors, options.Origin, TimeProvider.System);
        return new OpenStore(
            directory.Root,
            directory.Origin,
            directory.Sets,
            directory.Index,
            directory.Signer,
            null,
            directory.Format,
            directory.Processes,
            AccessIn(options),
            () => directory.Warnings,
            directory.DisposeAsync)
        {
            BackupNote = new BackupNoteFile(directory.Root),
            Mending = directory.Mending(),
        };
    }

    private static async Task<OpenStore> InTablesAsync(ServerOptions options, string key, CancellationToken cancellationToken)
    {
        PemCheckpointSigner? signer = null;
        try
        {
            var store = await AzureTablesStore.OpenOrCreateAsync(
                options.Stores,
                options.Acceptors,
                options.Origin,
                options.ServiceId,
                storeIsNew => signer = SigningKeyFile.Open(key, storeIsNew, KeyVaultKeys.Connect),
                TimeProvider.System,
                cancellationToken);
            var data = options.Data ?? IndexDirectory.Scratch(store.StoreId);
            var index = IndexDirectory.Open(data, store.StoreId);
            var dangers = new[] { SigningKeyFile.Warning(key), NetworkShare.Warning(data) }.OfType<string>();
            return new OpenStore(
                string.Join(", ", store.Acceptors.Select(acceptor => acceptor.Endpoint).Distinct()),
                store.Origin,
                store.Sets,
                index,
                signer!,
                store.Checkpoints,
                store.Format,
                store.Processes,
                store.Access,
                () => [.. store.Warnings, .. dangers],
                async () =>
                {
                    await index.DisposeAsync();
                    signer!.Dispose();
                })
            {
                BackupNote = store.BackupNote,
                Mending = store.Mending(new CheckNotesFile(index)),
            };
        }
        catch (Exception error) when (error is AzureTablesStoreException or KeyFileException or StoreDirectoryException)
        {
            signer?.Dispose();
            throw new ServerStartException(error.Message, error);
        }
    }
}
