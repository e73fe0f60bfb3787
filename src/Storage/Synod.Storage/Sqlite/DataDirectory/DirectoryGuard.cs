using System.Security.Cryptography;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Keeps a process from serving empty or older books in place of a directory's store. A store is created only where it lasts, and is
/// remembered outside its directory (docs/operate/production.md, "Keep a lost store from looking new").
/// </summary>
internal sealed class DirectoryGuard
{
    private readonly string _path;
    private readonly string _key;
    private readonly DirectoryRules _rules;
    private readonly StoreFiles _files;
    private readonly bool _isKeyOutside;
    private readonly PlaceMemory? _place;
    private KeyMemory? _memory;
    private string? _promotion;

    /// <summary>Reads the memories, and then looks for the store.</summary>
    /// <param name="path">The directory, as the user wrote it.</param>
    /// <param name="key">The file of the signing key; null for that in the directory.</param>
    /// <exception cref="StoreDirectoryException">There is no store, and one must exist.</exception>
    public DirectoryGuard(string path, string? key, DirectoryRules rules)
    {
        _path = path;
        _rules = rules;
        _files = StoreFiles.In(path);
        _key = Path.GetFullPath(key ?? _files.SigningKey);
        _isKeyOutside = !Volumes.IsWithin(_files.Root, _key);
        _place = IsDevelopment ? null : PlaceMemory.Of(_files);
        _memory = ReadKeyMemory();
        IsNew = DirectoryStore.CheckIsNew(path, rules.MustExist);
    }

    /// <summary>True if the directory has no store yet.</summary>
    public bool IsNew { get; }

    /// <summary>Warns if this start has promoted a copy, or if the next start may not notice a lost store.</summary>
    public IEnumerable<string> Warnings => new[] { _promotion, FindMemoryWarning() }.OfType<string>();

    /// <summary>True for a path whose files are lost with this process's container.</summary>
    public Func<string, bool> IsLostWithContainer { get; init; } = Volumes.IsLostWithContainer;

    private bool IsDevelopment => _rules.IsDevelopment == true;

    // Any other store is a developer's, and may be deleted.
    private bool IsKept => _rules.IsDevelopment is { } isDevelopment
        ? !isDevelopment
        : File.Exists(_files.Access) || File.Exists(_files.AccessLocked);

    // A key outside the directory begins only one store, also a developer's.
    private bool IsRememberedByKey => IsKept || _isKeyOutside;

    private string? MemoryFolder => _isKeyOutside ? _memory?.Folder : StateFolder.For(_files.Root);

    private string AcceptAdvice =>
        $"Without the CLI, start with --accept-copy {CopyCode.Of(_files, _memory)} (AcceptCopy in .NET). "
        + "That begins a new timeline, in which API keys that were revoked after this state work again.";

    /// <summary>Refuses a new store that would not last, or that takes the place of a lost one. Then it opens the directory.</summary>
    /// <param name="origin">The origin that a new store would get; null for a new one.</param>
    /// <param name="open">Opens or creates the store.</param>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    public SqliteStoreDirectory Admit(string? origin, Func<SqliteStoreDirectory> open)
    {
        try
        {
            StoreDirectoryException.ThrowIf(IsNew ? FindCreationRefusal(origin) : FindOlderState());
            return open();
        }
        catch (StoreDirectoryException copy) when (copy.IsCopy)
        {
            throw new StoreDirectoryException($"{copy.Message} {AcceptAdvice}", copy);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreDirectoryException($"The directory '{_files.Root}' cannot be read and written: {error.Message}", error);
        }
    }

    /// <summary>Remembers the open store, and starts its counter. The caller disposes of the counter after the store.</summary>
    public RollbackCounter Watch(SqliteStoreDirectory store)
    {
        // The key of a new store did not exist before.
        _memory = ReadKeyMemory();
        Remember(store);
        return new RollbackCounter(_files, _memory, store.StoreId, TimeProvider.System);
    }

    /// <summary>Remembers the open store. Call it again when the store gets its first API key.</summary>
    public void Remember(SqliteStoreDirectory store)
    {
        if (IsKept)
        {
            _place?.Remember(store.StoreId);
        }
        else
        {
            _place?.RememberVolume(store.StoreId);
        }

        if (IsRememberedByKey)
        {
            _memory?.Remember(store.StoreId, store.Origin, store.Signer);
        }
    }

    private KeyMemory? ReadKeyMemory() => IsDevelopment ? null : KeyMemory.Of(_key, _files.Root);

    private string? FindCreationRefusal(string? origin)
    {
        if (IsDevelopment)
        {
            return null;
        }

        // The key's memory may have been lost too, even if the key is back.
        var atPlace = _place?.FindEarlier();
        RememberedStore[] earlier = [.. new[] { _memory?.FindEarlier(origin), atPlace }.OfType<RememberedStore>()];
        if (earlier.Length > 0)
        {
            var otherPlace = _isKeyOutside ? "give --key a new file, and name another directory" : "name another directory";
            return StoreOptions.Lost(_files.Root, earlier, atPlace is null ? "give --key a new file" : otherPlace);
        }

        if (_rules.IsDevelopment == false && !Path.IsPathFullyQualified(_path))
        {
            return StoreOptions.Relative(_path);
        }

        var needsMemory = (IsRememberedByKey || _rules.HasFirstKey) && !_rules.Create && !Volumes.IsTemporary(_files.Root);
        return StoreOptions.FindMissingVolume(_files.Root)
            ?? (needsMemory && !CanRemember() ? StoreOptions.Unremembered(_files.Root, MemoryFolder) : null);
    }

    private bool CanRemember() => MemoryFolder is { } folder && Volumes.KeepsFiles(folder);

    private string? FindOlderState()
    {
        if (ReplicaDirectory.IsAt(_path))
        {
            // The opening refuses it.
            return null;
        }

        var manifest = StoreManifest.Require(_files);
        if (_place?.FindDisplaced(manifest) is { } displaced)
        {
            return $"'{_files.Root}' has the store {manifest.StoreId}, but {displaced} at this path. Mount the volume, or correct the "
                + $"location, to get those books. If you have put the other store there on purpose, delete '{displaced.Memory}'.";
        }

        var refusal = _memory is null ? null : FindLaterState(manifest, _memory);
        var isAccepted = IsDevelopment || (_rules.AcceptCopy is { } code && code == CopyCode.Of(_files, _memory));
        if (isAccepted && (refusal is not null || CopyCheck.IsCopy(_files)))
        {
            BeginTimeline(manifest);
            return null;
        }

        return refusal is null ? null : $"{refusal} {AcceptAdvice}";
    }

    private string? FindLaterState(StoreManifest manifest, KeyMemory memory)
    {
        var promote = $"run 'synod promote {_files.Option} --after-loss'";
        if (memory.FindReplacement(_files.Root, manifest.StoreId, manifest.PresentOrigin(), promote) is { } replaced)
        {
            return replaced;
        }

        return RollbackCounter.IsSetBack(_files, memory, manifest.StoreId)
            ? $"'{_files.Root}' was set back, or is an older copy: '{memory.Folder}' remembers a later state of this store. "
                + $"If the newest directory still exists, use that one. Otherwise {promote}."
            : null;
    }

    private void BeginTimeline(StoreManifest manifest)
    {
        CopyCheck.RequireOwnVotes(_files, manifest.PlanOrFirst());
        var timeline = new Timeline((uint)RandomNumberGenerator.GetInt32(1, int.MaxValue));
        SqliteStoreDirectory.Promote(_path, timeline);
        _promotion = $"'{_files.Root}' was a copy or an older state of its store, and has begun {timeline}.";
    }

    // A first start cannot have --must-exist.
    private string? FindMemoryWarning()
    {
        if (IsNew || _rules.MustExist || !IsRememberedByKey)
        {
            return null;
        }

        // A store that is lost with the container is one to throw away.
        if (MemoryFolder is { } folder && IsLostWithContainer(folder) && !IsLostWithContainer(_files.Root))
        {
            return $"'{folder}' is on no volume and ends with this container, so a lost store may go unnoticed at a start. "
                + "Mount a volume at a folder above it, such as the user's home, or set --must-exist (MustExist in .NET).";
        }

        if (_isKeyOutside)
        {
            return _memory?.Warning;
        }

        var failure = _place is not null || Volumes.IsTemporary(_files.Root)
            ? _place?.Warning
            : $"The user has no state folder outside '{_files.Root}', so a lost store may go unnoticed at a start.";
        return failure is null
            ? _memory?.Warning
            : $"{failure} Set XDG_STATE_HOME to a writable folder outside the data directory, or set --must-exist (MustExist in .NET).";
    }
}
