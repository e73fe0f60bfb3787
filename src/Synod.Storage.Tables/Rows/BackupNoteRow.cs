using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// Records, in one table service, when the store's last complete backup began and the warning that the last backup run left.
/// </summary>
/// <param name="table">The service's <c>SynodStore</c> table.</param>
internal sealed class BackupNoteRow(IStoreTable table) : IBackupNote
{
    private const string PartitionKey = "backup";
    private const string RowKey = "last";
    private const string Began = "Began";
    private const string WarningRowKey = "warning";
    private const string Text = "Text";
    private const string Revision = "Revision";

    public async ValueTask<Timestamp?> ReadAsync(CancellationToken cancellationToken) =>
        (await table.GetAsync(PartitionKey, RowKey, cancellationToken))?[Began] is long began ? new Timestamp(began) : null;

    // The write is conditional and is not retried: if another backup writes the row meanwhile, that backup's time is kept.
    public async ValueTask WriteAsync(Timestamp began, CancellationToken cancellationToken)
    {
        var row = await table.GetAsync(PartitionKey, RowKey, cancellationToken);
        await table.WriteAsync(new TableRow(PartitionKey, RowKey) { [Began] = began.Microseconds }, row?.Version, cancellationToken);
    }

    public async ValueTask<string?> ReadWarningAsync(CancellationToken cancellationToken) =>
        (await ReadRevisionAsync(cancellationToken)).Warning;

    public async ValueTask WriteWarningAsync(string? warning, CancellationToken cancellationToken)
    {
        var row = await table.GetAsync(PartitionKey, WarningRowKey, cancellationToken);
        if (row is not null || warning is not null)
        {
            await table.WriteAsync(new TableRow(PartitionKey, WarningRowKey) { [Text] = warning ?? "" }, row?.Version, cancellationToken);
        }
    }

    /// <summary>
    /// Reads the last backup's warning and its revision number. When several table services have a warning, the one with the highest
    /// revision is the newest.
    /// </summary>
    public async Task<(long Number, string? Warning)> ReadRevisionAsync(CancellationToken cancellationToken)
    {
        var row = await table.GetAsync(PartitionKey, WarningRowKey, cancellationToken);
        return (row?[Revision] as long? ?? 0, row?[Text] is string { Length: > 0 } text ? text : null);
    }

    public ValueTask WriteRevisionAsync(long number, string? warning, CancellationToken cancellationToken) =>
        table.PutAsync(new TableRow(PartitionKey, WarningRowKey) { [Text] = warning ?? "", [Revision] = number }, cancellationToken);

    /// <summary>Copies the time and the warning of the store's last backup into this table service, which does not have them yet.</summary>
    public async Task CopyFromAsync(IBackupNote source, CancellationToken cancellationToken)
    {
        if (await source.ReadAsync(cancellationToken) is { } began)
        {
            await WriteAsync(began, cancellationToken);
        }

        if (await source.ReadWarningAsync(cancellationToken) is { } warning)
        {
            await table.WriteAsync(new TableRow(PartitionKey, WarningRowKey) { [Text] = warning }, version: null, cancellationToken);
        }
    }
}
