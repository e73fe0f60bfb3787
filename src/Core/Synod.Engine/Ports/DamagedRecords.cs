using Synod.Consensus;

namespace Synod.Engine.Ports;

/// <summary>A slot's record whose bytes are wrong.</summary>
/// <param name="Version">The record's version. A conditional write that expects this version replaces the record.</param>
public sealed record DamagedRecord(ShardKey Shard, Slot Slot, SlotVersion Version);

/// <summary>Collects the damaged records that reads of one store have found, for <see cref="ISlotStore.TakeDamaged"/>.</summary>
/// <remarks>Any thread may use it.</remarks>
public sealed class DamagedRecords
{
    // The most damaged records to remember. The limit is needed because an audit never calls Take, which empties the set. A service finds
    // any further damage in its scrub, the weekly verification of all records.
    private const int MaxRecords = 4 * VoteDigests.MaxSpan;

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly HashSet<DamagedRecord> _found = [];

    /// <summary>Remembers a damaged record, and creates the exception that reports it.</summary>
    /// <param name="where">The beginning of the message: the store and the slot.</param>
    /// <param name="fault">What is wrong with the record's bytes.</param>
    /// <returns>The exception that the failed read should throw.</returns>
    public CorruptRecordException Note(DamagedRecord record, string where, FormatException fault)
    {
        lock (_lock)
        {
            if (_found.Count < MaxRecords)
            {
                _found.Add(record);
            }
        }

        return new CorruptRecordException($"{where}: {fault.Message}", fault) { Record = record };
    }

    /// <inheritdoc cref="ISlotStore.TakeDamaged"/>
    public IReadOnlyList<DamagedRecord> Take()
    {
        lock (_lock)
        {
            DamagedRecord[] met = [.. _found];
            _found.Clear();
            return met;
        }
    }
}
