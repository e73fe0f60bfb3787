using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Postgres;

/// <summary>The votes of one acceptor: a row of <c>vote</c> for each slot.</summary>
internal sealed class PostgresSlotStore(GuardedDatabase database, int acceptor) : ISlotStore
{
    private const int MaxRows = 1_000;

    // Well above ShardOptions.CatchUpBytes, since a range that ends early costs a catch-up its read-ahead.
    private const int MaxBytes = 8 << 20;

    private readonly string _range = $"from {database.Schema}.vote where acceptor = $1 and chain = $2 and slot between $3 and $4";
    private readonly DamagedRecords _damaged = new();

    public bool HasBoundedRanges => true;

    public async ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
        await ReadRangeAsync(shard, slot, 1, cancellationToken) is [var only] ? only : null;

    public async ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
    {
        var sql = limit == 1 ? $"select slot, version, record {_range}" : $"""
            select slot, version, record from (select *, sum(length(record)) over (order by slot) - length(record) as before {_range}) sized
            where before < {MaxBytes} order by slot
            """;
        var rows = (await RowsAsync(sql, shard, first, limit, cancellationToken)).ToArray();
        var checksums = SlotRecords.ChecksumsOf(rows.Select(row => new ReadOnlyMemory<byte>((byte[])row[2])));
        return [.. rows.Select((row, i) => Decode(shard, row, checksums[i]))];
    }

    public async ValueTask<int> CountAsync(ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
        (await RowsAsync($"select slot {_range} order by slot", shard, first, limit, cancellationToken)).Count();

    public async ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        var old = expected.Value is { } text ? RowVersions.Parse(text) : 0;
        var vote = new CastVote(acceptor, shard.ToString(), (long)slot.Number, old, RowVersions.New(), SlotRecord.Encode(state));
        return await database.CastAsync(vote, cancellationToken).ConfigureAwait(false)
            ? new SlotWrite(true, new SlotVersion(RowVersions.TextOf(vote.New)))
            : SlotWrite.Conflict;
    }

    public async ValueTask<int> InsertAsync(IReadOnlyList<NewSlot> slots, CancellationToken cancellationToken)
    {
        var count = 0;
        while (count < slots.Count)
        {
            var (shard, first, _) = slots[count];
            NewSlot[] run = [.. slots.Skip(count).TakeWhile((one, i) => one.Shard == shard && one.Slot.Number == first.Number + (ulong)i)];
            var inserted = await InsertRunAsync(run, cancellationToken);
            count += inserted;
            if (inserted < run.Length)
            {
                break;
            }
        }

        return count;
    }

    public IReadOnlyList<DamagedRecord> TakeDamaged() => _damaged.Take();

    // One statement inserts all but the last. The guard detects only the loss of a group, so the last is an ordinary vote. If the others
    // are still there after it, a database that loses them later loses that group too.
    private async Task<int> InsertRunAsync(NewSlot[] run, CancellationToken stop)
    {
        var (shard, last, state) = run[^1];
        object[] range = [acceptor, shard.ToString(), (long)run[0].Slot.Number, (long)last.Number - 1];
        var inserted = 0L;
        if (run.Length > 1)
        {
            var sql = $"""
                with added as (
                    insert into {database.Schema}.vote (slot, version, acceptor, chain, record)
                    select $3 + n - 1, version, $1, $2, record from unnest($5, $6) with ordinality given(version, record, n)
                    where $3 + n - 1 < (select coalesce(min(slot), $4 + 1) {_range})
                    returning 1)
                select count(*) from added
                """;
            var records = SlotRecords.Encode(run[..^1].Select(one => one.State));
            var insert = new Statement(sql, [.. range, Array.ConvertAll(records, _ => RowVersions.New()), records]);
            inserted = (long)(await database.WriteAsync([insert], Timeouts.IndexTransfer, stop))[0][0];
        }

        var isWhole = inserted == run.Length - 1 && (await WriteAsync(shard, last, state, SlotVersion.None, stop)).Written;
        if (isWhole && inserted > 0 && (long)(await database.ReadAsync([new($"select count(*) {_range}", range)], stop))[0][0] < inserted)
        {
            throw new StoreException($"The store '{database.Address}' has lost votes of shard {shard} while they were written.");
        }

        return (int)inserted + (isWhole ? 1 : 0);
    }

    private async Task<IEnumerable<object[]>> RowsAsync(string sql, ShardKey shard, Slot first, int limit, CancellationToken stop)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        var from = (long)first.Number;
        var last = Math.Max(from, from + Math.Min(limit, MaxRows) - 1);
        var rows = await database.ReadAsync([new(sql, acceptor, shard.ToString(), from, last)], stop);
        return rows.TakeWhile((row, i) => (long)row[0] == from + i);
    }

    private StoredSlot Decode(ShardKey shard, object[] row, Hash256 checksum)
    {
        var slot = new Slot((ulong)(long)row[0]);
        var version = new SlotVersion(RowVersions.TextOf((long)row[1]));
        try
        {
            return new StoredSlot(SlotRecords.Decode((byte[])row[2], checksum), version);
        }
        catch (FormatException error)
        {
            throw _damaged.Note(
                new DamagedRecord(shard, slot, version),
                $"The store '{database.Address}' is damaged at slot {slot} of shard {shard}, acceptor {acceptor}", error);
        }
    }
}
