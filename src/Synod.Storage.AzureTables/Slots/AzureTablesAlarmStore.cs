using System.Globalization;
using Azure;
using Azure.Data.Tables;
using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Storage.AzureTables;

/// <summary>
/// The alarms of one acceptor in an Azure table, with a partition each for alarms, heads and notes (docs/reference/formats.md, "Alarms").
/// </summary>
/// <remarks>The first write creates the table. If all acceptors lose theirs, the note of the sweep is gone, so a sweep follows.</remarks>
/// <param name="table">The table; acceptors may share one.</param>
/// <param name="serviceId">The store's service id.</param>
/// <param name="acceptor">The acceptor's number, from 1.</param>
internal sealed class AzureTablesAlarmStore(StoreTable table, string serviceId, int acceptor) : IAlarmStore
{
    /// <summary>The name of the table.</summary>
    public const string TableName = "SynodAlarms";

    private readonly string _alarms = string.Create(CultureInfo.InvariantCulture, $"{serviceId}_alarm_{acceptor}");
    private readonly string _heads = string.Create(CultureInfo.InvariantCulture, $"{serviceId}_head_{acceptor}");
    private readonly string _notes = string.Create(CultureInfo.InvariantCulture, $"{serviceId}_note_{acceptor}");

    public ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken) =>
        PutAsync(new TableEntity(_alarms, KeyOf(alarm)) { ["Due"] = alarm.Due.Microseconds }, cancellationToken);

    public ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken) =>
        WriteAsync(() => table.DeleteAsync(new TableEntity(_alarms, KeyOf(alarm)), cancellationToken), cancellationToken);

    // The backquote follows the underscore, and neither is in a name.
    public ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) => ReadAsync(
        TableClient.CreateQueryFilter($"PartitionKey eq {_alarms} and RowKey gt {ledger.Value + "_"} and RowKey lt {ledger.Value + "`"}"),
        int.MaxValue, AlarmIn, cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken) => ReadAsync(
        TableClient.CreateQueryFilter($"PartitionKey eq {_alarms} and Due le {until.Microseconds}"), int.MaxValue, AlarmIn,
        cancellationToken);

    public ValueTask RaiseHeadAsync(SleepingHead head, CancellationToken cancellationToken) => WriteAsync(
        async () =>
        {
            var row = new TableEntity(_heads, head.Ledger.Value)
            {
                ["Height"] = checked((long)head.Height),
                ["Time"] = head.Time.Microseconds,
            };
            while (await table.GetAsync(row.PartitionKey, row.RowKey, cancellationToken) is var found
                && !(found?.GetInt64("Height") >= (long)head.Height)
                && await table.WriteAsync(row, found?.ETag.ToString(), cancellationToken) is null)
            {
                // Another leader has written first.
            }
        },
        cancellationToken);

    public async ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        await ReadAsync(FilterOf(_heads, ledger.Value), 1, HeadIn, cancellationToken) is [var head] ? head : null;

    public ValueTask<IReadOnlyList<SleepingHead>> ReadHeadsAsync(LedgerName? after, int limit, CancellationToken cancellationToken) =>
        ReadAsync(
            TableClient.CreateQueryFilter($"PartitionKey eq {_heads} and RowKey gt {after?.Value ?? "-"}"), limit, HeadIn,
            cancellationToken);

    public ValueTask DeleteHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        WriteAsync(() => table.DeleteAsync(new TableEntity(_heads, ledger.Value), cancellationToken), cancellationToken);

    public async ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) => await ReadAsync(
        FilterOf(_notes, name), 1, row => new StoreNote(name, NumberIn(row, "Revision"), row.GetString("Text") ?? ""),
        cancellationToken) is [var note] ? note : null;

    public ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken) =>
        PutAsync(new TableEntity(_notes, note.Name) { ["Revision"] = note.Revision, ["Text"] = note.Text }, cancellationToken);

    private static string FilterOf(string partition, string row) =>
        TableClient.CreateQueryFilter($"PartitionKey eq {partition} and RowKey eq {row}");

    private static string KeyOf(Alarm alarm) => string.Create(
        CultureInfo.InvariantCulture, $"{alarm.Ledger}_{alarm.Slot.Number}_{alarm.Ballot.Round}_{alarm.Ballot.Proposer}");

    private static Alarm AlarmIn(TableEntity row) => row.RowKey.Split('_') is [var ledger, var slot, var round, var proposer]
        ? new Alarm(
            LedgerName.Parse(ledger), new Slot(ulong.Parse(slot, CultureInfo.InvariantCulture)),
            new Ballot(
                uint.Parse(round, CultureInfo.InvariantCulture),
                new ProposerId(UInt128.Parse(proposer, NumberStyles.HexNumber, CultureInfo.InvariantCulture))),
            new Timestamp(NumberIn(row, "Due")))
        : throw new FormatException($"'{row.RowKey}' is not the key of an alarm.");

    private static SleepingHead HeadIn(TableEntity row) =>
        new(LedgerName.Parse(row.RowKey), (ulong)NumberIn(row, "Height"), new Timestamp(NumberIn(row, "Time")));

    private static long NumberIn(TableEntity row, string property) =>
        row.TryGetValue(property, out var value) && value is long number
            ? number
            : throw new FormatException($"The row '{row.RowKey}' lacks its {property}.");

    private static bool IsMissingTable(StoreException error) =>
        error.InnerException is RequestFailedException { ErrorCode: TableErrors.TableNotFound };

    private ValueTask PutAsync(TableEntity row, CancellationToken cancellationToken) =>
        WriteAsync(() => table.PutAsync(row, cancellationToken), cancellationToken);

    private async ValueTask WriteAsync(Func<ValueTask> write, CancellationToken cancellationToken)
    {
        try
        {
            await write();
        }
        catch (StoreException error) when (IsMissingTable(error))
        {
            await table.CreateIfMissingAsync(cancellationToken);
            await write();
        }
    }

    private async ValueTask<IReadOnlyList<T>> ReadAsync<T>(
        string filter, int limit, Func<TableEntity, T> parse, CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await table.QueryAsync(filter, limit, cancellationToken)).Select(parse)];
        }
        catch (StoreException error) when (IsMissingTable(error))
        {
            return [];
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            throw new CorruptRecordException($"The store {table.Where} is damaged: {error.Message}", error);
        }
    }
}
