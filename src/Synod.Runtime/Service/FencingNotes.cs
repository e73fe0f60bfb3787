using System.Text.Json;

namespace Synod.Runtime;

/// <summary>
/// Keeps the oldest ledger's list of read replicas, and the fence, beside the alarms, where no ledger's damage reaches them
/// (docs/internals/sleeping.md, "The list of read replicas"). Writes must not overlap.
/// </summary>
/// <param name="store">Acceptors that keep alarms.</param>
/// <param name="timeout">How long one acceptor may take.</param>
/// <param name="time">The clock for the time-out and the renewals.</param>
public sealed class FencingNotes(IStoreAcceptors store, TimeSpan timeout, TimeProvider time)
{
    private const string ListName = "replicas";

    // A text in Azure tables has at most 32,768 characters.
    private const int MaxLength = 30_000;

    // A lost note comes back after this time.
    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromHours(1);

    private readonly StoreAlarms _rows = new(store, timeout, time);
    private (Alarm Alarm, Setting[] Settings, int Set, long At)? _written;

    private string StoreId => $"{store.Store:x32}";

    /// <summary>True if the oldest ledger's leader has a list that it has not copied lately.</summary>
    internal bool IsDue(Shard leader) => leader.AlarmAtTip is { } alarm
        && !(_written is { } last && last.Alarm == alarm && last.Set == store.Plan.Set && time.GetElapsedTime(last.At) < RenewalPeriod
            && last.Settings.SequenceEqual(ListOf(leader)));

    /// <summary>Copies the list of the oldest ledger's leader, if that is due.</summary>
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

    /// <summary>The copy of a ledger's list; null if there is none, or it may be outdated.</summary>
    internal async Task<Setting[]?> ReadListAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        (await ReadCurrentAsync(ledger, cancellationToken))?.Settings;

    /// <summary>Like <see cref="ReadListAsync"/>, and adds the replicas that other ledgers have noted while that one could not.</summary>
    internal async Task<Setting[]?> ExtendListAsync(LedgerName ledger, IEnumerable<Setting> others, CancellationToken cancellationToken)
    {
        if (await ReadCurrentAsync(ledger, cancellationToken) is not { Settings: { } listed } note)
        {
            return null;
        }

        var addresses = KnownFollower.In(listed).Select(one => one.Follower.Address);
        var added = KnownFollower.In(others).ExceptBy(addresses, one => one.Follower.Address);
        Setting[] all = [.. listed, .. added.Select(one => one.Setting)];
        if (all.Length > listed.Length)
        {
            await WriteAsync(note with { Settings = all }, cancellationToken);
        }

        return all;
    }

    /// <summary>True if a process has let ledgers sleep, so that only the oldest one may know a replica.</summary>
    internal async Task<bool> HaveLedgersSleptAsync(CancellationToken cancellationToken) =>
        await _rows.ReadNoteAsync<SweepNote>(SweepNote.Name, cancellationToken) is not null;

    internal Task SaveFenceAsync(string change, CancellationToken cancellationToken) =>
        _rows.WriteNoteAsync(Fencing.SettingName, new FenceNote(StoreId, change), cancellationToken);

    /// <summary>The signed change of key that has fenced the store, in any timeline; null if none has.</summary>
    internal async Task<string?> ReadFenceAsync(CancellationToken cancellationToken) =>
        await _rows.ReadNoteAsync<FenceNote>(Fencing.SettingName, cancellationToken) is { } note && note.Store == StoreId
            ? note.Change
            : null;

    private static string KeyOf(Alarm alarm) => $"{alarm.Ledger} {alarm.Slot.Number} {alarm.Ballot.Round} {alarm.Ballot.Proposer}";

    private static Setting[] ListOf(Shard leader)
    {
        var settings = leader.Read(state => state.Settings).Values;
        return [.. KnownFollower.In(settings).Select(one => one.Setting), .. settings.Where(one => one.Name == Fencing.SettingName)];
    }

    // A later leader, such as one of version 1.6, may have noted a replica and made no copy. Its clean-up has deleted the writer's alarm.
    private async Task<ListNote?> ReadCurrentAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        await _rows.ReadNoteAsync<ListNote>(ListName, cancellationToken) is { Settings: { } settings } note
        && note.Store == StoreId && Array.TrueForAll(settings, setting => setting is { Name: not null, Value: not null })
        && await _rows.IsUndeletedAsync(ledger, alarm => KeyOf(alarm) == note.Alarm, cancellationToken)
            ? note
            : null;

    // A list that is too long still replaces the outdated one.
    private Task WriteAsync(ListNote note, CancellationToken cancellationToken) => _rows.WriteNoteAsync(
        ListName, JsonSerializer.Serialize(note).Length <= MaxLength ? note : note with { Settings = null }, cancellationToken);

    private sealed record ListNote(string Store, string Alarm, Setting[]? Settings);

    private sealed record FenceNote(string Store, string? Change);
}
