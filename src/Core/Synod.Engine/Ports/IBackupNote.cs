namespace Synod.Engine.Ports;

/// <summary>A store's record of its last complete backup. <c>synod backup</c> writes it, and the service shows it in its status.</summary>
public interface IBackupNote
{
    /// <summary>When the last complete backup began; null if none is noted.</summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    ValueTask<Timestamp?> ReadAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Records that a backup has completed. The backup contains everything that was acknowledged before <paramref name="began"/>.
    /// </summary>
    /// <exception cref="StoreException">It may or may not have been noted.</exception>
    ValueTask WriteAsync(Timestamp began, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the warning about work that a backup run left unfinished; null if there is none. It comes from the last run that saved the
    /// ledgers.
    /// </summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    ValueTask<string?> ReadWarningAsync(CancellationToken cancellationToken) => default;

    /// <summary>Replaces the warning about a backup run's unfinished work; null clears it.</summary>
    /// <exception cref="StoreException">It may or may not have been replaced.</exception>
    ValueTask WriteWarningAsync(string? warning, CancellationToken cancellationToken) => default;

    /// <summary>Reads the address of the application's grain storage, which a backup must save too; null if there is none.</summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    ValueTask<string?> ReadGrainStorageAsync(CancellationToken cancellationToken) => default;

    /// <summary>Replaces the address of the application's grain storage; null clears it. It must have no secret.</summary>
    /// <exception cref="StoreException">It may or may not have been replaced.</exception>
    ValueTask WriteGrainStorageAsync(string? address, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Only a store on tables or PostgreSQL has a grain storage.");

    /// <summary>Reads a note that the store's restore has left; null if there is none.</summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    ValueTask<string?> ReadRestoreNoteAsync(RestoreNote note, CancellationToken cancellationToken) => default;

    /// <summary>Replaces a note of the store's restore; null clears it.</summary>
    /// <exception cref="StoreException">It may or may not have been replaced.</exception>
    ValueTask WriteRestoreNoteAsync(RestoreNote note, string? text, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Only a store on tables or PostgreSQL has notes of its restore.");
}

/// <summary>The notes that a restore leaves for the processes of the new store.</summary>
public enum RestoreNote
{
    /// <summary>Any text means that the store is a test copy, whose silos fire no reminders.</summary>
    PausedReminders,

    /// <summary>The id of the store that this one has replaced, until its index in blobs is deleted.</summary>
    ReplacedStore,
}
