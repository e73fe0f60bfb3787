using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// Decides which ledgers one run of a backup reads (docs/internals/sleeping.md, "Change rows"). It never leaves out a ledger with a block
/// that was chosen before the run began, unless the backup has that block or clocks differ by more than the overlap.
/// </summary>
internal sealed class BackupScope
{
    /// <summary>How often a run reads all heads, which makes up for a wrong clock or a lost change row.</summary>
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

    /// <summary>The scope for a store without heads: every ledger is read.</summary>
    public static BackupScope All { get; } = new(null, []);

    /// <summary>True if the store's ledgers sleep, and the run leaves out those that have not changed.</summary>
    public bool UsesHeads => _awake is not null;

    /// <summary>True if the run has only the heads that have changed since the last complete one.</summary>
    public bool UsesChanges { get; private init; }

    /// <summary>The mark to save if the run is complete; null if the next run must look at all ledgers.</summary>
    public BackupMark? Next { get; private init; }

    /// <summary>The damaged rows that have widened the scope, each in sentences for an operator.</summary>
    public IReadOnlyList<string> Damage { get; private init; } = [];

    /// <summary>Reads the change rows since a mark, or else all heads. Call it before any chain is read.</summary>
    /// <param name="last">The mark of the last complete run; null for none.</param>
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

            // A full read in the future is due too: the clock was set back.
            if (last is not null && last.Store == id && (now - last.FullRead).Duration() < FullReadPeriod
                && await ReadChangesAsync(store, last.Since, time, damage, stop) is { } changed)
            {
                return new BackupScope(changed.Awake, changed.Heads) { UsesChanges = true, Next = last with { Since = now } };
            }

            return await ReadAllHeadsAsync(store, new BackupMark(id, now, now), time, damage, stop);
        }
        catch (Exception e) when (e is NoQuorumException or StoreException)
        {
            // The rows are derived. The votes have the same answer, and a run must also rescue those of a minority.
            return AllAfter(damage, next: null);
        }
    }

    /// <summary>False if the backup's copy of a ledger is known to have all its blocks.</summary>
    /// <param name="end">The last block of the finished copy of its first shard; null if there is none.</param>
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

    /// <summary>True if a ledger is known to have blocks above a height.</summary>
    public bool HasGrown(LedgerName ledger, ulong height) => _heads.GetValueOrDefault(ledger)?.Height > height;

    private static BackupScope AllAfter(AlarmDamage damage, BackupMark? next) => new(null, []) { Next = next, Damage = damage.Take() };

    private static Task<ChangedLedgers?> ReadChangesAsync(
        IStoreAcceptors store, DateTimeOffset since, TimeProvider time, AlarmDamage damage, CancellationToken stop) =>
        ChangedLedgers.ReadAsync(store, Timestamp.From(since), ChangedLedgers.Overlap, time, damage.Add, stop);

    private static async Task<BackupScope> ReadAllHeadsAsync(
        IStoreAcceptors store, BackupMark mark, TimeProvider time, AlarmDamage damage, CancellationToken stop)
    {
        // Until a sweep has woken it, a ledger may have grown above its head without an alarm.
        var rows = new StoreAlarms(store, StoreAlarms.ListTimeout, time) { OnDamage = damage.Add };
        if (await rows.ReadNoteAsync<SweepNote>(SweepNote.Name, stop) is not { } sweep || !sweep.IsValid() || !sweep.HasEnded())
        {
            return AllAfter(damage, next: null);
        }

        // Alarms come first, since a leader raises the head before it gives up its alarm. The newest change rows also show a ledger
        // whose leader is replaced during the read.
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

        // A damaged alarm or head may be that of any ledger, so only the votes show which have grown.
        return rows.HasSkipped ? AllAfter(damage, mark) : new BackupScope(awake, heads) { Next = mark, Damage = damage.Take() };
    }
}

/// <summary>What a complete run of a backup leaves for the next one. The times are those of the backup's clock.</summary>
/// <param name="Store">The id of the store that it has read.</param>
/// <param name="Since">When it began.</param>
/// <param name="FullRead">When the last complete run began that read all heads.</param>
internal sealed record BackupMark(string Store, DateTimeOffset Since, DateTimeOffset FullRead);
