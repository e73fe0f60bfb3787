using System.Globalization;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>The faults that repair has found in one acceptor since the process started. It is not thread-safe.</summary>
/// <param name="number">The acceptor's number.</param>
internal sealed class AcceptorFindings(int number)
{
    private const string Replace = "Replace it with 'synod acceptors replace'.";

    // The damaged records that are not repaired yet, each with the outcome of its last attempt. _retries has the same records, in the order
    // in which they are retried.
    private readonly Dictionary<(ShardKey Shard, Slot Slot), RepairOutcome> _unrepaired = [];
    private readonly Queue<(ShardKey Shard, Slot Slot)> _retries = [];

    // The damage reports seen so far, to filter duplicates. A read that began before a record was repaired may report the same damaged
    // version of the record afterwards.
    private readonly HashSet<DamagedRecord> _reported = [];
    private long _missing;
    private long _damaged;
    private long _outdated;

    /// <summary>
    /// A description of damage that rewriting single records cannot repair, such as a corrupt file; null if none was found.
    /// </summary>
    public string? Loss { get; set; }

    /// <summary>True if damage keeps the acceptor from voting on new blocks.</summary>
    public bool IsLost => Loss is not null || _unrepaired.ContainsValue(RepairOutcome.Open);

    /// <summary>True if repair has overwritten a record, and the old value may still be physically present in the store's files.</summary>
    public bool HasRemains { get; set; }

    /// <summary>
    /// The error and the time of the last failed attempt to destroy overwritten values; null if the last attempt did not fail.
    /// </summary>
    public (string Why, long Time)? Undestroyed { get; set; }

    /// <summary>Registers the damaged records that reads have come across, for repair.</summary>
    /// <returns>The shard and slot of each record that was not known to be damaged.</returns>
    public (ShardKey Shard, Slot Slot)[] AddDamaged(IEnumerable<DamagedRecord> records) =>
        [.. records.Where(record => _reported.Add(record) && AddDamaged(record.Shard, record.Slot)).Select(one => (one.Shard, one.Slot))];

    /// <summary>Registers a damaged record for repair.</summary>
    /// <returns>False if it was registered already.</returns>
    public bool AddDamaged(ShardKey shard, Slot slot)
    {
        var isNew = _unrepaired.TryAdd((shard, slot), RepairOutcome.Postponed);
        if (isNew)
        {
            _retries.Enqueue((shard, slot));
            _damaged++;
        }

        return isNew;
    }

    /// <summary>
    /// Returns up to <paramref name="most"/> damaged records to retry, longest waiting first, and moves them to the back of the queue.
    /// </summary>
    public (ShardKey Shard, Slot Slot)[] NextRetries(int most)
    {
        var next = new List<(ShardKey, Slot)>();
        while (next.Count < most && _retries.TryDequeue(out var place))
        {
            if (_unrepaired.ContainsKey(place) && !next.Contains(place))
            {
                next.Add(place);
            }
        }

        next.ForEach(_retries.Enqueue);
        return [.. next];
    }

    /// <summary>Records the outcome of an attempt to repair one slot.</summary>
    /// <returns>True if the slot's record was damaged and is now intact.</returns>
    public bool Add(ShardKey shard, Slot slot, RepairOutcome outcome)
    {
        HasRemains |= outcome is RepairOutcome.Replaced or RepairOutcome.Rewritten;
        if (outcome is RepairOutcome.Open or RepairOutcome.Postponed)
        {
            if (_unrepaired.ContainsKey((shard, slot)))
            {
                _unrepaired[(shard, slot)] = outcome;
            }

            return false;
        }

        if (_unrepaired.Remove((shard, slot)))
        {
            return true;
        }

        _missing += outcome == RepairOutcome.Filled ? 1 : 0;
        _outdated += outcome == RepairOutcome.Replaced ? 1 : 0;
        _damaged += outcome == RepairOutcome.Rewritten ? 1 : 0;
        return outcome == RepairOutcome.Rewritten;
    }

    /// <summary>The counts, as in <c>acceptor 2: 6,469 votes missing, 10 damaged, mended</c>; null if nothing was found.</summary>
    /// <param name="fetched">How many further missing votes were copied in bulk, and so were not recorded here one by one.</param>
    /// <param name="isDone">False if repair is still running, so that more votes may be missing.</param>
    public string? Summary(long fetched, bool isDone)
    {
        (long Count, string Fault)[] all = [(_missing + fetched, "missing"), (_damaged, "damaged"), (_outdated, "outdated")];
        var found = all.Where(one => one.Count > 0)
            .Select((one, i) => $"{(i == 0 ? Votes(one.Count) : Text(one.Count))} {one.Fault}").ToArray();
        var result = _unrepaired.Count > 0 ? $"{Text(_unrepaired.Count)} not mended" : isDone ? "mended" : "repair goes on";
        return found.Length == 0 ? null : $"acceptor {number}: {string.Join(", ", found)}, {result}";
    }

    /// <summary>Why the acceptor needs an operator, with advice; null if it does not.</summary>
    /// <param name="isAlone">True if the store has no other acceptor.</param>
    public string? Warning(bool isAlone)
    {
        if (Loss is not null)
        {
            return isAlone ? Loss : $"Acceptor {number} is lost. {Loss} {Replace}";
        }

        if (_unrepaired.Count == 0)
        {
            return null;
        }

        var ((shard, slot), outcome) = _unrepaired.MinBy(record => (record.Value != RepairOutcome.Open, record.Key.Slot.Number));
        var warning = outcome == RepairOutcome.Open
            ? $"Acceptor {number} is lost. Its record of slot {slot} of {shard} is damaged, and that slot is still open. {Replace}"
            : $"Acceptor {number} has {Votes(_unrepaired.Count)} damaged, first in slot {slot} of {shard}, and "
                + (isAlone
                    ? "there is no other acceptor. Run 'synod mend' to repair it from a backup or a read replica."
                    : "no majority of the others shows the block now (docs/operate/repair.md).");
        return !_unrepaired.Keys.Any(record => record.Shard == ReplicatedValue.KeyLog) ? warning : warning
            + " The key log is damaged: repair it before a restart, or the next process may accept no API key. 'synod mend' needs a "
            + "backup that has the damaged change of the keys.";
    }

    private static string Text(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string Votes(long count) => count == 1 ? "1 vote" : $"{Text(count)} votes";
}
