using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>When the last complete backup of a store began, in a row beside that of the first acceptor.</summary>
/// <param name="table">The table with the acceptors' rows.</param>
internal sealed class BackupNoteRow(IStoreTable table) : IBackupNote
{
    private const string PartitionKey = "backup";
    private const string RowKey = "last";
    private const string Began = "Began";
    private const string WarningRowKey = "warning";
    private const string Text = "Text";

    public async ValueTask<Timestamp?> ReadAsync(CancellationToken cancellationToken) =>
        (await table.GetAsync(PartitionKey, RowKey, cancellationToken))?[Began] is long began ? new Timestamp(began) : null;

    // If another backup writes the row meanwhile, its note stays.
    public async ValueTask WriteAsync(Timestamp began, CancellationToken cancellationToken)
    {
        var row = await table.GetAsync(PartitionKey, RowKey, cancellationToken);
        await table.WriteAsync(new TableRow(PartitionKey, RowKey) { [Began] = began.Microseconds }, row?.Version, cancellationToken);
    }

    public async ValueTask<string?> ReadWarningAsync(CancellationToken cancellationToken) =>
        (await table.GetAsync(PartitionKey, WarningRowKey, cancellationToken))?[Text] is string { Length: > 0 } text ? text : null;

    public async ValueTask WriteWarningAsync(string? warning, CancellationToken cancellationToken)
    {
        var row = await table.GetAsync(PartitionKey, WarningRowKey, cancellationToken);
        if (row is not null || warning is not null)
        {
            await table.WriteAsync(new TableRow(PartitionKey, WarningRowKey) { [Text] = warning ?? "" }, row?.Version, cancellationToken);
        }
    }
}
