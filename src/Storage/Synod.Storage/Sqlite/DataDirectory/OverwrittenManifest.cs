namespace Synod.Storage.Sqlite;

/// <summary>Notices that the <c>synod.json</c> of another store was copied over a directory's own, as a deployment can do.</summary>
internal static class OverwrittenManifest
{
    private static readonly SqliteFileOptions Glance =
        new(SyncsEveryCommit: false, WriterCacheKib: 64, ReaderCacheKib: 64, AdviceOnDamage: "", ReadsOnly: true);

    /// <summary>Explains a failed opening. It returns if the failure has another cause.</summary>
    /// <exception cref="StoreDirectoryException">All votes and the index belong to one store, and the manifest to another.</exception>
    public static void ThrowIfCause(StoreFiles files, StoreManifest manifest)
    {
        var acceptor = new FileIdentity(manifest.StoreId, FileIdentity.AcceptorRole, 1, manifest.Acceptors);
        var owners = Directory.GetFiles(files.Root, "acceptor-*.db").Select(path => OwnerOf(path, acceptor)).Distinct().ToArray();
        if (owners is not [({ Length: 32 } store, var acceptors)] || store == manifest.StoreId
            || (File.Exists(files.Index) && OwnerOf(files.Index, FileIdentity.Index(manifest.StoreId)).StoreId != store))
        {
            return;
        }

        throw new StoreDirectoryException(
            $"'{files.Manifest}' was overwritten: it describes the store {manifest.StoreId}, but the votes beside it belong to the store "
            + $"{store}. A deployment may have copied a developer's file here. Do not delete the directory: put its own synod.json back, "
            + "or repair the file as 'synod.json was overwritten' in docs/operate/runbooks.md says. This store has "
            + $"storeId {store}, acceptors {acceptors}, signingKey {HashOfKey(files)}, and by default the origin "
            + $"{StoreOptions.DefaultOrigin(store)}. If you chose an origin or restored the store, take the origin from a receipt.");
    }

    // Nulls for the expected file, and for one that cannot be read.
    private static (string? StoreId, string? Acceptors) OwnerOf(string path, FileIdentity expected)
    {
        try
        {
            DatabaseFile.Open(path, expected, Glance).Close();
            return default;
        }
        catch (StoreException error)
        {
            return (error as WrongFileException)?.Mismatch.Owner ?? default;
        }
    }

    private static string HashOfKey(StoreFiles files)
    {
        try
        {
            using var signer = PemCheckpointSigner.Load(files.SigningKey);
            return signer.PublicKeyHash();
        }
        catch (KeyFileException)
        {
            return "(unknown without the key's file)";
        }
    }
}
