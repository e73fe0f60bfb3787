using System.Globalization;
using Azure.Data.Tables;
using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Storage.AzureTables;

/// <summary>
/// The votes of one acceptor in an Azure table, for all shards: a row for each slot, in exactly the layout of the Orleans
/// table provider (docs/reference/formats.md, "Slot records in Azure tables"), so that a cluster opens what one process wrote.
/// </summary>
/// <remarks>
/// A record's version is its row's ETag, so that the service itself decides every conditional write. A write is durable
/// when it is answered: Azure keeps three copies. An emulator does not: it loses its last seconds if it is killed.
/// </remarks>
/// <param name="table">The table; acceptors may share one.</param>
/// <param name="serviceId">The service id of the Orleans cluster that opens the same rows.</param>
/// <param name="acceptor">The acceptor's number, from 1.</param>
internal sealed class AzureTablesSlotStore(AzureTable table, string serviceId, int acceptor) : ISlotStore
{
    /// <summary>The name of the state in the Orleans provider's rows.</summary>
    public const string RowKey = "vote";

    // The prefix of the Orleans provider's keys: the service id and the type of the grain.
    private readonly string _keyPrefix = serviceId + "_slot";
    private readonly DamagedRecords _damaged = new();
    private readonly PageSize _pages = new(TimeProvider.System);

    public async ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
        await table.GetAsync(PartitionKey(shard, slot), RowKey, cancellationToken) is { } row ? Stored(shard, slot, row) : null;

    public async ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        if (limit == 1)
        {
            return await ReadAsync(shard, first, cancellationToken) is { } only ? [only] : [];
        }

        var rows = await RowsAsync(shard, first, limit, null, cancellationToken);
        return [.. rows.Select((row, i) => Stored(shard, new Slot(first.Number + (ulong)i), row))];
    }

    public async ValueTask<int> CountAsync(ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
        (await RowsAsync(shard, first, limit, AzureTable.PartitionKeyOnly, cancellationToken)).Length;

    public IReadOnlyList<DamagedRecord> TakeDamaged() => _damaged.Take();

    public async ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();

        // A version that the service cannot have issued matches no record. It is not sent, since the service would reject it as malformed.
        if (expected.Value is { } given && !given.StartsWith("W/\"", StringComparison.Ordinal))
        {
            return SlotWrite.Conflict;
        }

        var row = new TableRow(PartitionKey(shard, slot), RowKey);
        BinaryParts.Write(row, SlotRecord.Encode(state));
        return await table.WriteAsync(row, expected.Value, cancellationToken) is { } version
            ? new SlotWrite(true, new SlotVersion(version))
            : SlotWrite.Conflict;
    }

    /// <summary>
    /// The key of a slot's row. A service id and a ledger's name have no underscore, and the digits of a slot are always 20, so that no two
    /// slots have one key and a range of slots is a range of keys.
    /// </summary>
    internal string PartitionKey(ShardKey shard, Slot slot) => string.Create(
        CultureInfo.InvariantCulture, $"{_keyPrefix}_{shard.Ledger}_{shard.Number}_{acceptor}_{slot.Number:D20}");

    /// <summary>The rows of consecutive slots, with the given properties, or with all.</summary>
    private async Task<TableRow[]> RowsAsync(
        ShardKey shard, Slot first, int limit, string[]? properties, CancellationToken cancellationToken)
    {
        var rows = await _pages.ReadAsync(
            limit,
            (count, token) => table.FirstPageAsync(FilterOf(shard, first, (ulong)count), count, properties, token),
            cancellationToken);
        return [.. rows.TakeWhile((row, i) => row.PartitionKey == PartitionKey(shard, new Slot(first.Number + (ulong)i)))];
    }

    private string FilterOf(ShardKey shard, Slot first, ulong count)
    {
        var last = new Slot(ulong.MaxValue - first.Number < count ? ulong.MaxValue : first.Number + count - 1);
        return TableClient.CreateQueryFilter(
            $"PartitionKey ge {PartitionKey(shard, first)} and PartitionKey le {PartitionKey(shard, last)} and RowKey eq {RowKey}");
    }

    private StoredSlot Stored(ShardKey shard, Slot slot, TableRow row)
    {
        var version = new SlotVersion(row.Version);
        try
        {
            return new StoredSlot(SlotRecord.Decode(BinaryParts.Read(row)), version);
        }
        catch (FormatException error)
        {
            throw _damaged.Note(
                new DamagedRecord(shard, slot, version),
                $"The store {table.Where} is damaged at slot {slot} of shard {shard}, acceptor {acceptor}", error);
        }
    }
}
