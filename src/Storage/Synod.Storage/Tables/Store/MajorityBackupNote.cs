using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// The record of the last backup, in a store without a primary account. A write goes to every table service. A read asks a majority of them
/// and takes the newest record.
/// </summary>
internal sealed class MajorityBackupNote(StoreAccounts accounts) : IBackupNote
{
    public async ValueTask<Timestamp?> ReadAsync(CancellationToken cancellationToken) =>
        (await accounts.AskAsync((tables, token) => tables.BackupNote.ReadAsync(token).AsTask(), cancellationToken))
        .MaxBy(began => began?.Microseconds);

    public ValueTask WriteAsync(Timestamp began, CancellationToken cancellationToken) =>
        accounts.WriteAsync((tables, token) => tables.BackupNote.WriteAsync(began, token), cancellationToken);

    public async ValueTask<string?> ReadWarningAsync(CancellationToken cancellationToken) =>
        (await ReadRevisionAsync(cancellationToken)).Warning;

    public async ValueTask WriteWarningAsync(string? warning, CancellationToken cancellationToken)
    {
        var (number, _) = await ReadRevisionAsync(cancellationToken);
        await accounts.WriteAsync((tables, token) => tables.BackupNote.WriteRevisionAsync(number + 1, warning, token), cancellationToken);
    }

    public async ValueTask<string?> ReadGrainStorageAsync(CancellationToken cancellationToken) =>
        (await ReadGrainRevisionAsync(cancellationToken)).Address;

    public async ValueTask WriteGrainStorageAsync(string? address, CancellationToken cancellationToken)
    {
        var (number, _) = await ReadGrainRevisionAsync(cancellationToken);
        await accounts.WriteAsync(
            (tables, token) => tables.BackupNote.WriteGrainRevisionAsync(number + 1, address, token), cancellationToken);
    }

    private async Task<(long Number, string? Address)> ReadGrainRevisionAsync(CancellationToken cancellationToken) =>
        (await accounts.AskAsync((tables, token) => tables.BackupNote.ReadGrainRevisionAsync(token), cancellationToken))
        .MaxBy(revision => revision.Number);

    private async Task<(long Number, string? Warning)> ReadRevisionAsync(CancellationToken cancellationToken) =>
        (await accounts.AskAsync((tables, token) => tables.BackupNote.ReadRevisionAsync(token), cancellationToken))
        .MaxBy(revision => revision.Number);
}
