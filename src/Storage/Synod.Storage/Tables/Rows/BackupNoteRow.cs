using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// Records, in one table service, when the store's last complete backup began, the warning that the last backup run left, the address of
/// the application's grain storage, and the notes of a restore.
/// </summary>
/// <param name="table">The service's <c>SynodStore</c> table.</param>
internal sealed class BackupNoteRow(IStoreTable table) : IBackupNote
{
    public const string GrainsRowKey = "grains";

    private const string PartitionKey = "backup";
    private const string RowKey = "last";
    private const string Began = "Began";
    private const string WarningRowKey = "warning";
    private const string Text = "Text";
    private const string Revision = "Revision";

    public static string RowKeyOf(RestoreNote note) => note switch
    {
        RestoreNote.PausedReminders => "reminders",
        RestoreNote.ReplacedStore => "replaced",
        _ => throw new ArgumentOutOfRangeException(nameof(note)),
    };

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
        (await ReadTextAsync(GrainsRowKey, cancellationToken)).Text;

    public ValueTask WriteGrainStorageAsync(string? address, CancellationToken cancellationToken) =>
        WriteTextAsync(GrainsRowKey, 1, address, cancellationToken);

    public async ValueTask<string?> ReadRestoreNoteAsync(RestoreNote note, CancellationToken cancellationToken) =>
        (await ReadTextAsync(RowKeyOf(note), cancellationToken)).Text;

    public ValueTask WriteRestoreNoteAsync(RestoreNote note, string? text, CancellationToken cancellationToken) =>
        WriteTextAsync(RowKeyOf(note), 1, text, cancellationToken);

    /// <summary>Reads the text of a row, and a revision number like that of a warning. It is 0 without a row.</summary>
    public async Task<(long Number, string? Text)> ReadTextAsync(string rowKey, CancellationToken cancellationToken)
    {
        var row = await table.GetAsync(PartitionKey, rowKey, cancellationToken);
        return (row?[Revision] as long? ?? 0, row?[Text] is string { Length: > 0 } text ? text : null);
    }

    public ValueTask WriteTextAsync(string rowKey, long number, string? text, CancellationToken cancellationToken) =>
        table.PutAsync(new TableRow(PartitionKey, rowKey) { [Text] = text ?? "", [Revision] = number }, cancellationToken);

    /// <summary>Copies a store's note into this table service, which does not have it yet.</summary>
    public async Task CopyFromAsync(IBackupNote source, CancellationToken cancellationToken)
    {
        if (await source.ReadGrainStorageAsync(cancellationToken) is { } address)
        {
            await WriteGrainStorageAsync(address, cancellationToken);
        }

        foreach (var note in Enum.GetValues<RestoreNote>())
        {
            if (await source.ReadRestoreNoteAsync(note, cancellationToken) is { } text)
            {
                await WriteRestoreNoteAsync(note, text, cancellationToken);
            }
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
