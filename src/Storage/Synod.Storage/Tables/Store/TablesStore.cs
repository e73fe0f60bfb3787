using Synod.Storage.Sqlite;

namespace Synod.Storage.Tables;

/// <summary>A store that keeps its votes in tables, and its index in blob storage or on the local disk.</summary>
public sealed class TablesStore : Store
{
    private readonly string[] _startupWarnings;
    private readonly PemCheckpointSigner _signer;
    private readonly ITableBackend _backend;
    private readonly StoreMemory _memory;

    private TablesStore(
        ITableBackend backend, StoreMemory memory, SharedTables tables, PemCheckpointSigner signer, IShardIndex index, string indexPath,
        string?[] startupWarnings)
    {
        _backend = backend;
        _memory = memory;
        Tables = tables;
        _signer = signer;
        Index = index;
        IndexPath = Path.TrimEndingDirectorySeparator(Path.GetFullPath(indexPath));
        _startupWarnings = [.. startupWarnings.OfType<string>()];
    }

    /// <summary>The directory of the index, or of its cache.</summary>
    public string IndexPath { get; }

    /// <summary>The part of the store that is in tables, and is shared with other processes.</summary>
    public SharedTables Tables { get; }

    /// <inheritdoc/>
    public override string Id => Tables.StoreId;

    /// <inheritdoc/>
    public override string Place => string.Join(", ", Tables.Acceptors.Select(acceptor => acceptor.Endpoint).Distinct());

    /// <inheritdoc/>
    public override string Origin => Tables.Origin;

    /// <inheritdoc/>
    public override StoreAcceptors Acceptors => Tables.Sets;

    /// <inheritdoc/>
    public override IShardIndex Index { get; }

    /// <inheritdoc/>
    public override ICheckpointSigner Signer => _signer;

    /// <inheritdoc/>
    public override IAccessStore Keys => Tables.Access;

    /// <inheritdoc/>
    public override IStoreFormat Format => Tables.Format;

    /// <inheritdoc/>
    public override ICheckpointLog Checkpoints => Tables.Checkpoints;

    /// <inheritdoc/>
    public override RepairPorts Mending =>
        Tables.Mending(new CheckNotesFile(IndexPath)) with { CopyNotes = new CopyNotesFile(IndexPath, Origin) };

    /// <inheritdoc/>
    public override IReadOnlyList<string> Warnings => [.. Tables.Warnings, .. _startupWarnings];

    /// <inheritdoc/>
    public override IReadOnlyList<string> IndexWarnings =>
    [
        .. LocalLimitMib is { } limit && IndexDirectory.SizeOf(IndexPath) > (long)limit << 20
            ? [$"The index in '{IndexPath}' takes more than {limit} MiB (--index-cache-mib), and keeps growing. "
                + "Use --index-blobs (IndexBlobs in .NET)."]
            : base.IndexWarnings,
        .. _backend.Warnings.Prepend(_memory.Warning).Append(FormerIndex?.Warning).OfType<string>(),
        .. ((TableAcceptors)Tables.Sets).LostCommits,
    ];

    /// <inheritdoc/>
    public override IBackupNote? BackupNote => Tables.BackupNote;

    /// <inheritdoc/>
    public override IStoreProcesses Processes => Tables.Processes;

    /// <inheritdoc/>
    public override Task<string>? Upgraded => Tables.Upgraded;

    // The size above which an index on the local disk causes a warning. Watching free disk space is not enough: a container can be evicted
    // for the size of its files while its disk still shows the host's free space.
    private int? LocalLimitMib { get; init; }

    private FormerIndex? FormerIndex { get; init; }

    /// <summary>Opens a store, or creates one as <see cref="SharedTables.OpenOrCreateAsync"/> does.</summary>
    /// <remarks>
    /// <paramref name="key"/> names the signing key's PEM file, which is created for a new store. <paramref name="indexOf"/> returns the
    /// index's directory for the store's id.
    /// </remarks>
    /// <exception cref="TableStoreException">The tables cannot be used.</exception>
    /// <exception cref="KeyFileException">The key cannot be used.</exception>
    /// <exception cref="StoreDirectoryException">The directory of the index cannot be used.</exception>
    public static async Task<TablesStore> OpenAsync(
        ITableBackend backend, IReadOnlyList<string> connections, int? acceptors, string? origin, string? serviceId, string key,
        Func<string, string> indexOf, bool ownsIndex, IndexSettings settings, int? maxFormat, CreationRules creation,
        CancellationToken cancellationToken)
    {
        var memory = new StoreMemory(creation, key, connections.All(backend.IsEmulator));
        if (memory.Directory is { } directory)
        {
            backend.RememberCommits(directory);
        }

        var blobs = settings.Blobs ?? (ownsIndex ? null : backend.DefaultIndex(connections));
        var inBlobs = blobs is null ? null : new BlobIndexOpening(backend, blobs, settings.CacheMib);
        var signer = default(PemCheckpointSigner);
        var isCreated = false;
        try
        {
            var tables = await backend.Start.RunAsync(
                () => SharedTables.OpenOrCreateAsync(
                    backend, connections, acceptors, origin, serviceId,
                    isNew =>
                    {
                        TableStoreException.ThrowIf(isNew ? memory.FindRefusal(backend.Connect(connections[0]).Address, origin) : null);
                        isCreated |= isNew;
                        return signer ??= SigningKeyFile.Open(key, isNew, backend.ConnectVault);
                    },
                    TimeProvider.System, cancellationToken, maxFormat: maxFormat),
                cancellationToken);
            memory.RequireNewest(tables);
            var path = indexOf(tables.StoreId);
            var keyWarning = SigningKeyFile.Warning(key);
            IShardIndex index = inBlobs is null
                ? IndexDirectory.Open(path, tables.StoreId, ownsIndex)
                : await backend.Start.RunAsync(() => inBlobs.OpenAsync(tables, path, cancellationToken), cancellationToken);
            if (index is SqliteShardIndex local)
            {
                local.DeleteUnusedCopy = (shard, token) =>
                    Task.WhenAll(connections.Distinct().Select(one => backend.DeleteDefaultIndexAsync(one, tables.StoreId, shard, token)));
            }

            memory.Remember(tables, signer!);
            var indexWarning = inBlobs is null ? NetworkShare.Warning(path, ownsIndex) : IndexDirectory.DeleteLeftIndex(path);
            return new TablesStore(backend, memory, tables, signer!, index, path, [keyWarning, indexWarning])
            {
                IsNew = isCreated,
                LocalLimitMib = inBlobs is null ? settings.CacheMib : null,
                FormerIndex = inBlobs?.DeleteFormerIndex(tables),
            };
        }
        catch (StoreDirectoryException error) when (isCreated)
        {
            signer?.Dispose();
            throw new StoreDirectoryException($"{CreationNotice}, but cannot open its index. {error.Message}", error);
        }
        catch
        {
            signer?.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public override Task RunStartStepAsync(Func<Task> run, CancellationToken cancellationToken) =>
        _backend.Start.RunAsync(run, cancellationToken);

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        if (FormerIndex is not null)
        {
            await FormerIndex.DisposeAsync();
        }

        await ((IAsyncDisposable)Index).DisposeAsync();
        _signer.Dispose();
    }
}
