namespace Synod.Storage.Sqlite;

/// <summary>Notices a <c>signing.key</c> in a data directory whose process names another file.</summary>
internal static class UnusedKey
{
    /// <summary>Names the directory's key if the named one is missing; otherwise null.</summary>
    public static string? FindRefusal(StoreFiles files) => File.Exists(OwnOf(files)) && SigningKeyFile.IsMissing(files.SigningKey)
        ? $"The signing key '{files.SigningKey}' is missing, but the data directory has one. "
            + $"Move '{OwnOf(files)}' there, or start without --key."
        : null;

    /// <summary>A warning if the directory has a key beside the named one; otherwise null.</summary>
    public static string? FindWarning(StoreFiles files) => File.Exists(OwnOf(files)) && !MayBeOneFile(OwnOf(files), files.SigningKey)
        ? $"'{OwnOf(files)}' is not used, because the signing key is '{files.SigningKey}'. "
            + "It may have private keys that you have deleted there. Delete it."
        : null;

    private static string OwnOf(StoreFiles files) => Path.Combine(files.Root, SigningKeyFile.Name);

    // Links and mounts give one file several paths, and the warning must never advise deleting the key in use.
    private static bool MayBeOneFile(string one, string other)
    {
        try
        {
            using var first = File.OpenHandle(one, share: FileShare.ReadWrite | FileShare.Delete);
            using var second = File.OpenHandle(other, share: FileShare.ReadWrite | FileShare.Delete);
            return File.GetLastWriteTimeUtc(first) == File.GetLastWriteTimeUtc(second);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // This process has read the key in use, so a file that it cannot read is another one.
            return false;
        }
    }
}
