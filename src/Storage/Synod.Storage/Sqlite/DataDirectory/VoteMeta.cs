namespace Synod.Storage.Sqlite;

/// <summary>
/// Uses the table <c>meta</c> of an acceptor's file through a connection of its own. Failures are not reported: opening the acceptor
/// reports a damaged file, and a full disk must not stop a start.
/// </summary>
internal static class VoteMeta
{
    /// <summary>Reads a value; the default if the file cannot be read.</summary>
    public static T? Read<T>(string path, Func<SqliteSession, T> read) =>
        Use(path, SqliteSlotStore.Options with { ReadsOnly = true }, file => file.Read(read));

    /// <summary>Durably changes a row; false if that has failed.</summary>
    /// <param name="write">Returns the number of changed rows.</param>
    public static bool TryWrite(string path, Func<SqliteSession, int> write) =>
        Use(path, SqliteSlotStore.Options, file => file.Write(write)) > 0;

    private static T? Use<T>(string path, SqliteFileOptions options, Func<SqliteFile, T> use)
    {
        var file = new SqliteFile(path, options);
        try
        {
            return use(file);
        }
        catch (StoreException)
        {
            return default;
        }
        finally
        {
            file.Close();
        }
    }
}
