using System.Security.Cryptography;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Creates a data directory. <c>synod.json</c> is written first and claims the directory, with <c>complete</c> false. That becomes true
/// when all other files exist. A creation interrupted by a crash is finished at the next opening.
/// </summary>
internal static class StoreCreation
{
    private const int StoreIdBytes = 16;

    /// <summary>Makes the directory if it is missing, and hides it from other users. It refuses one that has another use.</summary>
    /// <exception cref="StoreDirectoryException">It is a file, has other files, is write-protected, or is on a share.</exception>
    /// <exception cref="IOException">It cannot be made or read.</exception>
    public static void PrepareDirectory(StoreFiles files)
    {
        StoreDirectoryException.ThrowIf(File.Exists(files.Root) ? $"'{files.Root}' is a file; a store needs a directory." : null);
        DurableFile.CreateDirectory(files.Root, secret: true);
        StoreDirectoryException.ThrowIf(WriteProtection.Describe(files.Root) ?? NetworkShare.FindRefusal(files.Root));

        // Another process may have begun the store meanwhile. It writes the manifest before any file that seems foreign.
        if (!File.Exists(files.Manifest) && files.FindForeign() is { } foreign && !File.Exists(files.Manifest))
        {
            throw NotEmpty(files, foreign);
        }

        FileOwner.HideFromOthers(files.Root);
    }

    /// <summary>Claims the directory for a new store.</summary>
    public static StoreManifest Begin(
        StoreFiles files, int? acceptors, string? origin, int format, TimeProvider clock, bool isRestore = false)
    {
        if (files.FindForeign() is { } foreign)
        {
            throw NotEmpty(files, foreign);
        }

        var id = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(StoreIdBytes));
        var manifest = new StoreManifest
        {
            Format = format,
            StoreId = id,
            Acceptors = acceptors ?? StoreOptions.DefaultAcceptors,
            Origin = origin ?? StoreOptions.DefaultOrigin(id),
            CreatedAt = clock.GetUtcNow(),
            Complete = false,
            Restoring = isRestore,
        };
        manifest.Write(files.Manifest);

        // The default directory is in the application's project, and has the signing key.
        if (!File.Exists(files.GitIgnore))
        {
            DurableFile.WriteAllText(files.GitIgnore, "*\n");
        }

        if (!isRestore)
        {
            CreatorFile.Write(files);
        }

        return manifest;
    }

    /// <summary>Makes the files that a claimed directory lacks.</summary>
    /// <exception cref="StoreDirectoryException">The directory already has votes, so it is not an interrupted creation.</exception>
    public static StoreManifest Finish(StoreFiles files, StoreManifest manifest)
    {
        for (var number = 1; number <= manifest.Acceptors; number++)
        {
            var acceptor = new AcceptorIdentity(manifest.StoreId, number, manifest.Acceptors);
            var path = files.Acceptor(number);
            if (File.Exists(path))
            {
                RequireNoVotes(files, path, acceptor);
            }
            else
            {
                SqliteSlotStore.Create(path, acceptor);
            }
        }

        using var signer = SigningKeyFile.Open(files.SigningKey, storeIsNew: true);
        var complete = manifest with { SigningKey = signer.PublicKeyHash(), Complete = true };
        complete.Write(files.Manifest);
        return complete;
    }

    /// <summary>Makes an empty store that is marked as <see cref="StoreManifest.Restoring"/>, and gives it a signing key.</summary>
    /// <param name="signingKey">The original's key, which is copied unless it is the named key of the files; null for a new key.</param>
    /// <exception cref="StoreDirectoryException">The directory or the key cannot be used.</exception>
    public static StoreManifest BeginRestore(
        StoreFiles files, int acceptors, string? origin, int format, string? signingKey, TimeProvider clock)
    {
        try
        {
            if (signingKey is not null)
            {
                PemCheckpointSigner.Load(signingKey).Dispose();
            }

            PrepareDirectory(files);
            using var held = DirectoryLock.Take(files.Lock);
            var isTaken = StoreManifest.ReadNode(files.Manifest) is not null || StoreManifest.Read(files.Manifest) is not null;
            StoreDirectoryException.ThrowIf(isTaken ? $"There is a store in '{files.Root}' already." : null);
            var manifest = Begin(files, acceptors, origin, format, clock, isRestore: true);
            if (signingKey is not null && files.NamedKey is null)
            {
                DurableFile.WriteAllText(files.SigningKey, InputFile.ReadAllTextLossy(signingKey), secret: true);
            }

            return Finish(files, manifest);
        }
        catch (Exception error) when (error is KeyFileException or StoreException or IOException or UnauthorizedAccessException)
        {
            throw new StoreDirectoryException(error.Message, error);
        }
    }

    private static StoreDirectoryException NotEmpty(StoreFiles files, string foreign) => new(
        $"The directory '{files.Root}' has no synod.json and is not empty: there is '{Path.GetFileName(foreign)}'. "
        + "Name an empty directory for a new store; if this was a store, restore its synod.json.");

    private static void RequireNoVotes(StoreFiles files, string path, AcceptorIdentity acceptor)
    {
        var store = SqliteSlotStore.Open(path, acceptor);
        try
        {
            if (store.HasSlots())
            {
                throw new StoreDirectoryException(
                    $"'{files.Manifest}' says that the store's creation never finished, but '{path}' has votes: "
                    + "they are not of the same store. Restore both from the same backup.");
            }
        }
        finally
        {
            store.Close();
        }
    }
}
