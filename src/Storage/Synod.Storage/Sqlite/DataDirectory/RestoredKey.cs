namespace Synod.Storage.Sqlite;

/// <summary>
/// <c>synod.key-source</c>, which names the signing key's file from a restore until the first start. Only that start shows whether the key
/// belongs in the directory. An unused copy there would keep a private key after its owner has deleted it.
/// </summary>
public static class RestoredKey
{
    private const string Name = "synod.key-source";

    /// <summary>The key's file, if a restored directory still waits for its first start and has no key; otherwise null.</summary>
    /// <exception cref="IOException">The note cannot be read.</exception>
    public static string? Find(string directory)
    {
        var note = Path.Combine(directory, Name);
        var isWaiting = File.Exists(note) && !File.Exists(Path.Combine(directory, SigningKeyFile.Name));
        return isWaiting ? InputFile.ReadAllText(note).TrimEnd('\n') : null;
    }

    /// <summary>Notes the key that a restore has named, if it has named one.</summary>
    internal static void Note(StoreFiles files)
    {
        if (files.NamedKey is { } key)
        {
            DurableFile.WriteAllText(Path.Combine(files.Root, Name), key + "\n");
        }
    }

    /// <summary>Copies the noted key into the directory, if the start names no key.</summary>
    /// <exception cref="KeyFileException">The noted file cannot be read.</exception>
    internal static void CopyIfNeeded(StoreFiles files)
    {
        if (files.NamedKey is not null || Find(files.Root) is not { } source)
        {
            return;
        }

        try
        {
            PemCheckpointSigner.Load(source).Dispose();
        }
        catch (KeyFileException error)
        {
            throw new KeyFileException(
                $"The restore has left the signing key in '{source}'. Copy that file to '{files.SigningKey}', or name it with --key. "
                + error.Message,
                error);
        }

        DurableFile.WriteAllText(files.SigningKey, InputFile.ReadAllTextLossy(source), secret: true);
    }

    /// <summary>Deletes the note, once a start has its key.</summary>
    internal static void Forget(StoreFiles files) => File.Delete(Path.Combine(files.Root, Name));
}
