using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Storage.Memory;

/// <summary>The alarms of one acceptor in memory. It never fails and never waits.</summary>
internal sealed class MemoryAlarmStore : IAlarmStore
{
    private readonly Lock _lock = new();

    // All guarded by _lock. They are sorted, so that a simulation reads them in the same order in every process.
    private readonly SortedDictionary<string, List<Alarm>> _alarms = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, SleepingHead> _heads = new(StringComparer.Ordinal);
    private readonly Dictionary<string, StoreNote> _notes = [];

    public ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken) =>
        Write(() => _alarms[alarm.Ledger.Value] = [.. OthersThan(alarm), alarm]);

    public ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken) =>
        Write(() => _alarms[alarm.Ledger.Value] = [.. OthersThan(alarm)]);

    public ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        Read<IReadOnlyList<Alarm>>(() => _alarms.GetValueOrDefault(ledger.Value, []));

    public ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken) =>
        Read<IReadOnlyList<Alarm>>(() => [.. _alarms.Values.SelectMany(alarms => alarms).Where(alarm => alarm.Due <= until)]);

    public ValueTask RaiseHeadAsync(SleepingHead head, CancellationToken cancellationToken) => Write(() =>
        _heads[head.Ledger.Value] = _heads.GetValueOrDefault(head.Ledger.Value) is { } old && old.Height > head.Height ? old : head);

    public ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        Read(() => _heads.GetValueOrDefault(ledger.Value));

    public ValueTask<IReadOnlyList<SleepingHead>> ReadHeadsAsync(LedgerName? after, int limit, CancellationToken cancellationToken) =>
        Read<IReadOnlyList<SleepingHead>>(
            () => [.. _heads.Values.Where(head => string.CompareOrdinal(head.Ledger.Value, after?.Value) > 0).Take(limit)]);

    public ValueTask DeleteHeadAsync(LedgerName ledger, CancellationToken cancellationToken) => Write(() => _heads.Remove(ledger.Value));

    public ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) =>
        Read(() => _notes.GetValueOrDefault(name));

    public ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken) => Write(() => _notes[note.Name] = note);

    private IEnumerable<Alarm> OthersThan(Alarm alarm) =>
        _alarms.GetValueOrDefault(alarm.Ledger.Value, []).Where(other => (other.Slot, other.Ballot) != (alarm.Slot, alarm.Ballot));

    private ValueTask<T> Read<T>(Func<T> read)
    {
        lock (_lock)
        {
            return new(read());
        }
    }

    private ValueTask Write(Action write)
    {
        lock (_lock)
        {
            write();
            return default;
        }
    }
}
