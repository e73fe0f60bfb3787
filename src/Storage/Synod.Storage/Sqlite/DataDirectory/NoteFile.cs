namespace Synod.Storage.Sqlite;

/// <summary>Writes the small text files that a running service keeps beside its votes.</summary>
internal static class NoteFile
{
    /// <summary>Durably replaces a file. It works on the pool, since the caller may be the thread that polls the sockets.</summary>
    /// <param name="path">The file.</param>
    /// <param name="text">Its new content.</param>
    /// <param name="makesFolder">True to create its folder if that is missing.</param>
    /// <exception cref="StoreException">The disk fails.</exception>
    public static async ValueTask WriteAsync(string path, string text, bool makesFolder = false)
    {
        try
        {
            await Task.Run(() =>
            {
                if (makesFolder)
                {
                    DurableFile.CreateDirectory(Path.GetDirectoryName(path)!);
                }

                DurableFile.WriteAllText(path, text);
            });
        }
        catch (Exception error) when (IsOfTheDisk(error))
        {
            throw new StoreException($"'{path}' cannot be written: {error.Message}", error);
        }
    }

    /// <summary>Durably deletes a file, if it exists. It works on the pool too.</summary>
    /// <exception cref="StoreException">The disk fails.</exception>
    public static async ValueTask DeleteAsync(string path)
    {
        try
        {
            await Task.Run(() =>
            {
                File.Delete(path);
                DurableFile.SyncDirectory(Path.GetDirectoryName(path)!);
            });
        }
        catch (Exception error) when (IsOfTheDisk(error))
        {
            throw new StoreException($"'{path}' cannot be deleted: {error.Message}", error);
        }
    }

    /// <summary>True for a failure of the disk. .NET reports a file at the process's size limit as an argument out of range.</summary>
    public static bool IsOfTheDisk(Exception error) => error is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException;
}
