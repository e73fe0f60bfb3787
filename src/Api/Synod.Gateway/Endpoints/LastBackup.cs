using System.ComponentModel;

namespace Synod.Gateway;

/// <summary>Lets the status show the last backup. A host whose store has such a note adds this to its services.</summary>
/// <param name="note">Returns the store's note; null while the store is not open.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LastBackup(Func<IBackupNote?> note)
{
    /// <summary>How the warning begins.</summary>
    internal const string NotKnown = "The time of the last backup is not known: ";

    /// <summary>When the last backup began, or a warning if that cannot be read; neither if there was none.</summary>
    internal async Task<(Timestamp? Began, string? Warning)> ReadAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            var reading = note()?.ReadAsync(cancellationToken) ?? default;
            return (await reading.AsTask().WaitAsync(Timeouts.BackupNote, time, cancellationToken), null);
        }
        catch (Exception e) when (e is StoreException or TimeoutException)
        {
            return (null, NotKnown + e.Message);
        }
    }
}
