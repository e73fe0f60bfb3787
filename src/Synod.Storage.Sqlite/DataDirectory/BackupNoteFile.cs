using Synod.Hosting;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary><c>synod.backup</c> in a data directory: when its last complete backup began.</summary>
/// <param name="directory">The data directory.</param>
public sealed class BackupNoteFile(string directory) : IBackupNote
{
    private readonly string _path = StoreFiles.In(directory).LastBackup;

    /// <inheritdoc/>
    public ValueTask<Timestamp?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return !File.Exists(_path) ? default
                : Timestamp.TryParse(InputFile.ReadAllText(_path).Trim(), out var began) ? new(began)
                : throw new StoreException($"'{_path}' has no time. The next backup writes it anew.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"'{_path}' cannot be read: {error.Message}", error);
        }
    }

    /// <inheritdoc/>
    public ValueTask WriteAsync(Timestamp began, CancellationToken cancellationToken)
    {
        try
        {
            DurableFile.WriteAllText(_path, began + "\n");
            return default;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"'{_path}' cannot be written: {error.Message}", error);
        }
    }
}
