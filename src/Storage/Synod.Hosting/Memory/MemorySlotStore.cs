using System.Collections.Concurrent;
using System.Globalization;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Storage.Memory;

/// <summary>
/// The votes of one acceptor in memory, as the bytes that a disk would hold. Several hosts may share it, as processes share
/// a disk. It never fails and never waits: faults are added around it.
/// </summary>
public sealed class MemorySlotStore : ISlotStore
{
    private readonly DamagedRecords _damaged = new();

    /// <inheritdoc/>
    public IAlarmStore Alarms { get; } = new MemoryAlarmStore();

    internal ConcurrentDictionary<(ShardKey Shard, ulong Slot), Row> Rows { get; } = new();

    /// <inheritdoc/>
    public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested ? ValueTask.FromCanceled<StoredSlot?>(cancellationToken) : new(Find(shard, slot));

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var found = new List<StoredSlot>();
        for (var slot = first; found.Count < limit && Find(shard, slot) is { } row; slot = slot.Next)
        {
            found.Add(row);
        }

        return new((IReadOnlyList<StoredSlot>)found);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(
        ShardKey shard, IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var values = parts.Select(part => Find(shard, part.Slot)?.State.Vote?.Value).OfType<ReadOnlyMemory<byte>>().ToArray();
        return new(values.Length < parts.Count
            ? []
            : values.Zip(parts, (value, part) => (byte[])[.. value[part.First].Span, .. value[part.Second].Span]).ToArray());
    }

    /// <inheritdoc/>
    public ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return new(Write(shard, slot, SlotRecord.Encode(state), expected));
    }

    /// <inheritdoc/>
    public IReadOnlyList<DamagedRecord> TakeDamaged() => _damaged.Take();

    /// <summary>Writes an encoded record on condition of its version.</summary>
    public SlotWrite Write(ShardKey shard, Slot slot, byte[] record, SlotVersion expected)
    {
        var key = (shard, slot.Number);
        var old = Rows.GetValueOrDefault(key);
        var row = new Row(record, (old?.Version ?? 0) + 1);
        return VersionOf(row.Version - 1) == expected && (old is null ? Rows.TryAdd(key, row) : Rows.TryUpdate(key, row, old))
            ? new SlotWrite(true, VersionOf(row.Version))
            : SlotWrite.Conflict;
    }

    /// <summary>A slot's record; null if there is none.</summary>
    /// <exception cref="CorruptRecordException">The record is there and its bytes are wrong.</exception>
    public StoredSlot? Find(ShardKey shard, Slot slot)
    {
        if (!Rows.TryGetValue((shard, slot.Number), out var row))
        {
            return null;
        }

        try
        {
            // Decoded once: the bytes do not change, and their checksum is expensive when a simulation reads millions.
            return row.Decoded ??= new StoredSlot(SlotRecord.Decode(row.Record), VersionOf(row.Version));
        }
        catch (FormatException e)
        {
            throw _damaged.Note(
                new DamagedRecord(shard, slot, VersionOf(row.Version)), $"The record of slot {slot} of {shard} is damaged", e);
        }
    }

    private static SlotVersion VersionOf(int version) =>
        version == 0 ? SlotVersion.None : new SlotVersion(version.ToString(CultureInfo.InvariantCulture));

    internal sealed class Row(byte[] record, int version)
    {
        public byte[] Record { get; } = record;

        public int Version { get; } = version;

        public StoredSlot? Decoded { get; set; }
    }
}
