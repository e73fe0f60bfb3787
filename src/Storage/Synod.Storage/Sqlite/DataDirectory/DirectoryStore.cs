namespace Synod.Storage.Sqlite;

/// <summary>Opens the <see cref="Store"/> in a data directory, or creates one in a directory that is missing or empty.</summary>
public static class DirectoryStore
{
    /// <summary>The directory of a host that names none.</summary>
    public const string DefaultPath = "./data";

    /// <summary>Opens it for a server or an embedded ledger.</summary>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    public static Store Open(
        string? path, int? acceptors, string? origin, string? key = null, int? maxFormat = null, DirectoryRules? rules = null)
    {
        var guard = new DirectoryGuard(path ?? DefaultPath, key, rules ?? new DirectoryRules());
        var directory = guard.Admit(
            origin, () => SqliteStoreDirectory.OpenOrCreate(path ?? DefaultPath, acceptors, origin, TimeProvider.System, key, maxFormat));
        return new Opened(directory, guard) { IsNew = guard.IsNew };
    }

    /// <summary>Opens it for one of this machine's silos, which serve it together, each with an index of its own.</summary>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    public static async Task<Store> OpenForSiloAsync(string? path, int? acceptors, string? origin, int? maxFormat, DirectoryRules rules)
    {
        var guard = new DirectoryGuard(path ?? DefaultPath, key: null, rules);
        var directory = guard.Admit(
            origin,
            () => SqliteStoreDirectory.OpenOrCreate(path ?? DefaultPath, acceptors, origin, TimeProvider.System, maxFormat: maxFormat));
        SiloLock? siloLock = null;
        try
        {
            siloLock = SiloLock.Take(directory.Root);
            var ownIndex = siloLock.Index is { } index ? IndexDirectory.Open(index, directory.StoreId) : null;
            return new Opened(directory, guard, siloLock, ownIndex) { IsNew = guard.IsNew };
        }
        catch
        {
            await directory.DisposeAsync();
            siloLock?.Dispose();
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

    private sealed class Opened(
        SqliteStoreDirectory directory, DirectoryGuard guard, SiloLock? siloLock = null, SqliteShardIndex? ownIndex = null) : Store
    {
        private readonly RollbackCounter _counter = guard.Watch(directory);

        public override string Id => siloLock is null ? directory.StoreId : $"{directory.StoreId}/{siloLock.Group}";

        public override string Place => directory.Root;

        public override string Origin => directory.Origin;

        public override StoreAcceptors Acceptors => directory.Sets;

        public override IShardIndex Index => ownIndex ?? directory.Index;

        public override ICheckpointSigner Signer => directory.Signer;

        public override IAccessStore Keys { get; } =
            new AccessFile(directory.Root) { Acceptors = directory.Sets, OnLocked = () => guard.Remember(directory) };

        public override IStoreFormat Format => directory.Format;

        public override RepairPorts Mending => directory.Mending(ownIndex);

        public override IReadOnlyList<string> Warnings =>
            [.. directory.Warnings, .. guard.Warnings, .. new[] { _counter.Warning }.OfType<string>()];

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
            await _counter.DisposeAsync();
            siloLock?.Dispose();
        }
    }
}
