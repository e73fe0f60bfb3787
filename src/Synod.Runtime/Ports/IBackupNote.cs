namespace Synod.Runtime;

/// <summary>A store's note of its last complete backup. <c>synod backup</c> writes it, and the service shows it in its status.</summary>
public interface IBackupNote
{
    /// <summary>When the last complete backup began; null if none is noted.</summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    ValueTask<Timestamp?> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Notes a complete backup, which has everything that was acknowledged before it began.</summary>
    /// <exception cref="StoreException">It may or may not have been noted.</exception>
    ValueTask WriteAsync(Timestamp began, CancellationToken cancellationToken);

    /// <summary>The unfinished work of the last run that saved the ledgers; null for none.</summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    ValueTask<string?> ReadWarningAsync(CancellationToken cancellationToken) => default;

    /// <summary>Replaces that warning.</summary>
    /// <exception cref="StoreException">It may or may not have been replaced.</exception>
    ValueTask WriteWarningAsync(string? warning, CancellationToken cancellationToken) => default;
}
