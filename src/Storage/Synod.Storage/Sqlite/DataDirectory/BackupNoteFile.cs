using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>
/// <c>synod.backup</c> in a data directory: when its last complete backup began. <c>synod.backup-warning</c> has the warning, if any.
/// </summary>
/// <param name="directory">The data directory.</param>
public sealed class BackupNoteFile(string directory) : IBackupNote
{
    private readonly StoreFiles _files = StoreFiles.In(directory);

    /// <inheritdoc/>
    public ValueTask<Timestamp?> ReadAsync(CancellationToken cancellationToken) => Read(_files.LastBackup) is not { } text ? default
        : Timestamp.TryParse(text, out var began) ? new(began)
        : throw new StoreException($"'{_files.LastBackup}' has no time. The next backup will rewrite it.");

    /// <inheritdoc/>
    public ValueTask WriteAsync(Timestamp began, CancellationToken cancellationToken) => Write(_files.LastBackup, began.ToString());

    /// <inheritdoc/>
    public ValueTask<string?> ReadWarningAsync(CancellationToken cancellationToken) => new(Read(_files.BackupWarning));

    /// <inheritdoc/>
    public ValueTask WriteWarningAsync(string? warning, CancellationToken cancellationToken) => Write(_files.BackupWarning, warning);

    private static string? Read(string path)
    {
        try
        {
            return File.Exists(path) ? InputFile.ReadAllText(path).Trim() : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"'{path}' cannot be read: {error.Message}", error);
        }
    }

    private static ValueTask Write(string path, string? text)
    {
        try
        {
            if (text is not null)
            {
                DurableFile.WriteAllText(path, text + "\n");
            }
            else if (File.Exists(path))
            {
                File.Delete(path);
            }

            return default;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"'{path}' cannot be written: {error.Message}", error);
        }
    }
}
