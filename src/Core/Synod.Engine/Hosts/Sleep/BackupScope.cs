using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>
/// Decides which ledgers one run of a backup reads, so that the run can skip sleeping ledgers that have not changed
/// (docs/internals/sleeping.md, "Change rows"). A ledger is never skipped if the backup lacks a block that was committed before the run
/// began, provided that the clocks differ by at most <see cref="ChangedLedgers.Overlap"/>.
/// </summary>
internal sealed class BackupScope
{
    /// <summary>
    /// How often a backup checks the newest block of every ledger. Other runs read only the change rows, which record the ledgers that got
    /// blocks. The full check catches changes that were missed because of a wrong clock or a lost change row.
    /// </summary>
    public static readonly TimeSpan FullReadPeriod = TimeSpan.FromDays(7);

    private readonly Dictionary<LedgerName, SleepingHead> _heads = [];
    private readonly IReadOnlySet<LedgerName>? _awake;

    private BackupScope(IReadOnlySet<LedgerName>? awake, IEnumerable<SleepingHead> heads)
    {
        _awake = awake;
        foreach (var head in heads)
        {
            if (!_heads.TryGetValue(head.Ledger, out var known) || known.Height < head.Height)
            {
                _heads[head.Ledger] = head;
            }
        }
    }

    /// <summary>The scope in which every ledger is read, for a store that does not record the newest blocks of sleeping ledgers.</summary>
    public static BackupScope All { get; } = new(null, []);

    /// <summary>True if the store's ledgers sleep, and the run leaves out those that have not changed.</summary>
    public bool UsesHeads => _awake is not null;

    /// <summary>
    /// True if this run has read only the heads (newest blocks) that changed since the last complete run, and not the heads of all ledgers.
    /// </summary>
    public bool UsesChanges { get; private init; }

    /// <summary>
    /// The <see cref="BackupMark"/> to save for the next run if this run completes; null if the next run must check all ledgers.
    /// </summary>
    public BackupMark? Next { get; private init; }

    /// <summary>A message for the operator about each damaged row that has forced this run to read more ledgers.</summary>
    public IReadOnlyList<string> Damage { get; private init; } = [];

    /// <summary>
    /// Determines which ledgers a run of a backup must read. It uses the change rows since the last run, which record the ledgers that got
    /// blocks, or else the stored newest blocks of all ledgers. Call it before the run reads any chain.
    /// </summary>
    /// <param name="last">What the last complete run has saved; null if there was none.</param>
    /// <param name="time">The backup's clock.</param>
    public static async Task<BackupScope> ReadAsync(IStoreAcceptors store, BackupMark? last, TimeProvider time, CancellationToken stop)
    {
        if (!store.KeepsAlarms)
        {
            return All;
        }

        var damage = new AlarmDamage();
        try
        {
            var now = time.GetUtcNow();
            var id = $"{store.Store:x32}";

            // Duration() also forces a full read if the last one is far in the future, which means that the clock was set back.
            if (last is not null && last.Store == id && (now - last.FullRead).Duration() < FullReadPeriod
                && await ReadChangesAsync(store, last.Since, time, damage, stop) is { } changed)
            {
                return new BackupScope(changed.Awake, changed.Heads) { UsesChanges = true, Next = last with { Since = now } };
            }

            return await ReadAllHeadsAsync(store, new BackupMark(id, now, now), time, damage, stop);
        }
        catch (Exception e) when (e is NoQuorumException or StoreException)
        {
            // Read every ledger instead of failing. The rows that show which ledgers have changed are only derived from the votes, and a
            // backup must still save what it can when just a minority of the acceptors responds.
            return AllAfter(damage, next: null);
        }
    }

    /// <summary>True if this run must read the ledger; false if the backup is known to have all of its blocks already.</summary>
    /// <param name="end">
    /// The last block of the ledger's first shard in the backup; null if the backup has no finished copy of that shard.
    /// </param>
    public bool MustRead(LedgerCreated ledger, (ulong Height, Hash256 Hash)? end)
    {
        var hasHead = ledger is { Shards: 1, Additions: null or { Members: null } };
        if (_awake is null || !hasHead || _awake.Contains(ledger.Name) || end is not var (height, hash))
        {
            return true;
        }

        if (_heads.TryGetValue(ledger.Name, out var head))
        {
            return head.Height != height || (head.Hash ?? hash) != hash;
        }

        return !UsesChanges;
    }

    /// <summary>True if the ledger had more than <paramref name="height"/> blocks when it last fell asleep.</summary>
    public bool HasGrown(LedgerName ledger, ulong height) => _heads.GetValueOrDefault(ledger)?.Height > height;

    private static BackupScope AllAfter(AlarmDamage damage, BackupMark? next) => new(null, []) { Next = next, Damage = damage.Take() };

    private static Task<ChangedLedgers?> ReadChangesAsync(
        IStoreAcceptors store, DateTimeOffset since, TimeProvider time, AlarmDamage damage, CancellationToken stop) =>
        ChangedLedgers.ReadAsync(store, Timestamp.From(since), ChangedLedgers.Overlap, time, damage.Add, stop);

    private static async Task<BackupScope> ReadAllHeadsAsync(
        IStoreAcceptors store, BackupMark mark, TimeProvider time, AlarmDamage damage, CancellationToken stop)
    {
        // The stored heads (the ledgers' newest blocks) can be trusted only after a sweep has woken every ledger once. Before that, a
        // ledger may have newer blocks, and no alarm row that marks it as awake.
        var rows = new StoreAlarms(store, StoreAlarms.ListTimeout, time) { OnDamage = damage.Add };
        if (await rows.ReadNoteAsync<SweepNote>(SweepNote.Name, stop) is not { } sweep || !sweep.IsValid() || !sweep.HasEnded())
        {
            return AllAfter(damage, next: null);
        }

        // Read the alarms (which mark ledgers as awake) before the heads (their newest blocks), because a leader stores its new head before
        // it deletes its alarm. Also read the newest change rows, which record that a ledger got blocks: they reveal a ledger whose leader
        // is replaced during the read.
        var recent = await ReadChangesAsync(store, mark.Since, time, damage, stop);
        var awake = recent?.Awake ?? (await rows.ReadDueAsync(default, stop)).Select(alarm => alarm.Ledger).ToHashSet();
        awake = awake.Concat(sweep.Left.Select(name => LedgerName.Parse(name))).ToHashSet();
        var heads = new List<SleepingHead>(recent?.Heads ?? []);
        var page = await rows.ReadHeadsAsync(null, stop);
        while (page.Length > 0)
        {
            heads.AddRange(page);
            page = page.Length < StoreAlarms.HeadsPerPage ? [] : await rows.ReadHeadsAsync(page[^1].Ledger, stop);
        }

        // A damaged row could belong to any ledger, so in that case every ledger is read.
        return rows.HasSkipped ? AllAfter(damage, mark) : new BackupScope(awake, heads) { Next = mark, Damage = damage.Take() };
    }
}

/// <summary>The progress that a complete run of a backup saves for the next run. The times are from the backup's clock.</summary>
/// <param name="Store">The id of the store that the run has read.</param>
/// <param name="Since">When the run began.</param>
/// <param name="FullRead">The start time of the last complete run that read the heads of all ledgers.</param>
internal sealed record BackupMark(string Store, DateTimeOffset Since, DateTimeOffset FullRead);
