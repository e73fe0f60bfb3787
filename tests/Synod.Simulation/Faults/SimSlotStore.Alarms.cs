using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Simulation;

/// <content>The acceptor's alarms, which have the faults of its votes.</content>
public sealed partial class SimSlotStore
{
    /// <inheritdoc/>
    public IAlarmStore? Alarms { get; set; }

    /// <summary>The process's access to the alarms.</summary>
    /// <param name="changed">Called with the ledger of every write that becomes durable.</param>
    public IAlarmStore OpenAlarms(Action<LedgerName> changed) => new SimAlarms(this, changed);

    private ValueTask<T> ReadAlarmsAsync<T>(Func<IAlarmStore, ValueTask<T>> read, CancellationToken cancellationToken) =>
        ReadAlarmsAsync(StoreRequest.OtherRow, read, cancellationToken);

    private ValueTask<T> ReadAlarmsAsync<T>(StoreRequest kind, Func<IAlarmStore, ValueTask<T>> read, CancellationToken cancellationToken) =>
        ReadAsync(kind, _ => read(disk.Alarms).AsTask().Result, cancellationToken);

    private ValueTask<T> WriteAlarmsAsync<T>(Func<IAlarmStore, ValueTask<T>> write, CancellationToken cancellationToken) =>
        WriteAsync(StoreRequest.OtherRow, () => write(disk.Alarms).AsTask().Result, cancellationToken);

    private ValueTask WriteAlarmsAsync(string what, Func<IAlarmStore, ValueTask> write, Action written, CancellationToken token) =>
        WriteAlarmsAsync(StoreRequest.OtherRow, what, write, written, token);

    private async ValueTask WriteAlarmsAsync(
        StoreRequest kind, string what, Func<IAlarmStore, ValueTask> write, Action written, CancellationToken token) => await WriteAsync(
        kind,
        () =>
        {
            write(disk.Alarms).AsTask().Wait(CancellationToken.None);
            world.Log($"{client} store {disk.Acceptor + 1} durable: {what}");
            written();
            return true;
        },
        token);

    private sealed class SimAlarms(SimSlotStore store, Action<LedgerName> changed) : IAlarmStore
    {
        public ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken) => store.WriteAlarmsAsync(
            $"{alarm} is set", rows => rows.SetAsync(alarm, default), () => changed(alarm.Ledger), cancellationToken);

        public ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken) => store.WriteAlarmsAsync(
            $"{alarm} is deleted", rows => rows.DeleteAsync(alarm, default), () => changed(alarm.Ledger), cancellationToken);

        public ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
            store.ReadAlarmsAsync(rows => rows.ReadAsync(ledger, default), cancellationToken);

        public ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken) =>
            store.ReadAlarmsAsync(rows => rows.ReadDueAsync(until, default), cancellationToken);

        public ValueTask SetTimerAsync(Alarm timer, CancellationToken cancellationToken) => store.WriteAlarmsAsync(
            $"timer {timer} is set", rows => rows.SetTimerAsync(timer, default), () => changed(timer.Ledger), cancellationToken);

        public ValueTask DeleteTimerAsync(Alarm timer, CancellationToken cancellationToken) => store.WriteAlarmsAsync(
            StoreRequest.TimerDeletion, $"timer {timer} is deleted", rows => rows.DeleteTimerAsync(timer, default),
            () => changed(timer.Ledger), cancellationToken);

        public ValueTask<IReadOnlyList<Alarm>> ReadTimersAsync(TimeKey key, CancellationToken cancellationToken) =>
            store.ReadAlarmsAsync(StoreRequest.TimerRead, rows => rows.ReadTimersAsync(key, default), cancellationToken);

        public ValueTask<IReadOnlyList<Alarm>> ReadDueTimersAsync(
            TimeKey after, Timestamp until, int limit, CancellationToken cancellationToken) =>
            store.ReadAlarmsAsync(rows => rows.ReadDueTimersAsync(after, until, limit, default), cancellationToken);

        public ValueTask AddChangeAsync(ChangeRow change, CancellationToken cancellationToken) => store.WriteAlarmsAsync(
            StoreRequest.ChangeRow, $"{change}", rows => rows.AddChangeAsync(change, default), () => changed(change.Head.Ledger),
            cancellationToken);

        public ValueTask<IReadOnlyList<ChangeRow>> ReadChangesAsync(TimeKey after, int limit, CancellationToken cancellationToken) =>
            store.ReadAlarmsAsync(rows => rows.ReadChangesAsync(after, limit, default), cancellationToken);

        public ValueTask<int> DeleteChangesAsync(Timestamp before, int limit, CancellationToken cancellationToken) =>
            store.WriteAlarmsAsync(rows => rows.DeleteChangesAsync(before, limit, default), cancellationToken);

        public ValueTask RaiseHeadAsync(SleepingHead head, CancellationToken cancellationToken) =>
            store.WriteAlarmsAsync($"{head}", rows => rows.RaiseHeadAsync(head, default), () => changed(head.Ledger), cancellationToken);

        public ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
            store.ReadAlarmsAsync(rows => rows.FindHeadAsync(ledger, default), cancellationToken);

        public ValueTask<IReadOnlyList<SleepingHead>> ReadHeadsAsync(LedgerName? after, int limit, CancellationToken cancellationToken) =>
            store.ReadAlarmsAsync(rows => rows.ReadHeadsAsync(after, limit, default), cancellationToken);

        public ValueTask DeleteHeadAsync(LedgerName ledger, CancellationToken cancellationToken) => store.WriteAlarmsAsync(
            $"{ledger} has no head", rows => rows.DeleteHeadAsync(ledger, default), () => changed(ledger), cancellationToken);

        public ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) =>
            store.ReadAlarmsAsync(rows => rows.ReadNoteAsync(name, default), cancellationToken);

        public ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(
            string after, string before, int limit, CancellationToken cancellationToken) =>
            store.ReadAlarmsAsync(rows => rows.ReadNotesAsync(after, before, limit, default), cancellationToken);

        public ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken) =>
            store.WriteAlarmsAsync($"note {name} is deleted", rows => rows.DeleteNoteAsync(name, default), () => { }, cancellationToken);

        public ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken) =>
            store.WriteAlarmsAsync($"{note}", rows => rows.WriteNoteAsync(note, default), () => { }, cancellationToken);
    }
}
