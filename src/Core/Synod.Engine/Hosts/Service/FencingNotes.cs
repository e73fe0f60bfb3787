using System.Text.Json;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// Stores the two things that <see cref="Fencing"/> needs outside any ledger, so that a damaged ledger cannot hide them: a copy of the
/// oldest ledger's list of read replicas, and the signed key change which proves that a read replica has replaced the store. Both are
/// records in the acceptors' table for sleeping ledgers (docs/internals/sleeping.md, "The list of read replicas"). Writes must not overlap.
/// </summary>
/// <param name="store">Acceptors that have the table for sleeping ledgers (the table of alarms).</param>
/// <param name="timeout">How long one acceptor may take.</param>
/// <param name="time">The clock for the time-out and the renewals.</param>
internal sealed class FencingNotes(IStoreAcceptors store, TimeSpan timeout, TimeProvider time)
{
    private const string ListName = "replicas";

    // A string property in Azure tables has at most 32,768 characters.
    private const int MaxLength = 30_000;

    // The copy of the list is rewritten this often even without a change, which restores it if it was lost.
    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromHours(1);

    private readonly StoreAlarms _rows = new(store, timeout, time);
    private (Alarm Alarm, Setting[] Settings, int Set, long At)? _written;

    private string StoreId => $"{store.Store:x32}";

    /// <summary>
    /// True if the leader of the oldest ledger must save its list of read replicas again. That is so if the last write is an hour old, or
    /// if one of these has changed since: the list, the set of acceptors, or the leader's alarm (the stored row that marks the ledger as
    /// awake under this leader).
    /// </summary>
    internal bool IsDue(Shard leader) => leader.AlarmAtTip is { } alarm
        && !(_written is { } last && last.Alarm == alarm && last.Set == store.Plan.Set && time.GetElapsedTime(last.At) < RenewalPeriod
            && last.Settings.SequenceEqual(ListOf(leader)));

    /// <summary>Saves a copy of the oldest ledger's list of read replicas, if <see cref="IsDue"/> says so.</summary>
    internal async Task CopyListAsync(Shard leader, CancellationToken cancellationToken)
    {
        if (IsDue(leader) && leader.AlarmAtTip is { } alarm)
        {
            var settings = ListOf(leader);
            var set = store.Plan.Set;
            await WriteAsync(new ListNote(StoreId, KeyOf(alarm), settings), cancellationToken);
            _written = (alarm, settings, set, time.GetTimestamp());
        }
    }

    /// <summary>Reads the saved copy of a ledger's list of read replicas; null if there is no copy, or it may be outdated.</summary>
    internal async Task<Setting[]?> ReadListAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        (await ReadCurrentAsync(ledger, cancellationToken))?.Settings;

    /// <summary>
    /// Like <see cref="ReadListAsync"/>, but also adds to the saved copy the read replicas in <paramref name="others"/>. Those have
    /// registered in other ledgers while <paramref name="ledger"/> was unavailable.
    /// </summary>
    internal async Task<Setting[]?> ExtendListAsync(LedgerName ledger, IEnumerable<Setting> others, CancellationToken cancellationToken)
    {
        if (await ReadCurrentAsync(ledger, cancellationToken) is not { Settings: { } listed } note)
        {
            return null;
        }

        var addresses = KnownReplica.In(listed).Select(one => one.Replica.Address);
        var added = KnownReplica.In(others).ExceptBy(addresses, one => one.Replica.Address);
        Setting[] all = [.. listed, .. added.Select(one => one.Setting)];
        if (all.Length > listed.Length)
        {
            await WriteAsync(note with { Settings = all }, cancellationToken);
        }

        return all;
    }

    /// <summary>True if sleep was ever turned on in this store. A read replica may then be registered only in the oldest ledger.</summary>
    internal async Task<bool> HaveLedgersSleptAsync(CancellationToken cancellationToken) =>
        await _rows.ReadNoteAsync<SweepNote>(SweepNote.Name, cancellationToken) is not null;

    internal Task SaveFenceAsync(string change, CancellationToken cancellationToken) =>
        _rows.WriteNoteAsync(Fencing.SettingName, new FenceNote(StoreId, change), cancellationToken);

    /// <summary>
    /// Reads the signed key change which proves that a read replica has replaced this store; null if none is saved. A recovery with data
    /// loss since then makes no difference.
    /// </summary>
    internal async Task<string?> ReadFenceAsync(CancellationToken cancellationToken) =>
        await _rows.ReadNoteAsync<FenceNote>(Fencing.SettingName, cancellationToken) is { } note && note.Store == StoreId
            ? note.Change
            : null;

    private static string KeyOf(Alarm alarm) => $"{alarm.Ledger} {alarm.Slot.Number} {alarm.Ballot.Round} {alarm.Ballot.Proposer}";

    private static Setting[] ListOf(Shard leader)
    {
        var settings = leader.Read(state => state.Settings).Values;
        return [.. KnownReplica.In(settings).Select(one => one.Setting), .. settings.Where(one => one.Name == Fencing.SettingName)];
    }

    // Reads the saved copy of the list of read replicas, but only if no other leader has taken the ledger over since it was written. A
    // later leader may have registered a replica without updating the copy. The test is whether the writer's
    // alarm (its row that marks the ledger as awake) still exists, because every later leader deletes that row.
    private async Task<ListNote?> ReadCurrentAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        await _rows.ReadNoteAsync<ListNote>(ListName, cancellationToken) is { Settings: { } settings } note
        && note.Store == StoreId && Array.TrueForAll(settings, setting => setting is { Name: not null, Value: not null })
        && await _rows.IsUndeletedAsync(ledger, alarm => KeyOf(alarm) == note.Alarm, cancellationToken)
            ? note
            : null;

    // A list that is too long to store is written as null, so that it still replaces the outdated copy.
    private Task WriteAsync(ListNote note, CancellationToken cancellationToken) => _rows.WriteNoteAsync(
        ListName, JsonSerializer.Serialize(note).Length <= MaxLength ? note : note with { Settings = null }, cancellationToken);

    private sealed record ListNote(string Store, string Alarm, Setting[]? Settings);

    private sealed record FenceNote(string Store, string? Change);
}
