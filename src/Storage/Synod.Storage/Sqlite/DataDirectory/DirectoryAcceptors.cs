using System.Diagnostics.CodeAnalysis;

namespace Synod.Storage.Sqlite;

/// <summary>The acceptors of a data directory: files in it, or in other directories. Their plan is in <c>synod.json</c>.</summary>
[SuppressMessage(
    "Reliability", "CA2213", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
public sealed class DirectoryAcceptors : StoreAcceptors, IAsyncDisposable
{
    /// <summary>
    /// A copy of <c>synod.json</c> beside each acceptor outside the data directory, in case that directory's disk is lost.
    /// </summary>
    private const string ManifestCopy = "synod.json.copy";

    private readonly StoreFiles _files;
    private readonly StoreManifest _manifest;
    private readonly bool _readsOnly;
    private readonly Lock _lock = new();

    // Held while a retired acceptor's file is being closed or used: its values cannot be destroyed while it is open twice.
    private readonly SemaphoreSlim _retiring = new(1);

    // Both guarded by _lock.
    private readonly SortedDictionary<int, SqliteAcceptor> _open = [];
    private bool _isClosed;

    internal DirectoryAcceptors(StoreFiles files, StoreManifest manifest, bool readsOnly)
        : base(manifest.StoreId, manifest.PlanOrFirst())
    {
        _files = files;
        _manifest = manifest;
        _readsOnly = readsOnly;
    }

    /// <inheritdoc/>
    public override (string Store, string Place)? CommandArguments => (_files.Option, "DIR");

    /// <inheritdoc/>
    public override bool KeepsAlarms => true;

    /// <summary>The acceptors of the base set in the order of their numbers, the lost ones too.</summary>
    public IReadOnlyList<SqliteAcceptor> Base => [.. Plan.Acceptors.Select(Find)];

    /// <summary>Opens the acceptors of a directory for a command, while a service may run. Their votes can only be read.</summary>
    /// <exception cref="StoreDirectoryException">The directory has no readable <c>synod.json</c>.</exception>
    public static DirectoryAcceptors OpenToRead(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        var files = StoreFiles.In(path);
        return new DirectoryAcceptors(files, StoreManifest.Require(files), readsOnly: true);
    }

    /// <summary>Opens them for a command that votes, while a service may run; null if the directory has no store.</summary>
    /// <exception cref="StoreDirectoryException">Its <c>synod.json</c> cannot be read, or its acceptors are its original's.</exception>
    public static DirectoryAcceptors? TryOpen(string path)
    {
        var files = StoreFiles.In(path);
        if (StoreManifest.Read(files.Manifest) is not { Complete: true } manifest)
        {
            return null;
        }

        CopyCheck.RequireOwnVotes(files, manifest.PlanOrFirst());
        return new DirectoryAcceptors(files, manifest, readsOnly: false);
    }

    /// <inheritdoc/>
    public override ISlotStore? VotesOf(int number) => Find(number)?.Store;

    /// <inheritdoc/>
    public override string? LossProblem(int number) => Find(number) is { } acceptor
        ? acceptor.Lost ?? (File.Exists(acceptor.Path) ? null : Missing(number, acceptor.Path).Lost)
        : null;

    /// <inheritdoc/>
    public override string Describe(AcceptorPlace place) => Path.GetDirectoryName(FileOf(place))!;

    /// <inheritdoc/>
    public override string AdviceOn(AcceptorPlace retired)
    {
        if (IsOriginals(retired))
        {
            return $"Leave it to the original, and run {ForgetCommand(retired.Number)}.";
        }

        var delete = $"Delete '{FileOf(retired)}' with its -wal, -shm and directory.";
        return retired.At.Length == 0 ? delete : $"{delete} Once they are deleted or destroyed, run {ForgetCommand(retired.Number)}.";
    }

    /// <summary>The file of an acceptor. Its large values are in a directory of the same name, without <c>.db</c>.</summary>
    public string FileOf(AcceptorPlace place)
    {
        return _files.Acceptor(place);
    }

    /// <summary>Waits for running operations, then closes all files.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var store in End())
        {
            await store.DisposeAsync();
        }
    }

    /// <summary>Opens the acceptors of the base set at the opening of the store.</summary>
    /// <returns>True if any of them ever promised or voted.</returns>
    /// <exception cref="StoreException">A file belongs to another store, or cannot be opened.</exception>
    internal bool OpenBase()
    {
        foreach (var place in Plan.Acceptors)
        {
            _open[place.Number] = OpenFile(place);
        }

        return _open.Values.Any(acceptor => acceptor.Store?.HasSlots() == true);
    }

    /// <summary>Closes the files of a store that is not in use yet.</summary>
    internal void Close() => End().ForEach(store => store.Close());

    /// <inheritdoc/>
    protected override async ValueTask AdoptedAsync()
    {
        await _retiring.WaitAsync(CancellationToken.None);
        try
        {
            await CloseRetiredAsync();
        }
        finally
        {
            _retiring.Release();
        }
    }

    /// <inheritdoc/>
    protected override async Task<bool> ReachRetiredAsync(
        AcceptorPlace retired, Func<ISlotStore, Task>? erase, CancellationToken cancellationToken)
    {
        var path = FileOf(retired);
        await _retiring.WaitAsync(CancellationToken.None);
        try
        {
            await CloseRetiredAsync();
            if (IsOriginals(retired))
            {
                throw new StoreException($"'{_files.Root}' is a copy, and '{path}' belongs to its original.");
            }

            if (IsGone(path))
            {
                // The log and the values of a lost file cannot be rewritten, and are of no use.
                if (erase is not null)
                {
                    await Task.Run(() => StoreFiles.DeleteAcceptor(path), cancellationToken);
                }

                // Outside the data directory, a deleted file looks like one on a disk that is not mounted.
                if (retired.At.Length > 0)
                {
                    throw new StoreException("Its file is missing. If its disk is not mounted, mount it.");
                }

                return false;
            }

            await using var votes = await Task.Run(() => OpenVotes(retired), cancellationToken);
            if (erase is not null)
            {
                await erase(votes);
            }

            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException(error.Message, error);
        }
        finally
        {
            _retiring.Release();
        }
    }

    /// <inheritdoc/>
    protected override ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken) =>
        UseAsync(() => ReadManifest().PlanOrFirst(), cancellationToken);

    /// <inheritdoc/>
    protected override ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken) => UseAsync(
        () =>
        {
            using var held = DirectoryLock.Take(_files.Lock);
            var manifest = ReadManifest();
            if (manifest.PlanOrFirst().Revision != plan.Revision - 1)
            {
                return false;
            }

            manifest = manifest.ForWriting() with { Plan = plan };
            manifest.Write(_files.Manifest);
            CopyOutside(manifest);
            return true;
        },
        cancellationToken);

    /// <inheritdoc/>
    protected override string ReadPlace(string typed) => string.IsNullOrWhiteSpace(typed)
        ? throw new AcceptorChangeException("--at is empty: name a directory.")
        : LocalPath.ProblemOf(typed) is { } problem ? throw new AcceptorChangeException("--at: " + problem)
        : StoreFiles.In(typed).Root is var path && path == _files.Root ? "" : path;

    /// <inheritdoc/>
    protected override Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken) => Task.Run(
        () =>
        {
            try
            {
                using var held = DirectoryLock.Take(_files.Lock);
                if (ReadManifest().PlanOrFirst().Revision != requested.Revision - 1)
                {
                    throw Overtaken();
                }

                if (_files.OwnVotes is [])
                {
                    // A directory that replaces a lost disk has no counter, and would look set back as soon as it has votes.
                    RollbackCounter.Overtake(_files, TimeProvider.System);
                }

                requested.Incoming.ToList().ForEach(Create);
                CopyCheck.Record(_files, _files.OwnVotes);
            }
            catch (Exception error) when (error is StoreException or IOException or UnauthorizedAccessException)
            {
                throw new AcceptorChangeException($"The new acceptor cannot be made: {error.Message}", error);
            }
        },
        cancellationToken);

    private bool IsOriginals(AcceptorPlace place) => place.At.Length > 0 && CopyCheck.IsCopy(_files);

    // File.Exists is false also if the disk fails, or if the directory may not be read.
    private static bool IsGone(string path)
    {
        try
        {
            _ = File.GetAttributes(path);
            return false;
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return true;
        }
    }

    /// <summary>Renews the copies of the manifest. The caller holds the directory's lock.</summary>
    internal static void CopyOutside(StoreManifest manifest)
    {
        foreach (var directory in manifest.PlanOrFirst().All.Select(place => place.At).Distinct().Where(Directory.Exists))
        {
            try
            {
                manifest.Write(Path.Combine(directory, ManifestCopy));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // The acceptor on that disk fails too, which the status shows.
            }
        }
    }

    private async Task CloseRetiredAsync()
    {
        var retired = new List<SqliteAcceptor>();
        lock (_lock)
        {
            retired.AddRange(_open.Values.ExceptBy(Plan.All.Select(place => place.Number), acceptor => acceptor.Number));
            retired.ForEach(acceptor => _open.Remove(acceptor.Number));
        }

        foreach (var store in retired.Select(acceptor => acceptor.Store).OfType<SqliteSlotStore>())
        {
            await store.RetireAsync();
        }
    }

    private void Create(AcceptorPlace place)
    {
        var directory = Describe(place);
        var path = FileOf(place);
        if (!Directory.Exists(directory))
        {
            DurableFile.CreateDirectory(directory, secret: true);
            FileOwner.Share(directory, _files.Root);
        }

        if (NetworkShare.FindRefusal(directory) is { } share)
        {
            throw new AcceptorChangeException(share);
        }

        var others = place.At.Length == 0 ? [] : new[] { StoreFiles.In(directory).Manifest, Path.Combine(directory, ManifestCopy) };
        if (others.Any(file => StoreManifest.Read(file) is { } other && other.StoreId != _manifest.StoreId))
        {
            throw new AcceptorChangeException($"'{directory}' belongs to another store. Name another directory.");
        }

        AccessFile.CopyLock(_files, directory);

        // A file left by an interrupted command is reused. That is safe, since no plan has named it yet.
        if (!File.Exists(path))
        {
            SqliteSlotStore.Create(path, IdentityOf(place));
            StoreFiles.HideAcceptor(path);
            return;
        }

        var left = SqliteSlotStore.OpenToRead(path, IdentityOf(place));
        try
        {
            if (left.HasSlots())
            {
                throw new AcceptorChangeException($"'{path}' has votes, so '{_files.Manifest}' is an older copy. Put the newest one back.");
            }
        }
        finally
        {
            left.Close();
        }
    }

    private AcceptorIdentity IdentityOf(AcceptorPlace place) => new(_manifest.StoreId, place.Number, _manifest.Acceptors);

    private StoreManifest ReadManifest() => StoreManifest.Read(_files.Manifest) is { } manifest && manifest.StoreId == _manifest.StoreId
        ? manifest
        : throw new StoreException($"'{_files.Manifest}' is missing, or is another store's.");

    private async ValueTask<T> UseAsync<T>(Func<T> use, CancellationToken cancellationToken)
    {
        try
        {
            return await Task.Run(use, cancellationToken);
        }
        catch (Exception error) when (error is StoreDirectoryException or IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"The plan of the acceptors in '{_files.Manifest}' cannot be used: {error.Message}", error);
        }
    }

    private SqliteAcceptor? Find(int number) => Plan.Find(number) is { } place ? Find(place) : null;

    private SqliteAcceptor Find(AcceptorPlace place)
    {
        lock (_lock)
        {
            try
            {
                return _open.TryGetValue(place.Number, out var open) ? open
                    : _isClosed ? Lost(place.Number, FileOf(place), "The store is closed.")
                    : _open[place.Number] = OpenFile(place);
            }
            catch (StoreException error)
            {
                return _open[place.Number] = Lost(place.Number, FileOf(place), error.Message);
            }
        }
    }

    private SqliteAcceptor OpenFile(AcceptorPlace place)
    {
        var path = FileOf(place);
        try
        {
            return File.Exists(path) ? new SqliteAcceptor(place.Number, path, OpenVotes(place), null) : Missing(place.Number, path);
        }
        catch (CorruptRecordException error)
        {
            return Lost(place.Number, path, error.Message);
        }
    }

    private SqliteSlotStore OpenVotes(AcceptorPlace place) =>
        _readsOnly ? SqliteSlotStore.OpenToRead(FileOf(place), IdentityOf(place)) : SqliteSlotStore.Open(FileOf(place), IdentityOf(place));

    private SqliteAcceptor Missing(int number, string path) => Lost(number, path, $"Its file '{path}' is missing.");

    // Never made anew: an acceptor that comes back without its votes could let two blocks be chosen in one slot.
    private SqliteAcceptor Lost(int number, string path, string why) => new(
        number, path, null,
        $"{Plan.NameOf(number)} is lost. {why} It is not recreated, since it may have voted; restore its newest state"
        + (Plan.Acceptors.Count > 1 ? $", or run 'synod acceptors replace {number} {_files.Option}'." : "."));

    private List<SqliteSlotStore> End()
    {
        lock (_lock)
        {
            _isClosed = true;
            return [.. _open.Values.Select(acceptor => acceptor.Store).OfType<SqliteSlotStore>()];
        }
    }
}
