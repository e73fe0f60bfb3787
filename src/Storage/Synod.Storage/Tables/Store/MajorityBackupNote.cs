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
        (await ReadTextAsync(BackupNoteRow.GrainsRowKey, cancellationToken)).Text;

    public ValueTask WriteGrainStorageAsync(string? address, CancellationToken cancellationToken) =>
        WriteTextAsync(BackupNoteRow.GrainsRowKey, address, cancellationToken);

    public async ValueTask<string?> ReadRestoreNoteAsync(RestoreNote note, CancellationToken cancellationToken) =>
        (await ReadTextAsync(BackupNoteRow.RowKeyOf(note), cancellationToken)).Text;

    public ValueTask WriteRestoreNoteAsync(RestoreNote note, string? text, CancellationToken cancellationToken) =>
        WriteTextAsync(BackupNoteRow.RowKeyOf(note), text, cancellationToken);

    private async ValueTask WriteTextAsync(string rowKey, string? text, CancellationToken cancellationToken)
    {
        var (number, _) = await ReadTextAsync(rowKey, cancellationToken);
        await accounts.WriteAsync((tables, token) => tables.BackupNote.WriteTextAsync(rowKey, number + 1, text, token), cancellationToken);
    }

    private async Task<(long Number, string? Text)> ReadTextAsync(string rowKey, CancellationToken cancellationToken) =>
        (await accounts.AskAsync((tables, token) => tables.BackupNote.ReadTextAsync(rowKey, token), cancellationToken))
        .MaxBy(revision => revision.Number);

    private async Task<(long Number, string? Warning)> ReadRevisionAsync(CancellationToken cancellationToken) =>
        (await accounts.AskAsync((tables, token) => tables.BackupNote.ReadRevisionAsync(token), cancellationToken))
        .MaxBy(revision => revision.Number);
}
