using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>Opens a complete data directory. If a file is refused, the files opened before it are closed.</summary>
internal sealed class DirectoryOpening(StoreFiles files, StoreManifest manifest)
{
    private readonly List<string> _warnings = [];

    // Whether any acceptor ever promised or voted. A majority of them is asked, so that no chosen block is missed.
    private bool _hasHistory;

    /// <summary>True if the caller signs blocks, which a copy of a directory must not do before its promotion.</summary>
    public bool RefusesCopy { get; init; }

    /// <summary>
    /// Opens the directory's files for writing. If the store's format is older than <see cref="StoreFormats.OldestWritten"/>, it is raised
    /// to that. The caller must hold the directory's lock.
    /// </summary>
    /// <exception cref="StoreDirectoryException">A required file is missing, or a file belongs to another store.</exception>
    /// <exception cref="StoreException">A file cannot be opened.</exception>
    public SqliteStoreDirectory Open()
    {
        var acceptors = new DirectoryAcceptors(files, manifest, readsOnly: false);
        PemCheckpointSigner? signer = null;
        try
        {
            CopyCheck.RequireOwnVotes(files, acceptors.Plan);
            OpenAcceptors(acceptors);
            if (RefusesCopy && CopyCheck.IsCopy(files))
            {
                throw new StoreDirectoryException(CopyCheck.Explain(files)) { IsCopy = true };
            }

            CopyCheck.Record(files, files.OwnVotes);
            _warnings.AddRange(new[] { NetworkShare.Warning(files.Root) }.OfType<string>());
            signer = OpenSigner();
            if (manifest.Format < StoreFormats.OldestWritten)
            {
                ManifestFormat.RaiseUnderLock(files, StoreFormats.OldestWritten);
            }

            var index = SqliteShardIndex.Open(files.Index, manifest.StoreId);
            return new SqliteStoreDirectory(files, manifest, acceptors, index, signer, _warnings);
        }
        catch
        {
            signer?.Dispose();
            acceptors.Close();
            throw;
        }
    }

    private void OpenAcceptors(DirectoryAcceptors acceptors)
    {
        foreach (var place in acceptors.Plan.All)
        {
            StoreFiles.HideAcceptor(files.Acceptor(place));
        }

        _hasHistory = acceptors.OpenBase();
        var count = acceptors.Base.Count;
        var lost = acceptors.Base.Select(acceptor => acceptor.Lost).OfType<string>().ToArray();
        var majority = (count / 2) + 1;
        StoreDirectoryException.ThrowIf(count - lost.Length >= majority ? null
            : $"The store in '{files.Root}' has {StoreOptions.Count(count)} and needs {majority} to work. {string.Join(' ', lost)}");
        if (!files.IsServed())
        {
            acceptors.Base.ToList().ForEach(acceptor => acceptor.Store?.IndexShortRecords());
        }
    }

    private PemCheckpointSigner OpenSigner()
    {
        RestoredKey.CopyIfNeeded(files);
        StoreDirectoryException.ThrowIf(_hasHistory ? UnusedKey.FindRefusal(files) : null);
        var signer = SigningKeyFile.Open(files.SigningKey, storeIsNew: !_hasHistory);
        try
        {
            Recognise(signer);

            // A repair is not the first start, which decides where the key belongs.
            if (RefusesCopy)
            {
                RestoredKey.Forget(files);
            }
        }
        catch
        {
            signer.Dispose();
            throw;
        }

        _warnings.AddRange(new[] { SigningKeyFile.Warning(files.SigningKey), UnusedKey.FindWarning(files) }.OfType<string>());
        return signer;
    }

    private void Recognise(PemCheckpointSigner signer)
    {
        var hash = signer.PublicKeyHash();
        if (hash == manifest.SigningKey || (_hasHistory && signer.Knows(manifest.SigningKey)))
        {
            return;
        }

        if (_hasHistory)
        {
            throw new StoreDirectoryException(
                $"The signing key '{files.SigningKey}' is not this store's: SHA-256 of its public half is {hash}, "
                + $"and the store's is {manifest.SigningKey}. Restore the store's key from a backup.");
        }

        // Nothing was signed yet, so that any key will do.
        (manifest with { SigningKey = hash }).Write(files.Manifest);
    }
}
