using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// Records, in one table service, when the store's last complete backup began, the warning that the last backup run left, and the address
/// of the application's grain storage.
/// </summary>
/// <param name="table">The service's <c>SynodStore</c> table.</param>
internal sealed class BackupNoteRow(IStoreTable table) : IBackupNote
{
    private const string PartitionKey = "backup";
    private const string RowKey = "last";
    private const string Began = "Began";
    private const string WarningRowKey = "warning";
    private const string GrainsRowKey = "grains";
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

    public async ValueTask<string?> ReadGrainStorageAsync(CancellationToken cancellationToken) =>
        (await ReadGrainRevisionAsync(cancellationToken)).Address;

    public ValueTask WriteGrainStorageAsync(string? address, CancellationToken cancellationToken) =>
        WriteGrainRevisionAsync(1, address, cancellationToken);

    /// <summary>Reads the grain storage's address, and a revision number like that of a warning. It is 0 without a row.</summary>
    public async Task<(long Number, string? Address)> ReadGrainRevisionAsync(CancellationToken cancellationToken)
    {
        var row = await table.GetAsync(PartitionKey, GrainsRowKey, cancellationToken);
        return (row?[Revision] as long? ?? 0, row?[Text] is string { Length: > 0 } text ? text : null);
    }

    public ValueTask WriteGrainRevisionAsync(long number, string? address, CancellationToken cancellationToken) =>
        table.PutAsync(new TableRow(PartitionKey, GrainsRowKey) { [Text] = address ?? "", [Revision] = number }, cancellationToken);

    /// <summary>Copies a store's note into this table service, which does not have it yet.</summary>
    public async Task CopyFromAsync(IBackupNote source, CancellationToken cancellationToken)
    {
        if (await source.ReadGrainStorageAsync(cancellationToken) is { } address)
        {
            await WriteGrainStorageAsync(address, cancellationToken);
        }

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
