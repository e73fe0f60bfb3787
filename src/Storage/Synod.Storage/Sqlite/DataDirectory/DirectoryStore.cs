namespace Synod.Storage.Sqlite;

/// <summary>Opens the <see cref="Store"/> in a data directory, or creates one in a directory that is missing or empty.</summary>
public static class DirectoryStore
{
    /// <summary>The directory of a host that names none.</summary>
    public const string DefaultPath = "./data";

    /// <summary>Opens it for a server or an embedded ledger.</summary>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    public static Store Open(
        string? path, int? acceptors, string? origin, string? key = null, bool mustExist = false, int? maxFormat = null)
    {
        var files = StoreFiles.In(path ?? DefaultPath);
        var memory = KeyMemory.Outside(files.Root, key);
        var isNew = CheckIsNew(path, mustExist);
        StoreDirectoryException.ThrowIf(memory is null ? null : FindRefusal(files, memory, isNew, origin));
        var directory = SqliteStoreDirectory.OpenOrCreate(path ?? DefaultPath, acceptors, origin, TimeProvider.System, key, maxFormat);
        memory?.Remember(directory.StoreId, directory.Origin, directory.Signer);
        return new Opened(directory)
        {
            IsNew = isNew,
            Counter = memory is null ? null : new RollbackCounter(files, memory, directory.StoreId, TimeProvider.System),

            // A first start cannot have --must-exist.
            MemoryWarning = isNew || mustExist ? null : memory?.Warning,
        };
    }

    /// <summary>Opens it for one of this machine's silos, which serve it together, each with an index of its own.</summary>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    public static async Task<Store> OpenForSiloAsync(
        string? path, int? acceptors, string? origin, bool mustExist = false, int? maxFormat = null)
    {
        var isNew = CheckIsNew(path, mustExist);
        var directory = SqliteStoreDirectory.OpenOrCreate(
            path ?? DefaultPath, acceptors, origin, TimeProvider.System, maxFormat: maxFormat);
        SiloLock? siloLock = null;
        try
        {
            siloLock = SiloLock.Take(directory.Root);
            return new Opened(directory, siloLock, siloLock.Index is { } index ? IndexDirectory.Open(index, directory.StoreId) : null)
            {
                IsNew = isNew,
            };
        }
        catch
        {
            await new Opened(directory, siloLock).DisposeAsync();
            throw;
        }
    }

    /// <summary>True if a directory has no store yet.</summary>
    /// <exception cref="StoreDirectoryException">It has none, and one must exist.</exception>
    public static bool CheckIsNew(string? path, bool mustExist)
    {
        var isNew = !File.Exists(Path.Combine(path ?? DefaultPath, StoreFiles.ManifestName));
        return isNew && mustExist ? throw new StoreDirectoryException(StoreOptions.Missing(path ?? DefaultPath)) : isNew;
    }

    private static string? FindRefusal(StoreFiles files, KeyMemory memory, bool isNew, string? origin)
    {
        if (isNew)
        {
            return memory.FindCreationRefusal(files.Root, origin);
        }

        var manifest = StoreManifest.Require(files);
        var promote = $"run 'synod promote {files.Option} --after-loss'";
        if (memory.FindReplacement(files.Root, manifest.StoreId, manifest.PresentOrigin(), promote) is { } replaced)
        {
            return replaced;
        }

        return RollbackCounter.IsSetBack(files, memory, manifest.StoreId)
            ? $"'{files.Root}' was set back, or is an older copy: '{memory.Folder}' remembers a later state of this store. "
                + $"If the newest directory still exists, use that one. Otherwise {promote}."
            : null;
    }

    private sealed class Opened(SqliteStoreDirectory directory, SiloLock? siloLock = null, SqliteShardIndex? ownIndex = null) : Store
    {
        public RollbackCounter? Counter { get; init; }

        public string? MemoryWarning { get; init; }

        public override string Id => siloLock is null ? directory.StoreId : $"{directory.StoreId}/{siloLock.Group}";

        public override string Place => directory.Root;

        public override string Origin => directory.Origin;

        public override StoreAcceptors Acceptors => directory.Sets;

        public override IShardIndex Index => ownIndex ?? directory.Index;

        public override ICheckpointSigner Signer => directory.Signer;

        public override IAccessStore Keys { get; } = new AccessFile(directory.Root) { Acceptors = directory.Sets };

        public override IStoreFormat Format => directory.Format;

        public override RepairPorts Mending => directory.Mending(ownIndex);

        public override IReadOnlyList<string> Warnings =>
            [.. directory.Warnings, .. new[] { MemoryWarning, Counter?.Warning }.OfType<string>()];

        public override IBackupNote BackupNote { get; } = new BackupNoteFile(directory.Root);

        public override IStoreProcesses Processes => directory.Processes;

        protected override IEnumerable<string> AcceptorDirectories => Acceptors.Plan.All
            .Select(place => Acceptors.VotesOf(place.Number)).OfType<SqliteSlotStore>().Select(votes => Path.GetDirectoryName(votes.Path)!);

        public override async ValueTask DisposeAsync()
        {
            if (ownIndex is not null)
            {
                await ownIndex.DisposeAsync();
            }

            await directory.DisposeAsync();
            if (Counter is not null)
            {
                await Counter.DisposeAsync();
            }

            siloLock?.Dispose();
        }
    }
}
