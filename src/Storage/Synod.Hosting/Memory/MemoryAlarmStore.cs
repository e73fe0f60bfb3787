using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Storage.Memory;

/// <summary>The alarms of one acceptor in memory. It never fails and never waits.</summary>
internal sealed class MemoryAlarmStore : IAlarmStore
{
    private readonly Lock _lock = new();

    // All guarded by _lock. They are sorted, so that a simulation reads them in the same order in every process.
    private readonly SortedDictionary<string, List<Alarm>> _alarms = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, SleepingHead> _heads = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, StoreNote> _notes = new(StringComparer.Ordinal);
    private readonly SortedList<TimeKey, Alarm[]> _timers = new(TimeKey.Order);
    private readonly SortedList<TimeKey, ChangeRow[]> _changes = new(TimeKey.Order);

    public ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken) =>
        Write(() => _alarms[alarm.Ledger.Value] = [.. OthersThan(alarm), alarm]);

    public ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken) =>
        Write(() => _alarms[alarm.Ledger.Value] = [.. OthersThan(alarm)]);

    public ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        Read<IReadOnlyList<Alarm>>(() => _alarms.GetValueOrDefault(ledger.Value, []));

    public ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken) =>
        Read<IReadOnlyList<Alarm>>(() => [.. _alarms.Values.SelectMany(alarms => alarms).Where(alarm => alarm.Due <= until)]);

    public ValueTask SetTimerAsync(Alarm timer, CancellationToken cancellationToken) =>
        Write(() => _timers[timer.Key] = [.. _timers.GetValueOrDefault(timer.Key, []).Union([timer])]);

    public ValueTask DeleteTimerAsync(Alarm timer, CancellationToken cancellationToken) => Write(() => Remove(_timers, timer.Key, timer));

    public ValueTask<IReadOnlyList<Alarm>> ReadTimersAsync(TimeKey key, CancellationToken cancellationToken) =>
        Read<IReadOnlyList<Alarm>>(() => _timers.GetValueOrDefault(key, []));

    public ValueTask<IReadOnlyList<Alarm>> ReadDueTimersAsync(
        TimeKey after, Timestamp until, int limit, CancellationToken cancellationToken) =>
        Read<IReadOnlyList<Alarm>>(() => [.. After(_timers, after).TakeWhile(timer => timer.Due <= until).Take(limit)]);

    public ValueTask AddChangeAsync(ChangeRow change, CancellationToken cancellationToken) => Write(() => _changes[change.Key] =
    [
        .. _changes.GetValueOrDefault(change.Key, []).Prepend(change).DistinctBy(row => row.Head.Height)
            .OrderByDescending(row => row.Head.Height),
    ]);

    public ValueTask<IReadOnlyList<ChangeRow>> ReadChangesAsync(TimeKey after, int limit, CancellationToken cancellationToken) =>
        Read<IReadOnlyList<ChangeRow>>(() => [.. After(_changes, after).Take(limit)]);

    public ValueTask<int> DeleteChangesAsync(Timestamp before, int limit, CancellationToken cancellationToken) => Read(() =>
    {
        ChangeRow[] old = [.. After(_changes, default).TakeWhile(row => row.At < before).Take(limit)];
        Array.ForEach(old, row => Remove(_changes, row.Key, row));
        return old.Length;
    });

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

    public ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(
        string after, string before, int limit, CancellationToken cancellationToken) =>
        Read<IReadOnlyList<StoreNote>>(() => [.. _notes.Values.SkipWhile(note => string.CompareOrdinal(note.Name, after) <= 0)
            .TakeWhile(note => string.CompareOrdinal(note.Name, before) < 0).Take(limit)]);

    public ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken) => Write(() => _notes.Remove(name));

    public ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken) => Write(() => _notes[note.Name] = note);

    private static IEnumerable<T> After<T>(SortedList<TimeKey, T[]> rows, TimeKey after) =>
        rows.SkipWhile(one => TimeKey.Order.Compare(one.Key, after) <= 0).SelectMany(one => one.Value);

    private static void Remove<T>(SortedList<TimeKey, T[]> rows, TimeKey key, T row)
    {
        T[] others = [.. rows.GetValueOrDefault(key, []).Except([row])];
        if (others.Length == 0)
        {
            rows.Remove(key);
        }
        else
        {
            rows[key] = others;
        }
    }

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
