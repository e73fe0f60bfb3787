using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>Alarms in memory that a test can lose, damage or delay.</summary>
internal sealed class FaultyAlarmStore : IAlarmStore
{
    private IAlarmStore _rows = new MemorySlotStore().Alarms;
    private long _damageCount;

    /// <summary>Called before a head is written.</summary>
    public Func<SleepingHead, Task> BeforeHead { get; set; } = _ => Task.CompletedTask;

    /// <summary>Called before a timer is written.</summary>
    public Func<Alarm, Task> BeforeTimer { get; set; } = _ => Task.CompletedTask;

    /// <summary>Called before a note is written or deleted.</summary>
    public Action BeforeNoteChange { get; set; } = () => { };

    /// <summary>Called before notes are listed.</summary>
    public Action BeforeNoteList { get; set; } = () => { };

    /// <summary>The damage that every request meets.</summary>
    public IReadOnlyList<string> Damage { get; set; } = [];

    /// <summary>True if another reader always takes the descriptions of the damage first.</summary>
    public bool IsDamageTaken { get; set; }

    /// <summary>Loses all rows.</summary>
    public void Lose() => _rows = new MemorySlotStore().Alarms;

    public ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken) => _rows.SetAsync(alarm, cancellationToken);

    public ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken) => _rows.DeleteAsync(alarm, cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        _rows.ReadAsync(ledger, cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken) =>
        _rows.ReadDueAsync(until, cancellationToken);

    public async ValueTask SetTimerAsync(Alarm timer, CancellationToken cancellationToken)
    {
        await BeforeTimer(timer);
        await _rows.SetTimerAsync(timer, cancellationToken);
    }

    public ValueTask DeleteTimerAsync(Alarm timer, CancellationToken cancellationToken) => _rows.DeleteTimerAsync(timer, cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadTimersAsync(TimeKey key, CancellationToken cancellationToken) =>
        _rows.ReadTimersAsync(key, cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadDueTimersAsync(
        TimeKey after, Timestamp until, int limit, CancellationToken cancellationToken) =>
        _rows.ReadDueTimersAsync(after, until, limit, cancellationToken);

    public ValueTask AddChangeAsync(ChangeRow change, CancellationToken cancellationToken) =>
        _rows.AddChangeAsync(change, cancellationToken);

    public ValueTask<IReadOnlyList<ChangeRow>> ReadChangesAsync(TimeKey after, int limit, CancellationToken cancellationToken) =>
        _rows.ReadChangesAsync(after, limit, cancellationToken);

    public ValueTask<int> DeleteChangesAsync(Timestamp before, int limit, CancellationToken cancellationToken) =>
        _rows.DeleteChangesAsync(before, limit, cancellationToken);

    public async ValueTask RaiseHeadAsync(SleepingHead head, CancellationToken cancellationToken)
    {
        await BeforeHead(head);
        await _rows.RaiseHeadAsync(head, cancellationToken);
    }

    public ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        _rows.FindHeadAsync(ledger, cancellationToken);

    public ValueTask<IReadOnlyList<SleepingHead>> ReadHeadsAsync(LedgerName? after, int limit, CancellationToken cancellationToken) =>
        _rows.ReadHeadsAsync(after, limit, cancellationToken);

    public ValueTask DeleteHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        _rows.DeleteHeadAsync(ledger, cancellationToken);

    public ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) =>
        _rows.ReadNoteAsync(name, cancellationToken);

    public ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(
        string after, string before, int limit, CancellationToken cancellationToken)
    {
        BeforeNoteList();
        return _rows.ReadNotesAsync(after, before, limit, cancellationToken);
    }

    public ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken)
    {
        BeforeNoteChange();
        return _rows.DeleteNoteAsync(name, cancellationToken);
    }

    public ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken)
    {
        BeforeNoteChange();
        return _rows.WriteNoteAsync(note, cancellationToken);
    }

    public IReadOnlyList<string> TakeDamage() => IsDamageTaken ? [] : Damage;

    public long CountDamage() => Interlocked.Add(ref _damageCount, Damage.Count);
}
